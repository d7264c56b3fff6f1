package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.corrections.CheckedTracks;
import io.flowcut.worker.run.CorrectedOutput;
import io.flowcut.worker.run.CorrectedOutput.Report;
import io.flowcut.worker.run.FolderInUse;
import io.flowcut.worker.service.IdleTimer;
import io.flowcut.workflows.video.VideoInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings saved edits into the labels, whenever the person pauses. From an edit until then it has the folder's lock, so that no run of this
 * machine comes between; the labels of a run on another machine are noticed, and get the edits in place of being overwritten. Thread-safe.
 */
final class Publisher extends BackgroundTask {
    /** The pause is as long as the last writing took, within these bounds: a large output would otherwise be written all the time. */
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

    private static final String NO_VIDEO = "";

    private static final Logger log = LoggerFactory.getLogger(Publisher.class);

    private final CorrectedOutput output;
    private final OpenLabels labels;
    private final IdleTimer idle;

    // The monitor of the labels guards all that follows.
    private CorrectedOutput.@Nullable Writer writer;

    /** What the journal in the folder was written for. */
    private CorrectedOutput.@Nullable Start journalled;

    /** Digests of the videos with edits that are not being written yet. */
    private final Set<String> edited = new HashSet<>();

    /** Whether it is not known which corrections the labels lack. */
    private boolean all;

    /** Whether the report lacks edits. It takes longer than the labels, and the page shows the same, so it is written at the end. */
    private boolean unreported;

    private boolean writing;
    private Instant lastEdit = Instant.MIN;
    private CorrectedOutput.Start seen;
    private volatile Duration pause = SHORTEST_PAUSE;

    /** @param idle since when nothing was edited */
    Publisher(OpenLabels labels, IdleTimer idle) {
        super("publisher", "the edits are saved, but the labels cannot be written");
        output = labels.output;
        this.labels = labels;
        this.idle = idle;
        seen = labels.start();
        all = output.isUnfinished();
        start();
    }

    @Override
    void work() {
        if (idle.isIdleFor(pause) && isPending()) {
            publish(Report.POSTPONED);
        }
    }

    /**
     * Makes an edit under the monitor of the labels and the folder's lock, which is given back unless edits wait.
     *
     * @throws FlowCutException of type Storage when another run is at work in the folder
     */
    <T> T locked(Supplier<T> edit) {
        synchronized (labels) {
            try {
                enter();
                return edit.get();
            } finally {
                if (!isPending()) {
                    unlock();
                }
            }
        }
    }

    /** Takes the lock, and looks for changes by others. */
    private CorrectedOutput.Writer enter() {
        CorrectedOutput.Writer open = writer == null ? output.lock() : writer;
        writer = open;
        refresh();
        return open;
    }

    /** Reads the folder again if somebody else has changed it. */
    void refresh() {
        synchronized (labels) {
            labels.refresh();
            CorrectedOutput.Start start = labels.start();
            // A run that began before an edit may have read the corrections without it.
            all |= !start.started().equals(seen.started()) && start.started().isBefore(lastEdit);
            seen = start;
        }
    }

    /** Notes that a video's corrections are about to change; called within {@link #locked}. */
    void willEdit(VideoInfo video) {
        journal(Objects.requireNonNull(writer));
        edited.add(video.digest());
        lastEdit = Instant.now();
    }

    /** Notes that the sample is about to change, whose estimate is in the summary; called within {@link #locked}. */
    void willJudge() {
        journal(Objects.requireNonNull(writer));
        edited.add(NO_VIDEO);
    }

    /** Notes that the summary will have other complete frames; called under the monitor of the labels before the queue changes. */
    void willChangeQueue() {
        try {
            journal(enter());
        } catch (FolderInUse e) {
            log.debug("objects are queued also while another run has the folder; the summary is written after it", e);
        }
        edited.add(NO_VIDEO);
    }

    // Each reading of the folder needs its journal, since whoever changed it removed the last.
    @SuppressWarnings("ReferenceEquality")
    private void journal(CorrectedOutput.Writer open) {
        if (journalled != seen) {
            // A journal that this process did not write is that of a review that was killed.
            all |= output.isUnfinished();
            open.begin(seen);
            journalled = seen;
        }
    }

    private void unlock() {
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }

    /** Whether the labels lack saved edits. */
    boolean isPending() {
        synchronized (labels) {
            return writing || all || !edited.isEmpty();
        }
    }

    /** Whether there is nothing to wait for: the labels have all edits, or cannot be written. */
    boolean isSettled() {
        return !isPending() || problem().isPresent();
    }

    private void publish(Report report) {
        long began = System.nanoTime();
        boolean done = false;
        try {
            write(report);
            done = true;
        } catch (Conflict e) {
            // The next round starts from what the other run wrote.
            return;
        } finally {
            synchronized (labels) {
                writing = false;
                all |= !done;
                // After a failure, a new labelling may be the remedy.
                if (!done || !isPending()) {
                    unlock();
                }
            }
        }
        Duration taken = Duration.ofNanos(System.nanoTime() - began);
        pause = Collections.min(List.of(LONGEST_PAUSE, Collections.max(List.of(SHORTEST_PAUSE, taken))));
    }

    private void write(Report report) {
        CorrectedOutput.Writer open;
        CorrectedOutput.Start start;
        Stamps stamps;
        Set<String> videos;
        boolean every;
        synchronized (labels) {
            open = enter();
            journal(open);
            start = seen;
            stamps = labels.stamps();
            videos = Set.copyOf(edited);
            every = all;
            edited.clear();
            all = false;
            writing = true;
            unreported = report == Report.POSTPONED;
        }

        // Edits go on meanwhile. One that this writing sees only in part is written again by the next.
        CheckedTracks checked = output.corrections(start);
        Predicate<VideoInfo> changed = every ? checked::has : video -> videos.contains(video.digest());
        try {
            open.publish(start, checked, video -> changed.test(video.info()), report, work -> replace(stamps, work));
        } finally {
            synchronized (labels) {
                stamps.resume();
            }
        }
        synchronized (labels) {
            if (edited.isEmpty() && !all) {
                open.end();
                journalled = null;
            }
        }
    }

    private void replace(Stamps stamps, Runnable replace) {
        synchronized (labels) {
            if (stamps.haveChanged() || !stamps.equals(labels.stamps())) {
                throw new Conflict("the folder was changed by another run");
            }
            stamps.ignore(Stamps.LABELS);
            stamps.ignore(OutputNames.SUMMARY);
        }
        replace.run();
        synchronized (labels) {
            stamps.watch(Stamps.LABELS);
        }
    }

    /** Writes what is still pending, and the report. */
    @Override
    public void close() {
        super.close();
        synchronized (labels) {
            try {
                while (isPending() || unreported) {
                    publish(Report.WRITTEN);
                }
            } catch (FolderInUse e) {
                log.info("the run that is at work in the folder writes the labels and the report");
            }
        }
    }
}
