package io.flowcut.activities.assembly;

import io.flowcut.activities.objects.Segment;
import java.util.HashMap;
import java.util.Map;

/** Counts the frames of a video's segments and their objects. A frame that several segments have counts once, as the fullest one has it. */
final class FrameCounts {
    private final Map<Integer, Integer> objects = new HashMap<>();
    private long segments;

    void add(Segment segment) {
        segments++;
        segment.frames().forEach(frame -> objects.merge(frame, segment.objects().size(), Math::max));
    }

    long segments() {
        return segments;
    }

    int frames() {
        return objects.size();
    }

    long objects() {
        return objects.values().stream().mapToLong(Integer::longValue).sum();
    }
}
