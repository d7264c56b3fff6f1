package io.flowcut.worker.review;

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
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings saved edits into the labels, whenever the person pauses. From an edit until then it has the folder's lock, so that no run of this
 * machine comes between; the labels of a run on another machine are noticed, and get the edits in place of being overwritten. Thread-safe.
 */
final class Publisher implements AutoCloseable {
    /** The pause is as long as the last writing took, within these bounds: a large output would otherwise be written all the time. */
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

    private static final String NO_VIDEO = "";

    private static final Logger log = LoggerFactory.getLogger(Publisher.class);

    private final CorrectedOutput output;
    private final OpenLabels labels;
    private final BackgroundTask task;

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
    Publisher(CorrectedOutput output, OpenLabels labels, IdleTimer idle) {
        this.output = output;
        this.labels = labels;
        seen = labels.start();
        all = output.isUnfinished();
        task = new BackgroundTask("publisher", "the edits are saved, but the labels cannot be written", () -> {
            if (idle.isIdleFor(pause) && isPending()) {
                publish(Report.POSTPONED);
            }
        });
        task.start();
    }

    /**
     * Takes the lock and looks for changes by others; called under the monitor of the labels before an edit is checked.
     *
     * @throws FlowCutException of type Storage when another run is at work in the folder
     */
    CorrectedOutput.Writer enter() {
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

    /** Notes that a video's corrections are about to change; called after {@link #enter}. */
    void willEdit(VideoInfo video) {
        journal(Objects.requireNonNull(writer));
        edited.add(video.digest());
        lastEdit = Instant.now();
    }

    /** Notes that the sample is about to change, whose estimate is in the summary; called after {@link #enter}. */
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

    /** Gives the lock back unless edits wait; called under the monitor of the labels after an edit. */
    void leave() {
        if (!isPending()) {
            unlock();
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

    Optional<String> problem() {
        return task.problem();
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
        output.requireVideos(start);
        // Edits go on meanwhile. One that this writing sees only in part is written again by the next.
        CheckedTracks checked = output.corrections(start);
        try {
            open.publish(
                    start,
                    checked,
                    video -> every
                            ? checked.has(video.info())
                            : videos.contains(video.info().digest()),
                    report,
                    replace -> replace(stamps, replace));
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
            stamps.ignore(Stamps.Part.ANNOTATIONS);
            stamps.ignore(Stamps.Part.SUMMARY);
        }
        replace.run();
        synchronized (labels) {
            stamps.watch(Stamps.Part.ANNOTATIONS);
        }
    }

    /** Writes what is still pending, and the report. */
    @Override
    public void close() {
        task.close();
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
