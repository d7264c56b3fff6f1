package io.flowcut.worker.demo;

import io.flowcut.activities.base.random.SeededRandom;

/**
 * The motion of the hand-held camera of the demo clip: a smooth random shake and a steady drift.
 *
 * @param curves shift in x and y, rotation and zoom of each frame
 */
record Shake(DemoClip.Options options, double[][] curves, double driftX, double driftY) {
    private static final double PIXELS = 6;
    private static final double ANGLE = 0.012;
    private static final int KNOT_FRAMES = 5;

    static Shake random(SeededRandom random, DemoClip.Options options) {
        double[][] curves = smoothCurves(random, options.frames(), 4);
        double unit = options.width() / 432.0;
        return new Shake(options, curves, random.uniform(-1.2, 1.2) * unit, random.uniform(-1.2, 1.2) * unit);
    }

    /** Where the world lies in the image at time t. */
    Similarity camera(int t) {
        double unit = options.width() / 432.0;
        double fromMiddle = t - options.frames() / 2.0;
        return Similarity.about(
                options.width() / 2.0,
                options.height() / 2.0,
                ANGLE * curves[t][2],
                1 + ANGLE * curves[t][3],
                PIXELS * unit * curves[t][0] + driftX * fromMiddle,
                PIXELS * unit * curves[t][1] + driftY * fromMiddle);
    }

    /** Random smooth curves: Catmull-Rom splines through random knots, about 0.6 in deviation. */
    private static double[][] smoothCurves(SeededRandom random, int frames, int curves) {
        double[][] knots = new double[frames / KNOT_FRAMES + 4][curves];
        for (double[] knot : knots) {
            for (int c = 0; c < curves; c++) {
                knot[c] = 0.6 * random.normal();
            }
        }
        double[][] values = new double[frames][curves];
        for (int t = 0; t < frames; t++) {
            int i = t / KNOT_FRAMES;
            double f = (double) (t % KNOT_FRAMES) / KNOT_FRAMES;
            for (int c = 0; c < curves; c++) {
                double p0 = knots[i][c];
                double p1 = knots[i + 1][c];
                double p2 = knots[i + 2][c];
                double p3 = knots[i + 3][c];
                double quadratic = 2 * p0 - 5 * p1 + 4 * p2 - p3;
                double cubic = 3 * p1 - p0 - 3 * p2 + p3;
                values[t][c] = 0.5 * (2 * p1 + ((p2 - p0) + (quadratic + cubic * f) * f) * f);
            }
        }
        return values;
    }

    /** A rotation, scaling and shift of the plane: (x, y) becomes (a x - b y + tx, b x + a y + ty). */
    record Similarity(double a, double b, double tx, double ty) {
        /** Turns and scales about a centre, then shifts; the angle in radians. */
        static Similarity about(double cx, double cy, double angle, double scale, double dx, double dy) {
            double a = scale * StrictMath.cos(angle);
            double b = scale * StrictMath.sin(angle);
            return new Similarity(a, b, cx - a * cx + b * cy + dx, cy - b * cx - a * cy + dy);
        }

        /** This after {@code first}. */
        Similarity after(Similarity first) {
            return new Similarity(
                    a * first.a - b * first.b, b * first.a + a * first.b, x(first.tx, first.ty), y(first.tx, first.ty));
        }

        Similarity inverse() {
            double determinant = a * a + b * b;
            double ia = a / determinant;
            double ib = -b / determinant;
            return new Similarity(ia, ib, -(ia * tx - ib * ty), -(ib * tx + ia * ty));
        }

        double x(double px, double py) {
            return a * px - b * py + tx;
        }

        double y(double px, double py) {
            return b * px + a * py + ty;
        }

        double scale() {
            return Math.sqrt(a * a + b * b);
        }
    }
}
