package io.flowcut.activities.flow;

import io.flowcut.activities.flow.CameraMotion.Homography;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * Least squares of the distances between where a homography takes points and where they went: steps of Gauss and Newton from a
 * homography that is close. Each step looks for a small map that is put after the one so far, as in the compositional method of
 * Baker and Matthews (Lucas-Kanade 20 Years On, 2004).
 *
 * <p>A small map moves a point (x, y) by (ax + by + c - gx^2 - hxy, dx + ey + f - gxy - hy^2). So the normal equations consist
 * of sums of powers of x and y, and one pass over the points is enough for a step.
 */
final class HomographyFit {
    private static final int STEPS = 2;
    private static final int UNKNOWNS = 8;
    /** Below this, in units and per point, the points do not tell an unknown. */
    private static final double SMALLEST_PIVOT = 1e-12;

    private final float[] from;
    private final float[] to;
    /** Coordinates are taken from the middle of the field, in units of its longer side: powers of pixels would lose digits. */
    private final Homography toUnits;

    private final Homography toPixels;

    /** The points have gone {@code from} one x and y {@code to} another. */
    HomographyFit(float[] from, float[] to, int width, int height) {
        this.from = from;
        this.to = to;
        double unit = Math.max(width, height);
        double x = width / 2.0;
        double y = height / 2.0;
        toUnits = new Homography(new double[] {1 / unit, 0, -x / unit, 0, 1 / unit, -y / unit, 0, 0, 1});
        toPixels = new Homography(new double[] {unit, 0, x, 0, unit, y, 0, 0, 1});
    }

    /** Improves a homography by the points that count; empty where they do not tell all of its numbers. */
    Optional<Homography> process(Homography start, BitSet counts) {
        Homography found = start;
        for (int step = 0; step < STEPS; step++) {
            double[][] equations = equations(toUnits.after(found), counts);
            if (!solve(equations)) {
                return Optional.empty();
            }
            double[] small = new double[UNKNOWNS + 1];
            Arrays.setAll(small, i -> i < UNKNOWNS ? equations[i][UNKNOWNS] : 1);
            small[0] += 1;
            small[4] += 1;
            found = toPixels.after(new Homography(small)).after(toUnits).after(found);
        }
        return Optional.of(found);
    }

    /** The normal equations for a, b, c, d, e, f, g and h, with their right side in the last column. */
    private double[][] equations(Homography map, BitSet counts) {
        double n = 0;
        double x1 = 0;
        double y1 = 0;
        double x2 = 0;
        double xy = 0;
        double y2 = 0;
        double x3 = 0;
        double x2y = 0;
        double xy2 = 0;
        double y3 = 0;
        double gg = 0;
        double gh = 0;
        double hh = 0;
        double[] right = new double[UNKNOWNS];
        for (int i = counts.nextSetBit(0); i >= 0; i = counts.nextSetBit(i + 1)) {
            double x = map.x(from[2 * i], from[2 * i + 1]);
            double y = map.y(from[2 * i], from[2 * i + 1]);
            double offX = toUnits.x(to[2 * i], to[2 * i + 1]) - x;
            double offY = toUnits.y(to[2 * i], to[2 * i + 1]) - y;
            double xx = x * x;
            double yy = y * y;
            n++;
            x1 += x;
            y1 += y;
            x2 += xx;
            xy += x * y;
            y2 += yy;
            x3 += xx * x;
            x2y += xx * y;
            xy2 += x * yy;
            y3 += yy * y;
            gg += (xx + yy) * xx;
            gh += (xx + yy) * x * y;
            hh += (xx + yy) * yy;
            right[0] += offX * x;
            right[1] += offX * y;
            right[2] += offX;
            right[3] += offY * x;
            right[4] += offY * y;
            right[5] += offY;
            right[6] -= (offX * x + offY * y) * x;
            right[7] -= (offX * x + offY * y) * y;
        }
        return new double[][] {
            {x2, xy, x1, 0, 0, 0, -x3, -x2y, right[0]},
            {xy, y2, y1, 0, 0, 0, -x2y, -xy2, right[1]},
            {x1, y1, n, 0, 0, 0, -x2, -xy, right[2]},
            {0, 0, 0, x2, xy, x1, -x2y, -xy2, right[3]},
            {0, 0, 0, xy, y2, y1, -xy2, -y3, right[4]},
            {0, 0, 0, x1, y1, n, -xy, -y2, right[5]},
            {-x3, -x2y, -x2, -x2y, -xy2, -xy, gg, gh, right[6]},
            {-x2y, -xy2, -xy, -xy2, -y3, -y2, gh, hh, right[7]}
        };
    }

    /** Leaves the solution in the last column; the matrix is symmetric and positive, which needs no search for pivots. */
    private static boolean solve(double[][] equations) {
        double smallest = SMALLEST_PIVOT * equations[2][2];
        for (int pivot = 0; pivot < UNKNOWNS; pivot++) {
            double[] row = equations[pivot];
            if (!(row[pivot] > smallest)) {
                return false;
            }
            for (int k = UNKNOWNS; k >= pivot; k--) {
                row[k] /= row[pivot];
            }
            for (int other = 0; other < UNKNOWNS; other++) {
                double factor = equations[other][pivot];
                for (int k = pivot; other != pivot && k <= UNKNOWNS; k++) {
                    equations[other][k] -= factor * row[k];
                }
            }
        }
        return true;
    }
}
