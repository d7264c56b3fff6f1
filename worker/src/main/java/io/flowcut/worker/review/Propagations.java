package io.flowcut.worker.review;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.corrections.Corrections;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.sam.ClickTracker;
import io.flowcut.activities.segment.sam.Propagation;
import io.flowcut.activities.video.View;
import io.flowcut.worker.output.FolderInUse;
import io.flowcut.worker.output.WaitingObjects;
import io.flowcut.worker.review.QueuedObject.State;
import io.flowcut.worker.review.QueuedObject.Status;
import io.flowcut.worker.review.QueuedObject.Stored;
import io.flowcut.worker.service.IdleTimer;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of marked objects. One thread propagates them in turn, and saves each as an edit. Each has a file with its masks so far, from which a
 * later server goes on; closing stores how far the present one has come.
 *
 * <p>An object is an edit from the moment in which it is marked, though its masks come later. So it has its place among the steps that can be undone,
 * no other edit may change the masks of its track, and its frames are not complete ({@link WaitingObjects}).
 *
 * <p>Thread-safe: the monitor of the labels guards the files and the change of a state.
 */
final class Propagations extends BackgroundTask {
    private static final Logger log = LoggerFactory.getLogger(Propagations.class);

    /** Work that a kill loses at most. */
    private static final Duration CHECKPOINT = Duration.ofSeconds(5);

    /** After a click the next one is likely, and must not wait for a frame. */
    private static final Duration AFTER_CLICK = Duration.ofMillis(500);

    /** Saved objects that are still listed. */
    private static final int LISTED = 20;

    private final FileSystem files;
    private final OpenLabels labels;
    private final Publisher publisher;
    private final SamSessions sessions;
    private final IdleTimer clicks;
    private final IdleTimer requests;

    /** By their ids, which sort by time. */
    private final NavigableMap<String, QueuedObject> jobs = new ConcurrentSkipListMap<>();

    /** Saves edits, unless they change the masks of a track for which an object waits. */
    final Editor editor;

    private long clock;

    /** The objects that were undone while they waited, by the step that queues them again. */
    private final Map<Long, Stored> withdrawn = new HashMap<>();

    /**
     * @param clicks since when SAM was not asked by a person
     * @param requests is kept busy, so that less urgent work waits
     */
    Propagations(OpenLabels labels, Publisher publisher, SamSessions sessions, IdleTimer clicks, IdleTimer requests) {
        super("propagation", "the masks of a marked object cannot be saved yet");
        this.labels = labels;
        this.publisher = publisher;
        this.sessions = sessions;
        this.clicks = clicks;
        this.requests = requests;
        files = labels.storage.files();
        editor = new Editor(labels, publisher, this::admit);
        WaitingObjects.read(files, labels.output.root(), Stored.class)
                .forEach((id, stored) -> jobs.put(id, new QueuedObject(id, editor.reserve(), stored)));
        start();
    }

    QueuedObject add(Marked marked, ClickTool.Answer answer) {
        synchronized (labels) {
            Map<Integer, Rle> masks = Map.of(marked.frame(), answer.mask());
            return add(new Stored(marked, masks, /* backwards= */ false, answer.soft(), complete(marked)));
        }
    }

    private QueuedObject add(Stored stored) {
        clock = Math.max(clock + 1, System.currentTimeMillis());
        QueuedObject job =
                new QueuedObject(clock + "-" + UUID.randomUUID().toString().substring(0, 8), editor.reserve(), stored);
        Marked marked = job.marked;
        if (marked.end() - marked.first() == 1 && onTheTrackOf(job).isEmpty()) {
            // One frame needs no SAM.
            edit(job, List.of());
        } else {
            noteChange(marked);
            write(job);
        }
        jobs.put(job.id, job);
        return job;
    }

    private void admit(OpenVideo video, Corrections edited) {
        Marked.requireUnchanged(unsaved().map(job -> job.marked).toList(), video, edited);
    }

    /** Undoes a step, as {@link Editor#undo} does. An object that still waits leaves the queue. */
    long undo(long step) {
        synchronized (labels) {
            Optional<QueuedObject> waiting =
                    unsaved().filter(job -> job.step == step).findFirst();
            if (waiting.isPresent()) {
                forget(waiting.get());
                long undoing = editor.reserve();
                withdrawn.put(undoing, waiting.get().stored());
                return undoing;
            }
            Stored again = withdrawn.get(step);
            long undoing = again == null ? editor.undo(step) : add(again).step;
            withdrawn.remove(step);
            return undoing;
        }
    }

    /** @param keep whether the masks so far are saved; otherwise the object is forgotten */
    void stop(String id, boolean keep) {
        synchronized (labels) {
            QueuedObject job = jobs.get(id);
            if (job != null && !keep) {
                forget(job);
            } else if (job != null && job.isUnsaved()) {
                FrameRange reached = new FrameRange(
                        job.masks.firstKey(), job.backwards ? job.marked.end() : job.masks.lastKey() + 1);
                save(job, FrameRanges.without(job.countedOn(complete(job.marked)), List.of(reached)));
                job.stopped = true;
            }
        }
    }

    private void forget(QueuedObject job) {
        if (job.isUnsaved()) {
            List<FrameRange> lacking = job.countedOn(complete(job.marked));
            if (!lacking.isEmpty()) {
                editor.applyLate(job.step, job.marked.video(), edits -> edits.markIncomplete(lacking));
            }
            noteChange(job.marked);
        }
        files.delete(file(job));
        jobs.remove(job.id);
        job.stopped = true;
    }

    /** The frames of an object's video that are marked as complete. Another labelling may have dropped the video. */
    private List<FrameRange> complete(Marked marked) {
        return labels.labelled(marked.video()).isEmpty()
                ? List.of()
                : labels.video(marked.video()).checked().complete();
    }

    /** Called before an object comes or goes, since run.json lists the complete frames for which none waits. */
    private void noteChange(Marked marked) {
        if (!marked.within(complete(marked)).isEmpty()) {
            publisher.willChange();
        }
    }

    private Stream<QueuedObject> unsaved() {
        return jobs.values().stream().filter(QueuedObject::isUnsaved);
    }

    /** The other objects that wait for the same track. */
    private List<QueuedObject> onTheTrackOf(QueuedObject job) {
        return unsaved()
                .filter(other -> !other.equals(job) && other.marked.sharesTrackWith(job.marked))
                .toList();
    }

    List<Status> statuses() {
        return jobs.values().stream()
                .map(job -> job.status(
                        labels.labelled(job.marked.video()).orElseGet(() -> LabelledFrames.all(job.marked.end()))))
                .toList();
    }

    /** How many objects wait for the next start. */
    long unfinished() {
        return unsaved().count();
    }

    @Override
    void work() {
        jobs.values().stream().filter(QueuedObject::isOpen).findFirst().ifPresent(job -> {
            try {
                requests.during(() -> propagate(job));
                FolderInUse.waitingFor(ChronoUnit.FOREVER.getDuration(), () -> {
                    checkOpen();
                    save(job, List.of());
                    return job;
                });
            } catch (CancellationException e) {
                checkpoint(job);
                throw e;
            } catch (RuntimeException e) {
                if (e instanceof FlowCutException known && known.type() == ErrorType.STORAGE) {
                    // The disk or the store may recover, so it is tried again.
                    throw e;
                }
                log.debug("a propagation failed", e);
                job.problem = cause(e);
                change(job, State.FAILED);
            }
        });
    }

    private void change(QueuedObject job, State state) {
        synchronized (labels) {
            job.state = job.isOpen() ? state : job.state;
        }
    }

    private QueuedObject propagate(QueuedObject job) {
        change(job, State.RUNNING);
        Marked marked = job.marked;
        try (SamSessions.OnVideo sam = sessions.open(video(marked).info())) {
            View view = sam.view();
            Rle seed = Objects.requireNonNull(job.masks.get(marked.frame()));
            view.span(view.at(marked.frame())).forEach(frame -> job.put(frame, seed));
            if (!job.backwards) {
                int from = furthestSeen(job.masks.descendingMap());
                follow(job, sam, from, new FrameRange(view.at(from), view.at(marked.end() - 1) + 1));
                job.backwards = true;
            }
            int from = furthestSeen(job.masks);
            follow(job, sam, from, new FrameRange(view.at(marked.first()), view.at(from) + 1));
        }
        checkpoint(job);
        return job;
    }

    private OpenVideo video(Marked marked) {
        OpenVideo video = labels.video(marked.video());
        if (!video.info().digest().equals(marked.digest())) {
            throw FlowCutException.badInput(marked.video(), "it is not the video that the object was marked in");
        }
        return video;
    }

    private static int furthestSeen(Map<Integer, Rle> masks) {
        return masks.entrySet().stream()
                .filter(mask -> mask.getValue().area() > 0)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** Carries the mask of a frame through a range of the view, at one end of which it lies. */
    private void follow(QueuedObject job, SamSessions.OnVideo sam, int from, FrameRange range) {
        if (range.size() == 1 || job.stopped) {
            return;
        }
        awaitPause();
        Propagation propagation =
                sam.tracker().propagate(seen(job, sam, job.marked.frame()), seen(job, sam, from), range);
        // The first step is the frame that has its mask.
        propagation.next();
        for (long written = System.nanoTime(); propagation.remaining() > 0 && !job.stopped; ) {
            awaitPause();
            Propagation.Step step = propagation.next();
            Rle mask = sam.inWhole(step.mask(), step.frame());
            sam.view().span(step.frame()).forEach(frame -> job.put(frame, mask));
            if (System.nanoTime() - written > CHECKPOINT.toNanos()) {
                checkpoint(job);
                written = System.nanoTime();
            }
        }
    }

    private static ClickTracker.Seen seen(QueuedObject job, SamSessions.OnVideo sam, int frame) {
        return new ClickTracker.Seen(
                sam.view().at(frame),
                Objects.requireNonNull(job.masks.get(frame)),
                job.soft.filter(soft -> frame == job.marked.frame()));
    }

    private void awaitPause() {
        await(() -> clicks.isIdleFor(AFTER_CLICK));
    }

    private void checkpoint(QueuedObject job) {
        synchronized (labels) {
            if (isWanted(job)) {
                write(job);
            }
        }
    }

    /** A second server on the folder may have saved or cancelled it. */
    private boolean isWanted(QueuedObject job) {
        if (!job.stopped && files.stat(file(job)).isEmpty()) {
            job.stopped = true;
            jobs.remove(job.id);
        }
        return !job.stopped;
    }

    private void write(QueuedObject job) {
        files.write(file(job), out -> out.write(Json.bytes(job.stored())));
    }

    private Location file(QueuedObject job) {
        return WaitingObjects.file(labels.output.root(), job.id);
    }

    /** @param lacking frames that are not complete without the masks that it did not get */
    private void save(QueuedObject job, List<FrameRange> lacking) {
        synchronized (labels) {
            if (isWanted(job)) {
                boolean keepsNumber = job.marked.knowsNumber(video(job.marked));
                edit(job, lacking);
                files.delete(file(job));
                if (keepsNumber) {
                    // The masks by which the next objects knew this track may all be gone.
                    for (QueuedObject next : onTheTrackOf(job)) {
                        next.marked = next.marked.on(video(job.marked));
                        checkpoint(next);
                    }
                }
            }
        }
    }

    private void edit(QueuedObject job, List<FrameRange> lacking) {
        Map<Integer, Rle> masks = Map.copyOf(job.masks);
        editor.applyLate(job.step, job.marked.video(), edits -> {
            video(job.marked);
            job.saved = job.marked.apply(edits, masks);
            edits.markIncomplete(lacking);
        });
        job.state = State.SAVED;
        jobs.descendingMap().values().stream()
                .filter(one -> one.state == State.SAVED)
                .skip(LISTED)
                .toList()
                .forEach(old -> jobs.remove(old.id));
    }
}
