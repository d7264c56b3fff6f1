package io.flowcut.activities.propose.motion;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.flow.RigidScene;
import io.flowcut.activities.image.Plane;
import io.flowcut.workflows.video.Box;
import java.util.OptionalDouble;
import java.util.stream.DoubleStream;

/**
 * Tells a vehicle that drives along the camera's direction from one that is parked. Both stay on their epipolar lines, so a {@link RigidScene}
 * cannot. But the image of a still thing grows at the rate of the ground that it stands on, since both are equally far away. A vehicle that
 * approaches grows faster, and one that leaves shrinks while the ground grows. For a camera that moves backward, all signs are reversed.
 *
 * @param objects the cells of all tracks, which are no ground
 */
record Looming(FlowWindow window, Plane objects) {
    /** The growth by which the flow errs, as a share of a length. */
    private static final double ERROR = 0.025;
    /** The rows of cells below an object that are taken for its ground. They begin a row later, since the flow blurs the object's edge. */
    private static final int GROUND_ROWS = 4;
    /** The least distance of two cells that are compared, and the fewest such pairs. */
    private static final int SHORTEST = 4;

    private static final int FEWEST_PAIRS = 6;

    /**
     * How far the growth of an object lies outside what a still thing can have, in units of the flow's error; 0 where either growth is unknown.
     *
     * @param box around its cells
     */
    double departure(Plane object, Box box) {
        OptionalDouble own = growthOfColumns(object, box);
        OptionalDouble below = growthOfGround(box);
        if (own.isEmpty() || below.isEmpty()) {
            return 0;
        }
        // The ground below an object is nearer than its foot, and the foot may be hidden. So a still thing may grow
        // more slowly.
        double most = Math.abs(below.getAsDouble());
        double alike = Math.signum(below.getAsDouble()) * own.getAsDouble();
        double excess = Math.max(alike - most, Math.min(-alike, most));
        return Math.max(0, excess) / ERROR;
    }

    /** All cells of a column are equally far away, also on the side of a vehicle. */
    private OptionalDouble growthOfColumns(Plane object, Box box) {
        int span = Math.max(SHORTEST, box.height() / 2);
        DoubleStream.Builder growths = DoubleStream.builder();
        for (int y = box.top(); y + span < box.bottom(); y++) {
            for (int x = box.left(); x < box.right(); x++) {
                int upper = y * object.width() + x;
                int lower = upper + span * object.width();
                if (object.has(upper) && object.has(lower)) {
                    growths.add((window.arrivalY(lower) - window.arrivalY(upper)) / span - 1);
                }
            }
        }
        return median(growths.build());
    }

    /** On the ground, all cells of a row are equally far away. */
    private OptionalDouble growthOfGround(Box box) {
        int span = Math.max(SHORTEST, box.width() / 2);
        int middle = box.left() + box.width() / 2;
        DoubleStream.Builder growths = DoubleStream.builder();
        for (int y = box.bottom() + 1; y < Math.min(objects.height(), box.bottom() + 1 + GROUND_ROWS); y++) {
            for (int x = Math.max(0, middle - span); x < Math.min(middle, objects.width() - span); x++) {
                int left = y * objects.width() + x;
                int right = left + span;
                if (!objects.has(left) && !objects.has(right)) {
                    growths.add((window.arrivalX(right) - window.arrivalX(left)) / span - 1);
                }
            }
        }
        return median(growths.build());
    }

    /** A growth is NaN where the flow has lost one of its cells. */
    private static OptionalDouble median(DoubleStream growths) {
        double[] known = growths.filter(Double::isFinite).toArray();
        return known.length < FEWEST_PAIRS ? OptionalDouble.empty() : OptionalDouble.of(Median.of(known));
    }
}
