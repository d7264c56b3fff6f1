package io.flowcut.activities.track;

import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Drops the detections of a frame that show no further object: groups whose members were found too, and duplicates. Objects that only overlap stay,
 * such as a helmet on a person, or a pizza on a plate.
 */
record DistinctDetections(TrackingRules rules, DetectionTally tally) {
    /** The share of a mask that must be covered for it to be inside others, or to be filled by them. */
    private static final double COVERED = 0.7;

    /** The share that must be covered of a candidate of tiled inference, which has many duplicates and parts. */
    private static final double COVERED_CANDIDATE = 0.6;

    /** The IoU above which masks of different classes are one object, such as a car that is also called a truck. */
    private static final double SAME_OBJECT = 0.9;

    /** The share of a group's confidence that its members must have. The halves of a single object score lower than the whole. */
    private static final double MEMBER = 0.8;

    /** The best first. */
    List<FrameObject> process(List<FrameObject> detections) {
        List<FrameObject> bestFirst = detections.stream()
                .sorted(Comparator.comparingDouble(FrameObject::score).reversed())
                .toList();
        List<FrameObject> kept = new ArrayList<>();
        for (FrameObject one : bestFirst) {
            int confident = rules.isConfident(one) ? 1 : 0;
            if (rules.detections() && isGroup(one, bestFirst)) {
                tally.groups += confident;
            } else if (isDuplicate(one, kept)) {
                tally.duplicates += confident;
            } else {
                kept.add(one);
            }
        }
        return kept;
    }

    private boolean isGroup(FrameObject whole, List<FrameObject> all) {
        List<Rle> members = new ArrayList<>();
        long filled = 0;
        for (FrameObject one : all) {
            Rle mask = one.mask();
            if (isOfOneClass(one, whole)
                    && rules.isConfident(one)
                    && one.score() >= MEMBER * whole.score()
                    && mask.area() < COVERED * whole.mask().area()
                    && covered(mask, List.of(whole.mask())) >= COVERED
                    && covered(mask, members) < 1 - COVERED) {
                members.add(mask);
                filled += mask.area();
            }
        }
        return members.size() > 1 && filled >= COVERED * whole.mask().area();
    }

    private boolean isDuplicate(FrameObject one, List<FrameObject> better) {
        Rle mask = one.mask();
        // A model that gives masks may find a small object in front of a large one of its class. SAM cannot tell that
        // from a part.
        boolean mayBeInFront = rules.hasOwnMasks() && rules.isConfident(one);
        List<Rle> covering = new ArrayList<>();
        for (FrameObject other : better) {
            if (!isOfOneClass(one, other)) {
                if (mask.mostIou(other.mask()) > SAME_OBJECT && mask.iou(other.mask()) > SAME_OBJECT) {
                    return true;
                }
            } else if (!mayBeInFront || 2 * mask.area() > other.mask().area()) {
                covering.add(other.mask());
            }
        }
        return covered(mask, covering) >= (rules.detections() ? COVERED : COVERED_CANDIDATE);
    }

    private static boolean isOfOneClass(FrameObject one, FrameObject other) {
        return Objects.equals(one.category(), other.category());
    }

    private static double covered(Rle mask, List<Rle> others) {
        long shared = others.stream()
                .filter(other -> other.box().meets(mask.box()))
                .mapToLong(other -> Rle.intersection(mask, other))
                .sum();
        return (double) shared / mask.area();
    }
}
