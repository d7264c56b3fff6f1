package io.flowcut.activities.formats.export;

import java.awt.geom.Line2D;
import java.awt.geom.Rectangle2D;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How often one track crosses a line in each direction. An object has changed sides only when its whole core has, so jitter on the line
 * counts nothing. Neither does a way around the line's ends.
 */
final class LineCrossings {
    private final Line line;
    private final int[] counts = new int[2];

    /** Where the core was last clear of the line: -1 or 1, and 0 before that. */
    private double side;

    private double lastAcross = Double.NaN;
    private double lastAlong;

    /** Whether the centroid last changed sides between the line's ends. */
    private boolean through;

    /**
     * @param directions the names of its crossings: to the right and to the left, or down and up
     * @param sign turns the side that the first of them leads to into the positive one
     */
    record Line(List<String> directions, Line2D ends, double sign) {
        /** @param first the same line in the first video that has it, which decides whether it is upright: these videos share its columns */
        static Line of(String name, Line2D ends, Line2D first) {
            return Math.abs(first.getY2() - first.getY1()) >= Math.abs(first.getX2() - first.getX1())
                    ? new Line(List.of(name + "_right", name + "_left"), ends, Math.signum(ends.getY2() - ends.getY1()))
                    : new Line(List.of(name + "_down", name + "_up"), ends, Math.signum(ends.getX1() - ends.getX2()));
        }
    }

    LineCrossings(Line line) {
        this.line = line;
    }

    /** The crossings so far, by the name of their direction. */
    Map<String, Integer> counts() {
        return Map.of(line.directions().get(0), counts[0], line.directions().get(1), counts[1]);
    }

    /** Returns the name of the crossing that this position completes. */
    Optional<String> add(Rectangle2D core) {
        double dx = line.ends().getX2() - line.ends().getX1();
        double dy = line.ends().getY2() - line.ends().getY1();
        double x = core.getCenterX() - line.ends().getX1();
        double y = core.getCenterY() - line.ends().getY1();
        // Both are distances times the line's length.
        double across = line.sign() * (x * dy - y * dx);
        double along = x * dx + y * dy;
        if ((across < 0) != (lastAcross < 0)) {
            double met = lastAlong + (along - lastAlong) * lastAcross / (lastAcross - across);
            through = 0 <= met && met <= dx * dx + dy * dy;
        }
        lastAcross = across;
        lastAlong = along;
        if (2 * Math.abs(across) <= Math.abs(dy) * core.getWidth() + Math.abs(dx) * core.getHeight()) {
            return Optional.empty();
        }
        boolean crossed = through && side * across < 0;
        side = Math.signum(across);
        int direction = side > 0 ? 0 : 1;
        counts[direction] += crossed ? 1 : 0;
        return crossed ? Optional.of(line.directions().get(direction)) : Optional.empty();
    }
}
