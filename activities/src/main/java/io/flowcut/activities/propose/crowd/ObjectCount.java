package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Counts the objects that motion has found in a shot, to tell whether they are small or many. Motion then misses and merges the most. */
final class ObjectCount {
    /** The frames and the mean score that an instance needs to be counted. Most others are noise. */
    private static final int LASTING = 10;

    private static final double SURE = 0.7;

    /** Objects are many from this number in the shot, if on average so many are seen at a time. */
    private static final int MANY = 6;

    private static final int AT_A_TIME = 2;

    /** The side of the median object, relative to that of the frame, below which objects are small. */
    private static final double SMALL = 0.06;

    /** The share of the frame of each instance. */
    private final List<Double> areas = new ArrayList<>();

    private int objects;
    private long masks;
    private long frames;

    /** Takes the masks of each frame of the shot's next part. */
    void add(List<List<FrameObject>> part) {
        Map<Identity, List<FrameObject>> instances = part.stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(mask -> Objects.requireNonNull(mask.identity())));
        for (List<FrameObject> seen : instances.values()) {
            if (seen.size() >= LASTING
                    && seen.stream().mapToDouble(FrameObject::score).sum() >= SURE * seen.size()) {
                Rle first = seen.get(0).mask();
                areas.add(seen.stream().mapToDouble(mask -> mask.mask().area()).sum()
                        / seen.size()
                        / first.width()
                        / first.height());
                masks += seen.size();
                // What a later part begins with was counted in the one before.
                objects += frames > 0 && part.get(0).contains(seen.get(0)) ? 0 : 1;
            }
        }
        frames += part.size();
    }

    boolean isSmallOrMany() {
        return (objects >= MANY && masks >= AT_A_TIME * frames)
                || (!areas.isEmpty()
                        && Median.of(areas.stream().mapToDouble(area -> area).toArray()) < SMALL * SMALL);
    }
}
