package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.global.opencv_video;
import org.bytedeco.opencv.opencv_core.Mat;

/** Undoes the tremble of a camera and the flicker of its light: a shift, and a gain for each channel, between a reference and other frames. */
final class Alignment {
    private static final int MOST_CORNERS = 60;

    /** Corners lie so far apart, relative to the longer side, that those of one object are too few to pass for the camera. */
    private static final double SPACING = 1 / 16.0;

    private static final int FEWEST_CORNERS = 10;

    /** Pixels by which the shift of a corner may differ from the camera's. */
    private static final double AGREEMENT = 0.5;

    /** A smaller shift, in pixels, changes less than the interpolation would. */
    private static final double LEAST_SHIFT = 0.15;

    /** A camera that moves further, relative to the longer side, is not fixed. */
    private static final double MOST_SHIFT = 0.02;

    /** Values outside this range are clipped, or too coarse for a ratio. */
    private static final int DARKEST = 16;

    private static final int LIGHTEST = 250;

    /** The gain is measured on one pixel in so many; a prime, so that they do not line up. */
    private static final int STRIDE = 61;

    private final PlanarImage reference;
    private final int side;
    private final float[] corners;

    Alignment(PlanarImage reference) {
        this.reference = reference;
        side = Math.max(reference.size().width(), reference.size().height());
        try (Mat image = reference.green().mat();
                Mat found = new Mat()) {
            opencv_imgproc.goodFeaturesToTrack(image, found, MOST_CORNERS, 0.01, SPACING * side);
            corners = found.empty() ? new float[0] : PlaneFilter.floats(found);
        }
    }

    /** The reference as it would look at the moment of a frame. */
    PlanarImage referenceAt(PlanarImage frame) {
        PlanarImage lit = lit(reference, frame);
        return shift(frame).map(by -> moved(lit, by[0], by[1], frame)).orElse(lit);
    }

    /** A frame as it would look at the moment of the reference. */
    PlanarImage aligned(PlanarImage frame) {
        PlanarImage lit = lit(frame, reference);
        return shift(frame).map(by -> moved(lit, -by[0], -by[1], reference)).orElse(lit);
    }

    /** What the shift uncovers at the border is taken from the other image, so that it is no change. */
    private static PlanarImage moved(PlanarImage image, double x, double y, PlanarImage other) {
        Box all = image.green().all();
        Box inner = all.grown(-(int) Math.ceil(Math.abs(x)), -(int) Math.ceil(Math.abs(y)));
        BinaryMask inside = BinaryMask.where(all.width(), all.height(), inner, pixel -> true);
        return other.with(
                image.map(plane -> plane.shifted(x, y)), new Plane(all.width(), all.height(), inside.pixels()));
    }

    private static PlanarImage lit(PlanarImage image, PlanarImage like) {
        return PlanarImage.of(channel -> image.plane(channel).times(gain(image.plane(channel), like.plane(channel))));
    }

    private static double gain(Plane from, Plane to) {
        double[] ratios = new double[from.values().length / STRIDE + 1];
        int count = 0;
        for (int i = 0; i < from.values().length; i += STRIDE) {
            if (Math.min(from.at(i), to.at(i)) > DARKEST && Math.max(from.at(i), to.at(i)) < LIGHTEST) {
                ratios[count++] = (double) to.at(i) / from.at(i);
            }
        }
        // On black or white ground, the pixels that remain are those of the objects.
        return 4 * count < ratios.length ? 1 : Median.of(Arrays.copyOf(ratios, count));
    }

    /** The shift that most corners agree on, by the method of Lucas and Kanade. */
    private Optional<double[]> shift(PlanarImage frame) {
        int count = corners.length / 2;
        if (count < FEWEST_CORNERS) {
            return Optional.empty();
        }
        float[] moved;
        Plane lit = frame.green().times(gain(frame.green(), reference.green()));
        try (Mat first = reference.green().mat();
                Mat second = lit.mat();
                Mat from = PlaneFilter.mat(corners, 1, count, 2);
                Mat to = new Mat();
                Mat status = new Mat();
                Mat errors = new Mat()) {
            opencv_video.calcOpticalFlowPyrLK(first, second, from, to, status, errors);
            moved = PlaneFilter.floats(to);
        }
        double[] across = new double[count];
        double[] down = new double[count];
        Arrays.setAll(across, i -> moved[2 * i] - corners[2 * i]);
        Arrays.setAll(down, i -> moved[2 * i + 1] - corners[2 * i + 1]);
        double x = Median.of(across);
        double y = Median.of(down);
        long agreeing = IntStream.range(0, count)
                .filter(i -> Math.hypot(across[i] - x, down[i] - y) < AGREEMENT)
                .count();
        double length = Math.hypot(x, y);
        boolean trembles = length > LEAST_SHIFT && length < MOST_SHIFT * side;
        return trembles && agreeing >= Math.max(FEWEST_CORNERS, count / 2)
                ? Optional.of(new double[] {x, y})
                : Optional.empty();
    }
}
