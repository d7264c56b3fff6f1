package io.flowcut.activities.base.step;

import java.util.function.Function;

/** Runs a step on workers that are each drained after a few reports, so that it ends only if it resumes. */
public final class Preemptions {
    private static final int MOST_ATTEMPTS = 300;

    private Preemptions() {}

    /** @param reports what one worker lives for, which must be too little for the step */
    public static <T> T survive(int reports, Function<StepProgress, T> step) {
        for (int attempt = 1; attempt <= MOST_ATTEMPTS; attempt++) {
            try {
                T result = step.apply(drainedAfter(reports, attempt));
                if (attempt == 1) {
                    throw new AssertionError("the step was never stopped");
                }
                return result;
            } catch (StepStoppedException e) {
                if (e.reason() != StepStoppedException.Reason.DRAINING) {
                    throw e;
                }
            }
        }
        throw new AssertionError("the step does not resume");
    }

    public static StepProgress drainedAfter(int reports, int attempt) {
        int[] left = {reports};
        return new FakeProgress(attempt, done -> {
            if (--left[0] <= 0) {
                throw new StepStoppedException(StepStoppedException.Reason.DRAINING, "drained");
            }
        });
    }

    /** The same where each worker is drained at its first report of some work, such as "parts written". */
    public static <T> T surviveEach(String work, Function<StepProgress, T> step) {
        return survive(
                1,
                worker -> step.apply(new StepProgress() {
                    @Override
                    public void finished(int frames) {}

                    @Override
                    public StepProgress counting(String what, long total) {
                        return what.startsWith(work) ? worker : this;
                    }

                    @Override
                    public int attempt() {
                        return worker.attempt();
                    }

                    @Override
                    public String task() {
                        return worker.task();
                    }
                }));
    }
}
