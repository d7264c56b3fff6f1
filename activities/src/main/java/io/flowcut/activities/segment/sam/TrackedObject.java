package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.DoubleStream;

/**
 * An object that SAM follows through a shot. Not thread-safe.
 *
 * @param seed the mask that says which object it is
 * @param score of each of its masks; 0 while it is followed
 */
record TrackedObject(PromptTrack prompt, SamMask seed, NavigableMap<Integer, SamMask> masks, double score)
        implements FurtherFrames.Subject {
    TrackedObject(PromptTrack prompt, SamMask seed) {
        this(prompt, seed, new TreeMap<>(Map.of(seed.frame(), seed)), 0);
    }

    /** Takes an answer, also one that does not see the object. */
    void add(SamMask predicted) {
        masks.put(predicted.frame(), predicted);
    }

    /** Its mask in a frame where SAM saw it. */
    Optional<SamMask> at(int frame) {
        return Optional.ofNullable(masks.get(frame)).filter(SamMask::isSeen);
    }

    @Override
    public double change(int from, int to) {
        return FurtherFrames.change(at(from).map(SamMask::mask), at(to).map(SamMask::mask));
    }

    /** All masks that show it. */
    List<SamMask> seen() {
        return masks.values().stream().filter(SamMask::isSeen).toList();
    }

    /** Whether others have most of it, as a man has his arm. */
    boolean isPartOf(List<TrackedObject> others) {
        DoubleStream shares = seen().stream().mapToDouble(predicted -> taken(predicted, others));
        return shares.average().orElse(0) > 0.5;
    }

    /** The share that objects have of a mask, which is not empty. */
    static double taken(SamMask predicted, List<TrackedObject> objects) {
        return objects.stream()
                        .flatMap(object -> object.at(predicted.frame()).stream())
                        .mapToLong(other -> Rle.intersection(other.mask(), predicted.mask()))
                        .sum()
                / (double) predicted.mask().area();
    }
}
