package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.track.TrackCombination;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Divides an instance that holds several of the key frame before or after it. The network merges neighbours for a moment far more often than objects unite. */
final class MergedInstances {
    /** The score that an instance needs to claim its part, and the share of it that the part gets. A division thus lasts for only a few key frames. */
    private static final double SURE = 0.5;

    private static final double FADING = 0.93;

    /** The share of a merged instance below which another one is no part of it, and the IoU above which that is the whole. */
    private static final double SMALLEST = 0.15;

    private static final double WHOLE = 0.7;

    private MergedInstances() {}

    /** Changes the instances of the key frames in their place. */
    static void divide(NavigableMap<Integer, List<FrameObject>> keyFrames, Candidates flow) {
        for (NavigableMap<Integer, List<FrameObject>> order : List.of(keyFrames, keyFrames.descendingMap())) {
            order.replaceAll((frame, found) -> {
                Map.Entry<Integer, List<FrameObject>> before = order.lowerEntry(frame);
                return before == null ? found : divide(found, flow.carry(before.getValue(), before.getKey(), frame));
            });
        }
    }

    static List<FrameObject> divide(List<FrameObject> found, List<FrameObject> expected) {
        return found.stream().flatMap(one -> parts(one, expected)).toList();
    }

    private static Stream<FrameObject> parts(FrameObject instance, List<FrameObject> expected) {
        Rle whole = instance.mask();
        List<FrameObject> parts = expected.stream()
                .filter(part -> part.score() >= SURE
                        && part.mask().area() > SMALLEST * whole.area()
                        && part.mask().liesMostlyIn(whole))
                .toList();
        if (parts.size() < 2 || parts.stream().anyMatch(part -> part.mask().iou(whole) > WHOLE)) {
            return Stream.of(instance);
        }
        List<Rle> shares = TrackCombination.divide(
                whole, parts.stream().map(FrameObject::mask).toList());
        return IntStream.range(0, parts.size())
                .mapToObj(i ->
                        new FrameObject(shares.get(i), FADING * parts.get(i).score()))
                .filter(part -> part.mask().area() > 0);
    }
}
