package io.flowcut.activities.formats.labels;

import java.awt.geom.Line2D;
import java.awt.geom.Point2D;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Tells YOLO's rows of a box with keypoints from those of a polygon, where no data.yaml does. Keypoints lie in their box, and a polygon
 * through the box's numbers and the keypoints crosses itself or has a long spike.
 *
 * @param columns those of the keypoints
 * @param share of the rows that look like keypoints, and not like a polygon
 */
record KeypointFit(int columns, double share) {
    private static final int FIRST = 5;

    /** Keypoints may lie a little outside their box. */
    private static final double MARGIN = 0.65;

    /** The least share of the keypoints that lie in their boxes. */
    private static final double INSIDE = 0.9;

    /** Keypoints spread over this share of their box's diagonal at least. */
    private static final double SPREAD = 0.2;

    private record Candidate(int columns, int stride, double inside) {}

    /** Tries two and three numbers a keypoint, with up to two columns behind them. Empty where no such keypoints lie in their boxes. */
    static Optional<KeypointFit> best(List<NumberRow> rows, int size) {
        List<Candidate> candidates = new ArrayList<>();
        for (int behind = 0; behind <= 2; behind++) {
            for (int stride = 3; stride >= 2; stride--) {
                int columns = size - FIRST - behind;
                // Two numbers behind a box are a triangle as well, or a confidence and an identity.
                if (columns > 2 && columns % stride == 0 && (stride == 2 || hasVisibilities(rows, columns))) {
                    candidates.add(new Candidate(columns, stride, inside(rows, columns, stride)));
                }
            }
        }
        return candidates.stream()
                .max(Comparator.comparingDouble(Candidate::inside))
                .filter(best -> best.inside >= INSIDE)
                .map(best -> new KeypointFit(
                        best.columns,
                        (double) rows.stream().filter(row -> isPose(row, best)).count() / rows.size()));
    }

    /** Visibilities are whole numbers up to 2 for all keypoints, or confidences for all. So an identity is not taken for the last of them. */
    private static boolean hasVisibilities(List<NumberRow> rows, int columns) {
        return IntStream.iterate(FIRST + 2, i -> i < FIRST + columns, i -> i + 3)
                                .mapToObj(i ->
                                        rows.stream().allMatch(row -> row.number(i) % 1 == 0 && row.number(i) <= 2))
                                .distinct()
                                .count()
                        == 1
                && rows.stream().allMatch(row -> row.number(FIRST + columns - 1) <= 2);
    }

    /** Those that are not at the origin, where missing keypoints are put. */
    private static List<Point2D> keypoints(NumberRow row, int columns, int stride) {
        return IntStream.iterate(FIRST, i -> i < FIRST + columns, i -> i + stride)
                .<Point2D>mapToObj(i -> new Point2D.Double(row.number(i), row.number(i + 1)))
                .filter(point -> point.getX() != 0 || point.getY() != 0)
                .toList();
    }

    private static double inside(List<NumberRow> rows, int columns, int stride) {
        return rows.stream()
                .flatMapToInt(row -> keypoints(row, columns, stride).stream()
                        .mapToInt(point -> Math.abs(point.getX() - row.number(1)) <= MARGIN * row.number(3)
                                        && Math.abs(point.getY() - row.number(2)) <= MARGIN * row.number(4)
                                ? 1
                                : 0))
                .average()
                .orElse(0);
    }

    private static boolean isPose(NumberRow row, Candidate candidate) {
        // The visibility 2 is no coordinate.
        if (candidate.stride == 3
                && IntStream.iterate(FIRST + 2, i -> i < FIRST + candidate.columns, i -> i + 3)
                        .anyMatch(i -> row.number(i) == 2)) {
            return true;
        }
        List<Point2D> keypoints = keypoints(row, candidate.columns, candidate.stride);
        Point2D centre = new Point2D.Double(row.number(1), row.number(2));
        Point2D size = new Point2D.Double(row.number(3), row.number(4));
        double reach = keypoints.stream().mapToDouble(centre::distance).max().orElse(0);
        boolean spike = size.distance(centre) > 2 * reach;
        return 2 * reach >= SPREAD * size.distance(0, 0) && (spike || crossesItself(row, FIRST + candidate.columns));
    }

    /** Edges that touch, as the seams between the parts of a polygon do, do not cross. */
    private static boolean crossesItself(NumberRow row, int end) {
        List<Line2D> edges = new ArrayList<>();
        int corners = (end - 1) / 2;
        for (int i = 0; i < corners; i++) {
            int next = (i + 1) % corners;
            edges.add(new Line2D.Double(
                    row.number(1 + 2 * i), row.number(2 + 2 * i), row.number(1 + 2 * next), row.number(2 + 2 * next)));
        }
        return edges.stream()
                .anyMatch(one -> edges.stream().anyMatch(other -> separates(one, other) && separates(other, one)));
    }

    private static boolean separates(Line2D line, Line2D other) {
        return line.relativeCCW(other.getP1()) * line.relativeCCW(other.getP2()) < 0
                && Math.min(line.ptLineDist(other.getP1()), line.ptLineDist(other.getP2())) > 1e-4;
    }
}
