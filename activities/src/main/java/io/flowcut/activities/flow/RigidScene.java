package io.flowcut.activities.flow;

import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.image.PlaneFilter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.opencv.global.opencv_calib3d;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * The geometry of a still scene in two frames of a moving camera. A homography explains only a plane, so whatever is nearer or
 * further seems to move. But a still point stays on its epipolar line at any depth (Hartley and Zisserman, 2004, chapter 9).
 * Both models are fitted to the background by least median of squares. Lengths are in cells of the coarse flow. Deterministic.
 */
public final class RigidScene {
    private static final int FEWEST_POINTS = 30;

    /** The error that the stored flow has even where the fit is exact. */
    private static final double NOISE = 0.05;

    /** Random samples of eight points that are tried. With a quarter of outliers, about ten of them are free of any. */
    private static final int SAMPLES = 100;

    private static final int SAMPLE_SIZE = 8;

    /** A point agrees with a fit up to so many median distances, which are 2.5 standard deviations (Rousseeuw and Leroy, 1987). */
    private static final double INLIER = 3.7;

    private static final int REFITS = 5;

    /** Still points outside the fit err more than those in it. This factor was chosen on the benchmarks' clips. */
    private static final double OUTSIDE_THE_FIT = 1.4;

    /** The flow errs by this share of a point's parallax, since it is smoothed across the edges of near things. */
    private static final double ERROR_OF_PARALLAX = 0.06;

    /** A still point may have up to so many times the parallax that a tenth of the background exceeds. */
    private static final double NEAREST = 2;

    private static final double OF_BACKGROUND = 0.9;

    /** A point that moves much less than this does not pass the camera, however slow the background is. */
    private static final double LEAST_PASSING = 0.5;

    private final Homography plane;

    /** The fundamental matrix, row by row; empty where the points fit none, as before a still camera. */
    private final double[] fundamental;

    private final double noise;
    private final double mostParallax;

    /** A point in the first frame, and the same in the second. */
    public record Match(float x, float y, float laterX, float laterY) {}

    private RigidScene(Homography plane, double[] fundamental, List<Match> background) {
        this.plane = plane;
        this.fundamental = fundamental;
        noise = NOISE + quantile(background, this::epipolarDistance, 0.5);
        mostParallax = NEAREST * (NOISE + quantile(background, this::parallax, OF_BACKGROUND));
    }

    /** Empty where the background has too few points, or they lie on a line. */
    public static Optional<RigidScene> of(List<Match> background) {
        if (background.size() < FEWEST_POINTS) {
            return Optional.empty();
        }
        try (Mat from = points(background, /* later= */ false);
                Mat to = points(background, /* later= */ true);
                Mat inliers = new Mat();
                Mat plane = opencv_calib3d.findHomography(from, to, inliers, opencv_calib3d.LMEDS, 0)) {
            return plane.empty()
                    ? Optional.empty()
                    : Optional.of(new RigidScene(new Homography(values(plane)), fundamental(background), background));
        }
    }

    /** OpenCV's own search draws seven points, and its solver throws where these lie in a plane, as all do before a still camera. */
    private static double[] fundamental(List<Match> background) {
        Random random = new Random(0);
        double[] best = new double[0];
        double least = Double.POSITIVE_INFINITY;
        for (int i = 0; i < SAMPLES; i++) {
            double[] tried = eightPoint(random.ints(0, background.size())
                    .distinct()
                    .limit(SAMPLE_SIZE)
                    .mapToObj(background::get)
                    .toList());
            if (tried.length > 0) {
                double median = quantile(background, point -> distanceFromLine(tried, point), 0.5);
                if (median < least) {
                    least = median;
                    best = tried;
                }
            }
        }
        return best.length == 0 ? best : refined(best, background);
    }

    /**
     * Fits the matrix to all points that agree with it. The best sample alone is noisy: with one point more in the background, other samples
     * are drawn, and the departure of a near object can double.
     */
    private static double[] refined(double[] sampled, List<Match> background) {
        double[] fitted = sampled;
        for (int i = 0; i < REFITS; i++) {
            double[] last = fitted;
            double limit = INLIER * quantile(background, point -> distanceFromLine(last, point), 0.5);
            double[] next = eightPoint(background.stream()
                    .filter(point -> distanceFromLine(last, point) <= limit)
                    .toList());
            fitted = next.length == 0 ? last : next;
        }
        return fitted;
    }

    private static double[] eightPoint(List<Match> sample) {
        try (Mat from = points(sample, /* later= */ false);
                Mat to = points(sample, /* later= */ true);
                Mat unused = new Mat();
                Mat found = opencv_calib3d.findFundamentalMat(from, to, unused, opencv_calib3d.FM_8POINT, 0, 0)) {
            return values(found);
        }
    }

    private static Mat points(List<Match> matches, boolean later) {
        float[] places = new float[2 * matches.size()];
        for (int i = 0; i < matches.size(); i++) {
            Match match = matches.get(i);
            places[2 * i] = later ? match.laterX() : match.x();
            places[2 * i + 1] = later ? match.laterY() : match.y();
        }
        return PlaneFilter.mat(places, 1, matches.size(), 2);
    }

    /**
     * How far the middle one of some points departs from the scene, in units of the error that a still point has. It either leaves
     * its epipolar line, or moves along that line much further than any part of the background does.
     */
    public double departure(List<Match> points) {
        double across = quantile(points, point -> epipolarDistance(point) / expectedError(point), 0.5);
        double along = quantile(points, this::parallax, 0.5) / mostParallax;
        return Math.max(across, along);
    }

    /**
     * The share of the middle point's motion in the image by which it outruns the background. It is 0 or less for what is far away or keeps up with
     * the camera, and approaches 1 for a near thing that the camera passes.
     */
    public double outrunning(List<Match> points) {
        return quantile(points, this::outrunning, 0.5);
    }

    private double outrunning(Match point) {
        float x = point.x();
        float y = point.y();
        double own = FlowField.length(point.laterX() - x, point.laterY() - y);
        double background = FlowField.length(plane.x(x, y) - x, plane.y(x, y) - y);
        return (own - background) / (own + LEAST_PASSING);
    }

    private double expectedError(Match point) {
        return OUTSIDE_THE_FIT * (noise + ERROR_OF_PARALLAX * Math.min(parallax(point), mostParallax));
    }

    /** The distance from where the point would be if it lay in the plane of the homography. */
    private double parallax(Match point) {
        return FlowField.length(
                plane.x(point.x(), point.y()) - point.laterX(), plane.y(point.x(), point.y()) - point.laterY());
    }

    private double epipolarDistance(Match point) {
        return fundamental.length == 0 ? parallax(point) : distanceFromLine(fundamental, point);
    }

    private static double distanceFromLine(double[] fundamental, Match point) {
        double[] line = new double[3];
        Arrays.setAll(
                line,
                row -> fundamental[3 * row] * point.x()
                        + fundamental[3 * row + 1] * point.y()
                        + fundamental[3 * row + 2]);
        double offset = line[0] * point.laterX() + line[1] * point.laterY() + line[2];
        return Math.abs(offset) / Math.max(Double.MIN_NORMAL, FlowField.length(line[0], line[1]));
    }

    private static double quantile(List<Match> points, ToDoubleFunction<Match> value, double share) {
        double[] sorted = points.stream().mapToDouble(value).sorted().toArray();
        return sorted[(int) (share * sorted.length)];
    }

    private static double[] values(Mat matrix) {
        double[] values = new double[matrix.empty() ? 0 : 9];
        if (values.length > 0) {
            new DoublePointer(matrix.data()).get(values);
        }
        return values;
    }
}
