package io.flowcut.worker.review;

import com.google.common.base.Stopwatch;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.collection.OutputSnapshot;
import io.flowcut.worker.output.FolderInUse;
import io.flowcut.worker.output.Output;
import io.flowcut.worker.output.OutputWriter;
import io.flowcut.worker.output.Revision;
import io.flowcut.worker.service.IdleTimer;
import io.flowcut.workflows.error.FlowCutException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits saved edits to the labels whenever the person pauses. It has the folder only while it saves an edit or commits, so no amount of editing holds up a job. If
 * the review is killed in between, the next reader sees that the labels lack corrections. Thread-safe.
 */
final class Publisher extends BackgroundTask {
    /** The pause is as long as the last writing took, within these bounds: a large output would otherwise be written all the time. */
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

    /** How long a commit waits for another writer before the page says so. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private static final Logger log = LoggerFactory.getLogger(Publisher.class);

    private final Output output;
    private final OpenLabels labels;
    private final IdleTimer idle;

    /** The classes that the commits of this review have added. Only a commit uses them, and one runs at a time. */
    private final Set<String> addedClasses = new HashSet<>();

    // The monitor of the labels guards all that follows.
    private @Nullable OutputWriter turn;

    /** Edits go on while a commit is staged, so both may need the turn at once. */
    private int turnHolders;

    /** Whether the labels lack changes that are not being written yet. */
    private boolean changed;

    private boolean hasEdited;

    /** Whether the report lacks edits. It takes longer than the labels, and the page shows the same, so it is written at the end. */
    private boolean unreported;

    private boolean writing;
    private OutputSnapshot seen;

    /** Whether the labels are known to record which corrections they have. */
    private boolean recorded;

    /** Whether the folder could not be read, as after a writer was killed in its commit. */
    private volatile boolean unreadable;

    private volatile Duration pause = SHORTEST_PAUSE;

    /** @param idle since when nothing was edited */
    Publisher(OpenLabels labels, IdleTimer idle) {
        super("publisher", "the edits are saved, but the labels cannot be written");
        output = labels.output;
        this.labels = labels;
        this.idle = idle;
        seen = labels.snapshot();
        recorded = seen.writtenWith().isPresent();
        changed = seen.lacksCorrections();
        start();
    }

    @Override
    void work() {
        if (unreadable) {
            unreadable = false;
            output.settle(StepProgress.UNSHOWN);
        }
        if (idle.isIdleFor(pause) && isPending()) {
            publish(/* withReport= */ false);
        }
    }

    /**
     * Makes an edit of the labels as they are stored now, under their monitor. No other writer on any machine changes the folder meanwhile.
     *
     * @throws FolderInUse at once when another writer is at work. Callers wait for it without the monitor, so that the page can still read
     */
    <T> T locked(Supplier<T> edit) {
        synchronized (labels) {
            OutputWriter writer = acquire();
            try {
                refresh();
                if (!recorded && !writing) {
                    writer.recordCorrections(seen);
                    recorded = true;
                }
                return edit.get();
            } finally {
                release();
            }
        }
    }

    private OutputWriter acquire() {
        if (turnHolders == 0) {
            turn = output.write(Duration.ZERO);
        }
        turnHolders++;
        return Objects.requireNonNull(turn);
    }

    private void release() {
        if (--turnHolders == 0) {
            Objects.requireNonNull(turn).close();
        }
    }

    /** Reads the folder again if somebody else has changed it. */
    @SuppressWarnings("ReferenceEquality") // Each reading has a snapshot of its own.
    void refresh() {
        synchronized (labels) {
            try {
                labels.refresh();
            } catch (FlowCutException e) {
                unreadable = true;
                throw e;
            }
            OutputSnapshot present = labels.snapshot();
            if (present != seen) {
                seen = present;
                recorded = present.writtenWith().isPresent();
                // A job may have read the corrections before an edit, and one of an earlier release does not say.
                changed |= recorded ? present.lacksCorrections() : hasEdited;
            }
        }
    }

    /** Notes that corrections, the sample or the queue of marked objects are about to change; called under the monitor of the labels. */
    void willChange() {
        changed = true;
        hasEdited = true;
    }

    /** Whether the labels lack saved edits. */
    boolean isPending() {
        synchronized (labels) {
            return writing || changed;
        }
    }

    /** Whether there is nothing to wait for: the labels have all edits, or cannot be written. */
    boolean isSettled() {
        return !isPending() || problem().isPresent();
    }

    private void publish(boolean withReport) {
        Stopwatch taken = FolderInUse.waitingFor(PATIENCE, () -> {
            Stopwatch attempt = Stopwatch.createStarted();
            OutputWriter writer;
            synchronized (labels) {
                writer = acquire();
                writing = true;
            }
            boolean done = false;
            try {
                commit(writer, withReport);
                done = true;
            } finally {
                synchronized (labels) {
                    writing = false;
                    changed |= !done;
                    recorded |= done;
                    release();
                }
            }
            return attempt;
        });
        pause = Collections.min(List.of(LONGEST_PAUSE, Collections.max(List.of(SHORTEST_PAUSE, taken.elapsed()))));
    }

    private void commit(OutputWriter writer, boolean withReport) {
        Stamps stamps;
        synchronized (labels) {
            refresh();
            stamps = labels.stamps();
            changed = false;
            unreported = !withReport;
        }
        // Edits go on meanwhile. One that this commit sees only in part is written again by the next.
        Revision revision = new Revision(writer).withProvisional(addedClasses);
        (withReport ? revision : revision.withoutReport()).commit(replace -> unnoticed(stamps, replace));
    }

    /** Keeps this review from taking its own commit for that of another writer. No other one can commit meanwhile. */
    private void unnoticed(Stamps stamps, Runnable replace) {
        synchronized (labels) {
            stamps.ignore(Stamps.LABELS);
            stamps.ignore(OutputNames.SUMMARY);
        }
        try {
            replace.run();
        } finally {
            synchronized (labels) {
                stamps.resume();
            }
        }
    }

    /** Writes what is still pending, and the report. */
    @Override
    public void close() {
        super.close();
        synchronized (labels) {
            try {
                while (isPending() || unreported) {
                    publish(/* withReport= */ true);
                }
            } catch (FolderInUse e) {
                log.info("the labels and the report will be written by the job that is using the folder, or by"
                        + " the next command");
            }
        }
    }
}
