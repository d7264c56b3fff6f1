package io.flowcut.activities.flow;

import io.flowcut.activities.image.PlaneFilter;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;
import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.opencv.global.opencv_calib3d;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * The motion of the camera in a flow field: the homography that most of the flow follows. RANSAC (Fischler and Bolles
 * 1981, OpenCV's findHomography) on a grid of vectors, then least squares on the inliers, whose tolerance follows the
 * noise of the field. Deterministic.
 */
public final class CameraMotion {
    /** Vectors along the longer side that tell the camera. */
    private static final int GRID = 54;

    private static final int SMALLEST_STEP = 2;
    /** Vectors that RANSAC is shown, at most: it only has to find a start, and most of its time goes into fitting what it found. */
    private static final int SHOWN = 150;

    private static final int RANSAC_ITERATIONS = 500;
    private static final double CONFIDENCE = 0.995;
    private static final int ROUNDS = 3;
    private static final int FEWEST_INLIERS = 20;
    /** Image width, in pixels, at which the tolerance is one pixel. */
    private static final double REFERENCE_WIDTH = 432;

    private CameraMotion() {}

    /** A projective map of the plane, by its 3x3 matrix, row by row. */
    public record Homography(double[] values) {
        /** The map that leaves everything where it is. */
        public static final Homography IDENTITY = new Homography(new double[] {1, 0, 0, 0, 1, 0, 0, 0, 1});

        /** This map after another one. */
        public Homography after(Homography first) {
            double[] product = new double[9];
            for (int row = 0; row < 9; row += 3) {
                for (int column = 0; column < 3; column++) {
                    product[row + column] = values[row] * first.values[column]
                            + values[row + 1] * first.values[column + 3]
                            + values[row + 2] * first.values[column + 6];
                }
            }
            return new Homography(product);
        }

        /** Where a point goes, horizontally. */
        public double x(double x, double y) {
            return (values[0] * x + values[1] * y + values[2]) * scale(x, y);
        }

        /** Where a point goes, vertically. */
        public double y(double x, double y) {
            return (values[3] * x + values[4] * y + values[5]) * scale(x, y);
        }

        /** What is left of a flow without this motion: x and y of each vector. */
        public float[] residual(FlowField flow) {
            float[] residual = new float[flow.vectors().length];
            for (int y = 0, i = 0; y < flow.height(); y++) {
                for (int x = 0; x < flow.width(); x++, i += 2) {
                    residual[i] = (float) (x + flow.vectors()[i] - x(x, y));
                    residual[i + 1] = (float) (y + flow.vectors()[i + 1] - y(x, y));
                }
            }
            return residual;
        }

        /** One over the homogeneous coordinate of a point. */
        private double scale(double x, double y) {
            double depth = values[6] * x + values[7] * y + values[8];
            return 1 / (Math.abs(depth) < 1e-12 ? 1e-12 : depth);
        }
    }

    /** The camera's motion in a field; the identity where there is too little to tell. */
    public static Homography of(FlowField flow) {
        return of(flow, pixel -> true);
    }

    /** The camera's motion by the vectors whose indices are trusted; the identity where there are too few. */
    public static Homography of(FlowField flow, IntPredicate trusted) {
        float[] from = grid(flow, trusted);
        float[] to = new float[from.length];
        for (int i = 0; i < from.length; i += 2) {
            int pixel = ((int) from[i + 1]) * flow.width() + (int) from[i];
            to[i] = from[i] + flow.vectors()[2 * pixel];
            to[i + 1] = from[i + 1] + flow.vectors()[2 * pixel + 1];
        }
        double tolerance = Math.max(flow.width(), flow.height()) / REFERENCE_WIDTH;
        if (from.length / 2 < 4) {
            return Homography.IDENTITY;
        }
        Homography camera = ransac(from, to, tolerance);
        HomographyFit fit = new HomographyFit(from, to, flow.width(), flow.height());
        for (int round = 0; round < ROUNDS; round++) {
            double[] errors = errors(camera, from, to);
            double limit = Math.max(0.5 * tolerance, 2.5 * Median.of(errors));
            BitSet inliers = new BitSet();
            for (int i = 0; i < errors.length; i++) {
                inliers.set(i, errors[i] < limit);
            }
            if (inliers.cardinality() < FEWEST_INLIERS) {
                break;
            }
            camera = fit.process(camera, inliers).orElse(camera);
        }
        return camera;
    }

    private static float[] grid(FlowField flow, IntPredicate trusted) {
        int step = Math.max(SMALLEST_STEP, Math.max(flow.width(), flow.height()) / GRID);
        float[] points = new float[2 * (flow.width() / step + 1) * (flow.height() / step + 1)];
        int out = 0;
        for (int y = step / 2; y < flow.height(); y += step) {
            for (int x = step / 2; x < flow.width(); x += step) {
                if (trusted.test(y * flow.width() + x)) {
                    points[out++] = x;
                    points[out++] = y;
                }
            }
        }
        return Arrays.copyOf(points, out);
    }

    private static Homography ransac(float[] from, float[] to, double tolerance) {
        try (Mat source = points(from);
                Mat target = points(to);
                Mat mask = new Mat();
                Mat found = opencv_calib3d.findHomography(
                        source, target, opencv_calib3d.RANSAC, tolerance, mask, RANSAC_ITERATIONS, CONFIDENCE)) {
            if (found.empty()) {
                return Homography.IDENTITY;
            }
            double[] values = new double[9];
            new DoublePointer(found.data()).get(values);
            return new Homography(values);
        }
    }

    /** Some of the points, from all over the field. */
    private static Mat points(float[] values) {
        int all = values.length / 2;
        float[] some = new float[2 * Math.min(all, SHOWN)];
        for (int i = 0; i < some.length; i += 2) {
            System.arraycopy(values, 2 * (i * all / some.length), some, i, 2);
        }
        return PlaneFilter.mat(some, 1, some.length / 2, 2);
    }

    private static double[] errors(Homography camera, float[] from, float[] to) {
        double[] errors = new double[from.length / 2];
        for (int i = 0; i < errors.length; i++) {
            double x = from[2 * i];
            double y = from[2 * i + 1];
            errors[i] = FlowField.length(camera.x(x, y) - to[2 * i], camera.y(x, y) - to[2 * i + 1]);
        }
        return errors;
    }
}
