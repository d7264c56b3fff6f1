package io.flowcut.activities.corrections;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** CVAT cuts a track where one job ends and the next begins. Both jobs may show the frames around the border. */
final class Pieces {
    /** From this mean IoU on, two tracks are the same object. */
    static final double SAME_OBJECT = 0.5;

    private Pieces() {}

    static NavigableMap<Integer, Rle> byFrame(List<TrackMask> masks) {
        return masks.stream()
                .collect(Collectors.toMap(TrackMask::frame, TrackMask::mask, (one, other) -> one, TreeMap::new));
    }

    static boolean areEqual(List<TrackMask> track, Map<Integer, Rle> masks) {
        return track.size() == masks.size()
                && track.stream().allMatch(mask -> Objects.equals(mask.mask(), masks.get(mask.frame())));
    }

    /** Whether masks can be pieces of one track: they share no frame, or match in those that they share. */
    static boolean fit(Map<Integer, Rle> some, Map<Integer, Rle> others) {
        return some.entrySet().stream()
                        .filter(mask -> others.containsKey(mask.getKey()))
                        .mapToDouble(mask -> mask.getValue().iou(Objects.requireNonNull(others.get(mask.getKey()))))
                        .average()
                        .orElse(1)
                >= SAME_OBJECT;
    }
}
