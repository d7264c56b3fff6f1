package io.flowcut.activities.corrections;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The masks of a track, to be compared with those of a labelling at another rate: a mask stands for the frames until the next one is due. They are
 * read only if another track is in some of the same time. Not thread-safe.
 */
final class SampledTrack<T> {
    private final T track;
    private final List<TrackMask> masks;
    private final int first;
    private final int last;

    /** Around all masks; null until they are read. */
    private @Nullable Box box;

    /** The least distance of two masks, or 0 until they are read; 1 where every frame was labelled. */
    private int step;

    /** @param masks at least one */
    SampledTrack(T track, List<TrackMask> masks) {
        this.track = track;
        this.masks = masks;
        first = masks.get(0).frame();
        last = masks.getLast().frame();
    }

    T track() {
        return track;
    }

    boolean meets(SampledTrack<?> other) {
        return first <= other.last && other.first <= last && box().meets(other.box());
    }

    private Box box() {
        if (box == null) {
            box = masks.stream()
                    .map(TrackMask::mask)
                    .map(Rle::box)
                    .reduce(Box::with)
                    .orElseThrow();
        }
        return box;
    }

    boolean has(int frame) {
        return TrackMask.at(masks, frame).isPresent();
    }

    /** Whether it has a mask of the same object in that frame. */
    boolean shows(TrackMask mask) {
        Optional<TrackMask> own = TrackMask.at(masks, mask.frame());
        return own.isPresent() && own.get().mask().iou(mask.mask()) >= Pieces.SAME_OBJECT;
    }

    /** The mask that stands for a frame. */
    Optional<TrackMask> standingFor(int frame) {
        if (step == 0) {
            step = IntStream.range(1, masks.size())
                    .map(i -> masks.get(i).frame() - masks.get(i - 1).frame())
                    .min()
                    .orElse(1);
        }
        int index = TrackMask.before(masks, frame + 1) - 1;
        return index < 0 ? Optional.empty() : Optional.of(masks.get(index)).filter(mask -> frame - mask.frame() < step);
    }

    /** Whether another track is the same object: they share half the frames of the shorter one, and match there. */
    boolean isSame(List<TrackMask> other) {
        // The object moves between frames, so neighbours are compared only where no frame has both masks.
        boolean exact = other.stream().anyMatch(mask -> has(mask.frame()));
        List<Map.Entry<Rle, Rle>> pairs = new ArrayList<>();
        int shared = 0;
        for (TrackMask mask : other) {
            Optional<TrackMask> own = standingFor(mask.frame());
            shared += own.isPresent() ? 1 : 0;
            own.filter(one -> !exact || one.frame() == mask.frame())
                    .ifPresent(one -> pairs.add(Map.entry(one.mask(), mask.mask())));
        }
        return 2 * shared >= Math.min(other.size(), masks.size())
                && match(pairs, Rle::mostIou)
                && match(pairs, Rle::iou);
    }

    private static boolean match(List<Map.Entry<Rle, Rle>> pairs, ToDoubleBiFunction<Rle, Rle> iou) {
        DoubleStream ious = pairs.stream().mapToDouble(pair -> iou.applyAsDouble(pair.getKey(), pair.getValue()));
        return ious.average().orElse(0) >= Pieces.SAME_OBJECT;
    }
}
