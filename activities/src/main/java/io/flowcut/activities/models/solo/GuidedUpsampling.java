package io.flowcut.activities.models.solo;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.global.opencv_ximgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Size;
import org.bytedeco.opencv.opencv_ximgproc.GuidedFilter;

/**
 * Moves the outline of an enlarged mask to the edges of the image, by the fast guided filter (He and Sun, 2015). Where colours do not tell an object from
 * its surroundings, that filter only blurs, and would erase thin parts. So most of what a plain blur removes is added again.
 *
 * @param radius of the filter's window, in pixels of the image
 */
record GuidedUpsampling(int radius) {
    /** A window has to hold sure pixels from both sides of the outline. */
    private static final double RADIUS_IN_CELLS = 2.5;

    /** The filter fits its coefficients on a smaller copy of the image, in which the window has this radius. */
    private static final int REDUCED_RADIUS = 4;

    /** Colours that vary less than this, in squared levels, are noise. */
    private static final double NOISE_VARIANCE = 10;

    /** The network is too sure of its outlines for colours to move them. */
    private static final float TEMPERATURE = 2;

    private static final double RESTORED = 0.8;
    private static final int ITERATIONS = 2;

    /** For masks of which one value covers a square with a side of so many pixels. */
    static GuidedUpsampling ofCells(double side) {
        return new GuidedUpsampling((int) Math.max(1, Math.round(RADIUS_IN_CELLS * side)));
    }

    /** The probability of each pixel of an image, from logits that were interpolated to its size. */
    float[] probabilities(RgbImage image, float[] logits) {
        // The smaller copy of a narrow image must not be empty.
        int full = Math.min(radius, Math.min(image.width(), image.height()));
        int reduced = Math.min(full, REDUCED_RADIUS);
        double scale = (2.0 * reduced + 1) / (2 * full + 1);
        try (Mat guide = PlaneFilter.mat(image.pixels(), image.width(), image.height(), 3);
                GuidedFilter filter = opencv_ximgproc.createGuidedFilter(guide, reduced, NOISE_VARIANCE, scale);
                Mat given = softened(PlaneFilter.mat(logits, image.width(), image.height(), 1));
                Mat mask = given.clone();
                Mat filtered = new Mat()) {
            for (int i = 0; i < ITERATIONS; i++) {
                filter.filter(mask, filtered);
                blur(mask, reduced, scale);
                opencv_core.subtract(given, mask, mask);
                opencv_core.scaleAdd(mask, RESTORED, filtered, mask);
                opencv_imgproc.threshold(mask, mask, 0, 0, opencv_imgproc.THRESH_TOZERO);
                opencv_imgproc.threshold(mask, mask, 1, 0, opencv_imgproc.THRESH_TRUNC);
            }
            return PlaneFilter.floats(mask);
        }
    }

    /** What the fast guided filter does on a uniform image: two box filters on the smaller copy. It works in place. */
    private static void blur(Mat mask, int radius, double scale) {
        try (Mat small = new Mat();
                Size unknown = new Size();
                Size whole = mask.size();
                Size window = new Size(2 * radius + 1, 2 * radius + 1)) {
            opencv_imgproc.resize(mask, small, unknown, scale, scale, opencv_imgproc.INTER_LINEAR);
            opencv_imgproc.blur(small, small, window);
            opencv_imgproc.blur(small, small, window);
            opencv_imgproc.resize(small, mask, whole);
        }
    }

    /** Turns logits into probabilities, in their place. */
    private static Mat softened(Mat logits) {
        logits.convertTo(logits, -1, -1 / TEMPERATURE, 0);
        // Further down, probabilities would be subnormal numbers, with which a CPU computes many times as slowly.
        opencv_imgproc.threshold(logits, logits, 15, 0, opencv_imgproc.THRESH_TRUNC);
        opencv_core.exp(logits, logits);
        logits.convertTo(logits, -1, 1, 1);
        opencv_core.divide(1, logits, logits);
        return logits;
    }
}
