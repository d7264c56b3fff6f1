package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;

/** What the network is to look at in one frame: the instances that are expected there, and a few candidates that lie elsewhere. */
final class Targets {
    /** Share of a target's box that is added on each side, and the share of a candidate in such boxes from which it is seen anyway. */
    private static final double MARGIN = 0.15;

    private static final double SEEN = 0.85;

    /** Share of the targets that is most of them. */
    private static final double MOST = 0.8;

    /** The ratios of height to width from which instances begin to get tall patches, and get the tallest ones. */
    private static final double UPRIGHT_FROM = 1.3;

    private static final double UPRIGHT = 2;

    private final List<FrameObject> expected;
    private final List<FrameObject> all = new ArrayList<>();
    private Rle covered;

    Targets(FrameSize frame, List<FrameObject> expected) {
        this.expected = expected;
        covered = Rle.empty(frame.width(), frame.height());
        expected.forEach(this::add);
    }

    /** Adds the first so many of the candidates that are not covered yet. */
    Targets add(List<FrameObject> candidates, int most) {
        int end = all.size() + most;
        for (FrameObject candidate : candidates) {
            if (all.size() < end && !covers(candidate)) {
                add(candidate);
            }
        }
        return this;
    }

    private void add(FrameObject target) {
        all.add(target);
        Box around = target.mask().box().grown(MARGIN).within(new Box(0, 0, covered.width(), covered.height()));
        covered = covered.or(Rle.ofBox(around, covered.width(), covered.height()));
    }

    boolean covers(FrameObject object) {
        return Rle.intersection(object.mask(), covered) >= SEEN * object.mask().area();
    }

    List<FrameObject> expected() {
        return expected;
    }

    List<Box> boxes() {
        return all.stream().map(one -> one.mask().box()).toList();
    }

    /** How many times as high as wide the patches should be, by the shape of the expected instances, and up to a limit. */
    double stretch(double tallest) {
        if (expected.isEmpty()) {
            return 1;
        }
        double aspect = Median.of(expected.stream().mapToDouble(Targets::aspect).toArray());
        return 1 + (tallest - 1) * Ramp.of(aspect, UPRIGHT_FROM, UPRIGHT);
    }

    private static double aspect(FrameObject object) {
        Box box = object.mask().box();
        return (double) box.height() / box.width();
    }

    boolean areMostlySmall() {
        return all.stream().filter(FrameCandidates::isSmall).count() >= MOST * all.size();
    }
}
