package io.flowcut.activities.corrections;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** CVAT cuts a track where one job ends and the next begins. Both jobs may show the frames around the border. */
final class Pieces {
    /** From this mean IoU on, two tracks are the same object. */
    static final double SAME_OBJECT = 0.5;

    private Pieces() {}

    static NavigableMap<Integer, Rle> byFrame(List<TrackMask> masks) {
        NavigableMap<Integer, Rle> byFrame = new TreeMap<>();
        masks.forEach(mask -> byFrame.putIfAbsent(mask.frame(), mask.mask()));
        return byFrame;
    }

    static boolean areEqual(List<TrackMask> track, Map<Integer, Rle> masks) {
        return track.size() == masks.size()
                && track.stream().allMatch(mask -> Objects.equals(mask.mask(), masks.get(mask.frame())));
    }

    /** Whether two tracks share frames, and show the same object in them. */
    static boolean overlap(Map<Integer, Rle> masks, List<TrackMask> track) {
        return track.stream().anyMatch(mask -> masks.containsKey(mask.frame())) && fit(masks, byFrame(track));
    }

    /** Whether masks can be pieces of one track: they share no frame, or match in those that they share. */
    static boolean fit(Map<Integer, Rle> some, Map<Integer, Rle> others) {
        DoubleSummaryStatistics ious = new DoubleSummaryStatistics();
        some.forEach((frame, mask) ->
                Optional.ofNullable(others.get(frame)).map(mask::iou).ifPresent(ious::accept));
        return ious.getCount() == 0 || ious.getAverage() >= SAME_OBJECT;
    }
}
