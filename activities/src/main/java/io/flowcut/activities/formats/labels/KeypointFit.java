package io.flowcut.activities.formats.labels;

import java.awt.geom.Line2D;
import java.awt.geom.Point2D;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tells YOLO's rows of a box with keypoints from those of a polygon, where no data.yaml does. Keypoints lie in their box, and a polygon
 * through the box's numbers and the keypoints crosses itself or has a long spike.
 *
 * @param columns those of the keypoints
 * @param stride the numbers of one keypoint
 */
record KeypointFit(List<NumberRow> rows, int columns, int stride) {
    private static final int FIRST = 5;

    /** Keypoints may lie a little outside their box. */
    private static final double MARGIN = 0.65;

    /** The least share of the keypoints that lie in their boxes. */
    private static final double INSIDE = 0.9;

    /** Keypoints spread over this share of their box's diagonal at least. */
    private static final double SPREAD = 0.2;

    /** Tries two and three numbers a keypoint, with up to two columns behind them. Empty where no such keypoints lie in their boxes. */
    static Optional<KeypointFit> best(List<NumberRow> rows, int size) {
        List<KeypointFit> candidates = new ArrayList<>();
        for (int behind = 0; behind <= 2; behind++) {
            for (int stride = 3; stride >= 2; stride--) {
                int columns = size - FIRST - behind;
                KeypointFit fit = new KeypointFit(rows, columns, stride);
                // Two numbers behind a box are a triangle as well, or a confidence and an identity.
                if (columns > 2 && columns % stride == 0 && (stride == 2 || fit.hasVisibilities())) {
                    candidates.add(fit);
                }
            }
        }
        return candidates.stream()
                .filter(fit -> fit.inside() >= INSIDE)
                .max(Comparator.comparingDouble(KeypointFit::inside));
    }

    /** Of the rows that look like keypoints, and not like a polygon. */
    double share() {
        return (double) rows.stream().filter(this::isPose).count() / rows.size();
    }

    /** The first column of each keypoint. */
    private IntStream starts() {
        return IntStream.iterate(FIRST, i -> i < FIRST + columns, i -> i + stride);
    }

    /** Visibilities are whole numbers up to 2 for all keypoints, or confidences for all. So an identity is not taken for the last of them. */
    private boolean hasVisibilities() {
        IntPredicate whole = i -> rows.stream().allMatch(row -> row.number(i + 2) % 1 == 0 && row.number(i + 2) <= 2);
        return (starts().allMatch(whole) || starts().noneMatch(whole))
                && rows.stream().allMatch(row -> row.number(FIRST + columns - 1) <= 2);
    }

    /** Those that are not at the origin, where missing keypoints are put. */
    private Stream<Point2D> keypoints(NumberRow row) {
        return starts().mapToObj(i -> point(row, i)).filter(point -> point.getX() != 0 || point.getY() != 0);
    }

    private static Point2D point(NumberRow row, int column) {
        return new Point2D.Double(row.number(column), row.number(column + 1));
    }

    private double inside() {
        return rows.stream()
                .flatMap(row -> keypoints(row)
                        .map(point -> Math.abs(point.getX() - row.number(1)) <= MARGIN * row.number(3)
                                && Math.abs(point.getY() - row.number(2)) <= MARGIN * row.number(4)))
                .collect(Collectors.averagingInt(inBox -> inBox ? 1 : 0));
    }

    private boolean isPose(NumberRow row) {
        // The visibility 2 is no coordinate.
        if (stride == 3 && starts().anyMatch(i -> row.number(i + 2) == 2)) {
            return true;
        }
        Point2D centre = point(row, 1);
        Point2D size = point(row, 3);
        double reach = keypoints(row).mapToDouble(centre::distance).max().orElse(0);
        boolean spike = size.distance(centre) > 2 * reach;
        return 2 * reach >= SPREAD * size.distance(0, 0) && (spike || crossesItself(row));
    }

    /** Edges that touch, as the seams between the parts of a polygon do, do not cross. */
    private boolean crossesItself(NumberRow row) {
        List<Line2D> edges = new ArrayList<>();
        int corners = (FIRST + columns - 1) / 2;
        for (int i = 0; i < corners; i++) {
            edges.add(new Line2D.Double(point(row, 1 + 2 * i), point(row, 1 + 2 * ((i + 1) % corners))));
        }
        return edges.stream()
                .anyMatch(one -> edges.stream().anyMatch(other -> separates(one, other) && separates(other, one)));
    }

    private static boolean separates(Line2D line, Line2D other) {
        return line.relativeCCW(other.getP1()) * line.relativeCCW(other.getP2()) < 0
                && Math.min(line.ptLineDist(other.getP1()), line.ptLineDist(other.getP2())) > 1e-4;
    }
}
