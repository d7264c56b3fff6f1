package io.flowcut.activities.corrections;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.IntStream;

/** The masks of a track, to be compared with those of a labelling at another rate: a mask stands for the frames until the next one is due. */
final class SampledTrack {
    private final NavigableMap<Integer, Rle> masks;

    /** The least distance of two masks; 1 where every frame was labelled. */
    private final int step;

    SampledTrack(List<TrackMask> track) {
        masks = Pieces.byFrame(track);
        step = IntStream.range(1, track.size())
                .map(i -> track.get(i).frame() - track.get(i - 1).frame())
                .min()
                .orElse(1);
    }

    boolean has(int frame) {
        return masks.containsKey(frame);
    }

    /** Whether it has a mask of the same object in that frame. */
    boolean shows(TrackMask mask) {
        Rle own = masks.get(mask.frame());
        return own != null && own.iou(mask.mask()) >= Pieces.SAME_OBJECT;
    }

    /** The frame and mask that stand for a frame. */
    Optional<Map.Entry<Integer, Rle>> standingFor(int frame) {
        return Optional.ofNullable(masks.floorEntry(frame)).filter(mask -> frame - mask.getKey() < step);
    }

    /** Whether another track is the same object: they share half the frames of the shorter one, and match there. */
    boolean isSame(List<TrackMask> other) {
        // The object moves between frames, so neighbours are compared only where no frame has both masks.
        boolean exact = other.stream().anyMatch(mask -> has(mask.frame()));
        List<Map.Entry<Rle, Rle>> pairs = new ArrayList<>();
        int shared = 0;
        for (TrackMask mask : other) {
            Optional<Map.Entry<Integer, Rle>> own = standingFor(mask.frame());
            shared += own.isPresent() ? 1 : 0;
            own.filter(one -> !exact || one.getKey() == mask.frame())
                    .ifPresent(one -> pairs.add(Map.entry(one.getValue(), mask.mask())));
        }
        return 2 * shared >= Math.min(other.size(), masks.size())
                && match(pairs, Rle::mostIou)
                && match(pairs, Rle::iou);
    }

    private static boolean match(List<Map.Entry<Rle, Rle>> pairs, ToDoubleBiFunction<Rle, Rle> iou) {
        return pairs.stream()
                        .mapToDouble(pair -> iou.applyAsDouble(pair.getKey(), pair.getValue()))
                        .average()
                        .orElse(0)
                >= Pieces.SAME_OBJECT;
    }
}
