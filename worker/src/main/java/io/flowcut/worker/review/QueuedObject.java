package io.flowcut.worker.review;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.flowcut.activities.objects.FrameRanges;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.sam.SoftMask;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** A marked object in the queue, and how far its propagation has come. Thread-safe. */
final class QueuedObject {
    /** Ids sort by time. */
    final String id;

    /** The number by which it is undone, while it waits and once it is saved. */
    final long step;

    final NavigableMap<Integer, Rle> masks;
    final Optional<SoftMask> soft;
    private final Place place;
    private final List<FrameRange> completeBefore;

    volatile Marked marked;
    volatile boolean backwards;
    volatile boolean stopped;
    volatile State state = State.WAITING;
    volatile int saved;
    volatile String problem = "";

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

    /**
     * What its file has. {@link WaitingObjects} reads a part of that.
     *
     * @param backwards whether the frames after the marked one are done
     * @param soft as SAM's answer in the marked frame had it; files of earlier releases lack it
     * @param completeBefore the frames that were complete before the object was marked
     */
    record Stored(
            Marked marked,
            Map<Integer, Rle> masks,
            boolean backwards,
            Optional<SoftMask> soft,
            @JsonSetter(nulls = Nulls.AS_EMPTY) List<FrameRange> completeBefore) {
        Stored {
            if (!masks.containsKey(marked.frame())) {
                throw new IllegalArgumentException("the marked frame has no mask");
            }
        }
    }

    QueuedObject(String id, long step, Stored stored) {
        this.id = id;
        this.step = step;
        marked = stored.marked();
        masks = new ConcurrentSkipListMap<>(stored.masks());
        backwards = stored.backwards();
        soft = stored.soft();
        completeBefore = stored.completeBefore();
        Rle mask = Objects.requireNonNull(masks.get(marked.frame()));
        place = Place.of(mask.box(), mask.width(), mask.height());
    }

    /** A frame of the view may stand for frames beyond the marked range, which keep their masks. */
    void put(int frame, Rle mask) {
        if (marked.first() <= frame && frame < marked.end()) {
            masks.put(frame, mask);
        }
    }

    Stored stored() {
        return new Stored(marked, masks, backwards, soft, completeBefore);
    }

    /** Whether SAM still has work with it. */
    boolean isOpen() {
        return state == State.WAITING || state == State.RUNNING;
    }

    boolean isUnsaved() {
        return state != State.SAVED;
    }

    /** Of the complete frames of its video, those that became so while it waited. Whoever marked them counted on it. */
    List<FrameRange> countedOn(List<FrameRange> complete) {
        return FrameRanges.without(marked.within(complete), completeBefore);
    }

    Status status(LabelledFrames frames) {
        int done = masks.size();
        int left = frames.before(masks.firstKey())
                - frames.before(marked.first())
                + (backwards ? 0 : frames.before(marked.end()) - frames.before(masks.lastKey() + 1));
        return new Status(
                id,
                marked.video(),
                marked.kind(),
                marked.track(),
                marked.frame(),
                place,
                state,
                done,
                done + Math.max(0, left),
                saved,
                step,
                problem);
    }
}
