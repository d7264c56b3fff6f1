package io.flowcut.worker.review;

import com.fasterxml.jackson.databind.DeserializationFeature;
import io.flowcut.activities.instances.sam.Propagation;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.storage.FileSystem;
import io.flowcut.activities.storage.Json;
import io.flowcut.activities.storage.Location;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of marked objects. One thread propagates them in turn, and saves each as an edit. Each has a file with its masks so far, from which a
 * later server goes on. Thread-safe: the monitor of the labels guards the files and the change of a state.
 */
final class Propagations implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Propagations.class);
    private static final String ENDING = ".json";

    /** Work that a kill loses at most. */
    private static final Duration CHECKPOINT = Duration.ofSeconds(5);

    /** After a click the next one is likely, and must not wait for a frame. */
    private static final Duration AFTER_CLICK = Duration.ofMillis(500);

    /** Saved objects that are still listed. */
    private static final int LISTED = 20;

    private final FileSystem files;
    private final Location folder;
    private final OpenLabels labels;
    private final Editor editor;
    private final Sams sams;
    private final Quiet clicks;
    private final Quiet requests;
    private final Chore chore;

    /** By their ids, which sort by time. */
    private final NavigableMap<String, Job> jobs = new ConcurrentSkipListMap<>();

    private final AtomicLong clock = new AtomicLong();

    enum State {
        WAITING,
        RUNNING,
        SAVED,
        FAILED
    }

    /**
     * @param done frames that have their mask
     * @param total frames at most
     * @param saved the track that has the masks, once they are saved
     * @param step the number by which that is undone
     */
    record Status(
            String id,
            String video,
            Marked.Kind kind,
            int track,
            int frame,
            Place place,
            State state,
            int done,
            int total,
            int saved,
            long step,
            String problem) {}

    /** @param backwards whether the frames after the marked one are done */
    private record Stored(Marked marked, Map<Integer, Rle> masks, boolean backwards) {
        Stored {
            if (!masks.containsKey(marked.frame())) {
                throw new IllegalArgumentException("the marked frame has no mask");
            }
        }
    }

    private static final class Job {
        private final String id;
        private final Marked marked;
        private final NavigableMap<Integer, Rle> masks;
        private final Place place;
        private volatile boolean backwards;
        private volatile boolean stopped;
        private volatile State state = State.WAITING;
        private volatile int saved;
        private volatile long step;
        private volatile String problem = "";

        Job(String id, Stored stored) {
            this.id = id;
            marked = stored.marked();
            masks = new ConcurrentSkipListMap<>(stored.masks());
            backwards = stored.backwards();
            Rle seed = Objects.requireNonNull(masks.get(marked.frame()));
            place = Place.of(seed.box(), seed.width(), seed.height());
        }

        boolean isOpen() {
            return state == State.WAITING || state == State.RUNNING;
        }
    }

    /**
     * @param clicks since when SAM was not asked by a person
     * @param requests is kept busy, so that less urgent work waits
     */
    Propagations(
            FileSystem files,
            Location folder,
            OpenLabels labels,
            Editor editor,
            Sams sams,
            Quiet clicks,
            Quiet requests) {
        this.files = files;
        this.folder = folder;
        this.labels = labels;
        this.editor = editor;
        this.sams = sams;
        this.clicks = clicks;
        this.requests = requests;
        files.list(folder, entry -> resume(entry.location()));
        chore = new Chore("propagation", "the masks of a marked object cannot be saved yet", this::work);
        chore.start();
    }

    private void resume(Location file) {
        String name = file.name();
        if (name.endsWith(ENDING) && !name.startsWith(".")) {
            files.read(file).ifPresent(content -> {
                try {
                    Stored stored = Json.COMPACT
                            .readerFor(Stored.class)
                            .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                            .readValue(content);
                    String id = name.substring(0, name.length() - ENDING.length());
                    jobs.put(id, new Job(id, stored));
                } catch (IOException e) {
                    log.warn("{}: is damaged, so its object is not propagated", file);
                }
            });
        }
    }

    /** Puts an object at the end of the queue, and returns its id. */
    String add(Marked marked, Rle mask) {
        long time = clock.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis()));
        String id = time + "-" + UUID.randomUUID().toString().substring(0, 8);
        Job job = new Job(id, new Stored(marked, Map.of(marked.frame(), mask), false));
        synchronized (labels) {
            boolean overtakes = marked.end() - marked.first() == 1
                    && jobs.values().stream()
                            .noneMatch(other -> other.isOpen()
                                    && other.marked.video().equals(marked.video())
                                    && other.marked.track() == marked.track()
                                    && marked.track() != 0);
            if (overtakes) {
                // One frame needs no SAM.
                edit(job);
            } else {
                write(job);
            }
            jobs.put(id, job);
        }
        return id;
    }

    /** @param keep whether the masks so far are saved; otherwise the object is forgotten */
    void stop(String id, boolean keep) {
        synchronized (labels) {
            Job job = jobs.get(id);
            if (job == null) {
                return;
            }
            if (keep && job.state != State.SAVED) {
                save(job);
            } else if (!keep) {
                files.delete(file(job));
                jobs.remove(id);
            }
            job.stopped = true;
        }
    }

    List<Status> statuses() {
        return jobs.values().stream().map(this::status).toList();
    }

    private Status status(Job job) {
        Marked marked = job.marked;
        LabelledFrames frames = labels.labelled(marked.video()).orElseGet(() -> LabelledFrames.all(marked.end()));
        int done = job.masks.size();
        int left = frames.before(job.masks.firstKey())
                - frames.before(marked.first())
                + (job.backwards ? 0 : frames.before(marked.end()) - frames.before(job.masks.lastKey() + 1));
        return new Status(
                job.id,
                marked.video(),
                marked.kind(),
                marked.track(),
                marked.frame(),
                job.place,
                job.state,
                done,
                done + Math.max(0, left),
                job.saved,
                job.step,
                job.problem);
    }

    Optional<String> problem() {
        return chore.problem();
    }

    /** How many objects wait for the next start. */
    long unfinished() {
        return jobs.values().stream().filter(job -> job.state != State.SAVED).count();
    }

    private void work() {
        jobs.values().stream().filter(Job::isOpen).findFirst().ifPresent(job -> {
            try {
                requests.during(() -> propagate(job));
                save(job);
            } catch (CancellationException e) {
                checkpoint(job);
                throw e;
            } catch (RuntimeException e) {
                if (e instanceof FlowCutException known && known.type() == ErrorType.STORAGE) {
                    // As while another run has the folder. It is tried again.
                    throw e;
                }
                log.debug("a propagation failed", e);
                job.problem = e instanceof FlowCutException ? String.valueOf(e.getMessage()) : e.toString();
                change(job, State.FAILED);
            }
        });
    }

    private void change(Job job, State state) {
        synchronized (labels) {
            job.state = job.isOpen() ? state : job.state;
        }
    }

    private Job propagate(Job job) {
        change(job, State.RUNNING);
        Marked marked = job.marked;
        try (Sams.OnVideo sam = sams.open(video(marked).info())) {
            View view = sam.view();
            Rle seed = Objects.requireNonNull(job.masks.get(marked.frame()));
            view.span(view.at(marked.frame())).forEach(frame -> put(job, frame, seed));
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

    /** A frame of the view may stand for frames beyond the marked range, which keep their masks. */
    private static void put(Job job, int frame, Rle mask) {
        if (job.marked.first() <= frame && frame < job.marked.end()) {
            job.masks.put(frame, mask);
        }
    }

    /** Carries the mask of a frame through a range of the view, at one end of which it lies. */
    private void follow(Job job, Sams.OnVideo sam, int from, FrameRange range) {
        if (range.size() == 1 || job.stopped) {
            return;
        }
        giveWay();
        Propagation propagation =
                sam.tracker().propagate(sam.view().at(from), Objects.requireNonNull(job.masks.get(from)), range);
        // The first step is the frame that has its mask.
        propagation.next();
        for (long written = System.nanoTime(); propagation.remaining() > 0 && !job.stopped; ) {
            giveWay();
            Propagation.Step step = propagation.next();
            Rle mask = sam.inWhole(step.mask(), step.frame());
            sam.view().span(step.frame()).forEach(frame -> put(job, frame, mask));
            if (System.nanoTime() - written > CHECKPOINT.toNanos()) {
                checkpoint(job);
                written = System.nanoTime();
            }
        }
    }

    private void giveWay() {
        chore.await(() -> clicks.hasLasted(AFTER_CLICK));
    }

    private void checkpoint(Job job) {
        synchronized (labels) {
            if (isWanted(job)) {
                write(job);
            }
        }
    }

    /** A second server on the folder may have saved or cancelled it. */
    private boolean isWanted(Job job) {
        if (!job.stopped && files.stat(file(job)).isEmpty()) {
            job.stopped = true;
            jobs.remove(job.id);
        }
        return !job.stopped;
    }

    private void write(Job job) {
        files.write(file(job), out -> out.write(Json.bytes(new Stored(job.marked, job.masks, job.backwards))));
    }

    private Location file(Job job) {
        return folder.resolve(job.id + ENDING);
    }

    private void save(Job job) {
        synchronized (labels) {
            if (isWanted(job)) {
                edit(job);
                files.delete(file(job));
            }
        }
    }

    private void edit(Job job) {
        Map<Integer, Rle> masks = Map.copyOf(job.masks);
        job.step = editor.apply(job.marked.video(), edits -> {
            video(job.marked);
            job.saved = job.marked.apply(edits, masks);
        });
        job.state = State.SAVED;
        jobs.descendingMap().values().stream()
                .filter(one -> one.state == State.SAVED)
                .skip(LISTED)
                .toList()
                .forEach(old -> jobs.remove(old.id));
    }

    /** Stores how far the present object has come. */
    @Override
    public void close() {
        chore.close();
    }
}
