package io.flowcut.activities.base.step;

import io.flowcut.activities.base.storage.SignOfLife;
import io.flowcut.workflows.video.StepStats;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/** How a running step reports how far it is, and learns that it shall stop. */
public interface StepProgress {
    /** For work that only shows that it is alive, and does not resume. */
    StepProgress UNSHOWN = frames -> SignOfLife.give();

    /**
     * Reports the finished frames, and that the step is alive; cheap enough for every frame.
     *
     * @param frames finished frames, counted from the start of the step's range
     * @throws StepStoppedException when the step shall end here
     */
    void finished(int frames);

    /** Reports all that a step has done so far, which is what is known of it when its host is lost. */
    default void done(StepStats soFar) {
        finished(soFar.computed());
    }

    /** Reports the progress of a step whose frames are finished all at once, with what it does meanwhile. */
    default void done(StepStats soFar, Work meanwhile) {
        done(soFar);
    }

    /** Progress of the same step whose numbers are shown to users as {@link Work} of this kind. */
    default StepProgress counting(String what, long total) {
        return this;
    }

    /** Progress of reading a file; it takes the bytes so far. */
    default LongConsumer countingBytes(String what, long total) {
        StepProgress megabytes = counting("MB " + what, total / 1_000_000);
        return bytes -> megabytes.finished((int) (bytes / 1_000_000));
    }

    /** Progress of work that has no numbers of its own: each report counts as one. */
    default StepProgress tally(String what) {
        StepProgress counted = counting(what, 0);
        AtomicInteger reports = new AtomicInteger();
        return any -> counted.finished(reports.incrementAndGet());
    }

    /** Says that a part of the result is stored, which no later attempt computes again. */
    default void stored() {}

    /**
     * Says that a part of the result is stored, where no key finds that part. The cursor is a short text that says where the work goes on, and it travels with the next report. An
     * activity has one cursor, and a killed worker may lose the last ones, so storing a part twice must be harmless.
     */
    default void storedUpTo(String cursor) {
        stored();
    }

    /** The last cursor of this attempt or an earlier one. */
    default Optional<String> cursor() {
        return Optional.empty();
    }

    /** Which attempt at the step this is, from 1. */
    default int attempt() {
        return 1;
    }
}
