package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The cheap signs of objects in one frame. All masks have the size of its image.
 *
 * @param moving what motion found
 * @param regions the connected regions of objectness
 * @param movers what {@link SmallMovers} found, the strongest first
 */
record FrameCandidates(RgbImage image, List<FrameObject> moving, List<FrameObject> regions, List<FrameObject> movers) {
    /** Share of the frame below which motion and objectness see an object poorly. */
    private static final double SMALL = 0.015;

    /** Share of a mask from which it counts as overlapping a mover, which often shows only a limb or an edge. */
    private static final double OVERLAP = 0.25;
    /** The IoU above which two masks show the same object. */
    private static final double SAME = 0.5;

    /** The score below which the network's mask is poorer than that of a strong mover. */
    private static final double UNSURE = 0.6;

    /** The areas of instances, relative to that of a mover, between which both may show one object. */
    private static final double LEAST_AREA = 0.125;

    private static final double MOST_AREA = 1.5;

    /** The score of a mover, and the IoU of its box, from which it continues an instance that the network has lost. */
    private static final double CONTINUES = 0.3;

    /** The share of its score that such an instance keeps in each key frame. */
    private static final double FADING = 0.9;

    static boolean isSmall(FrameObject object) {
        return isSmall(object.mask());
    }

    static boolean isSmall(Rle mask) {
        return mask.area() < SMALL * mask.width() * mask.height();
    }

    /** The masks of motion and the regions of objectness, the strongest first. */
    List<FrameObject> coarse() {
        return Stream.concat(regions.stream(), moving.stream())
                .sorted(Comparator.comparingDouble(FrameObject::score).reversed())
                .toList();
    }

    List<FrameObject> separateMovers() {
        return movers.stream().filter(this::isSmallAndSeparate).toList();
    }

    /** What touches a large object, by both motion and objectness, is probably its hand or its wheel. */
    boolean isSmallAndSeparate(FrameObject object) {
        Rle box = Rle.ofBox(object.mask().box(), image.width(), image.height());
        Predicate<FrameObject> touched = other -> !isSmall(other) && Rle.intersection(other.mask(), box) > 0;
        return isSmall(object)
                && (regions.stream().noneMatch(touched) || moving.stream().noneMatch(touched));
    }

    /** Whether motion has found the same object, and this is not so small that it has only a rough outline. */
    boolean isOutlinedByMotion(FrameObject instance) {
        return instance.mask().area() > SMALL / 2 * image.width() * image.height()
                && moving.stream().anyMatch(other -> other.mask().iou(instance.mask()) > SAME);
    }

    boolean moves(FrameObject instance) {
        long area = instance.mask().area();
        return 2 * shared(instance, moving) > area || shared(instance, movers) > OVERLAP * area;
    }

    static long shared(FrameObject object, List<FrameObject> others) {
        return others.stream()
                .mapToLong(other -> Rle.intersection(object.mask(), other.mask()))
                .sum();
    }

    /**
     * Lets movers help where the network is weak. They give their outline to unsure instances, and stand in for lost ones.
     *
     * @param expected the instances of earlier frames
     */
    List<FrameObject> complete(List<FrameObject> instances, List<FrameObject> expected) {
        List<FrameObject> all = new ArrayList<>(instances);
        for (FrameObject mover : separateMovers()) {
            List<FrameObject> inside = all.stream()
                    .filter(one -> Rle.intersection(one.mask(), mover.mask())
                            > OVERLAP * Math.min(one.mask().area(), mover.mask().area()))
                    .toList();
            Optional<FrameObject> outlined = inside.isEmpty() ? standIn(mover, expected) : outline(mover, inside);
            outlined.ifPresent(one -> {
                all.removeAll(inside);
                all.add(one);
            });
        }
        return all;
    }

    private static Optional<FrameObject> standIn(FrameObject mover, List<FrameObject> expected) {
        return expected.stream()
                .filter(one -> mover.score() > CONTINUES
                        && one.mask().box().iou(mover.mask().box()) > CONTINUES)
                .findFirst()
                .map(one -> new FrameObject(mover.mask(), FADING * Math.min(UNSURE, one.score()))
                        .with(null, null, one.embedding()));
    }

    private static Optional<FrameObject> outline(FrameObject mover, List<FrameObject> inside) {
        FrameObject best = Collections.max(inside, Comparator.comparingDouble(FrameObject::score));
        Rle together = Rle.union(inside.stream().map(FrameObject::mask).toList());
        double area = (double) together.area() / mover.mask().area();
        if (best.score() >= Math.min(UNSURE, mover.score()) || area < LEAST_AREA || area > MOST_AREA) {
            return Optional.empty();
        }
        double score = (best.score() + mover.score()) / 2;
        return Optional.of(new FrameObject(together.or(mover.mask()), score).with(null, null, best.embedding()));
    }
}
