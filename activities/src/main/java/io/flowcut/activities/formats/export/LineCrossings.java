package io.flowcut.activities.formats.export;

import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import io.flowcut.activities.formats.export.TableOptions.Figure;
import java.awt.geom.Line2D;
import java.awt.geom.Rectangle2D;
import java.util.List;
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
        /** @param first the video that decides whether the line is upright, since all videos share their columns */
        static Line of(Figure figure, LabelledVideo video, LabelledVideo first) {
            double[] n = figure.in(video);
            Line2D ends = new Line2D.Double(n[0], n[1], n[2], n[3]);
            if (ends.getP1().equals(ends.getP2()) || !ends.intersects(0, 0, video.width(), video.height())) {
                throw figure.misses(video);
            }
            double[] m = figure.in(first);
            String name = figure.name();
            return Math.abs(m[3] - m[1]) >= Math.abs(m[2] - m[0])
                    ? new Line(List.of(name + "_right", name + "_left"), ends, Math.signum(n[3] - n[1]))
                    : new Line(List.of(name + "_down", name + "_up"), ends, Math.signum(n[0] - n[2]));
        }
    }

    LineCrossings(Line line) {
        this.line = line;
    }

    int count(int direction) {
        return counts[direction];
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
