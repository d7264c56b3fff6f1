package io.flowcut.activities.image;

import java.util.Arrays;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * Finds the levels that images with more than 8 bits use. A thermal camera uses a hundredth of them, of which 8 bits would keep
 * two or three. Levels are found for a whole video, since frames that are lit one by one flicker.
 */
public final class LevelRange {
    /** Less than this part of 16 bits is spread: 64 of the 256 levels would be left. */
    private static final double NARROW = 65536 / 4.0;
    /** Part of the pixels at either end that do not count, such as broken ones. */
    private static final double OUTLIERS = 0.001;
    /** Of a larger image some pixels are looked at. */
    private static final int LONGEST = 1024;

    private double black = Double.POSITIVE_INFINITY;
    private double white = Double.NEGATIVE_INFINITY;
    private boolean wide;

    /** Whether more images could change what is known. */
    boolean isWanted() {
        return !wide;
    }

    /** Whether the levels that are known so far have to be spread. */
    public boolean isNarrow() {
        return !wide && black <= white;
    }

    /** Adds an image; one of 8 bits says nothing. */
    void add(Mat image) {
        if (wide || image.depth() == opencv_core.CV_8U) {
            return;
        }
        boolean integer = image.depth() == opencv_core.CV_16U;
        float[] values = values(image, integer);
        if (values.length > 0) {
            int outliers = (int) (OUTLIERS * values.length);
            black = Math.min(black, values[outliers]);
            white = Math.max(white, values[values.length - 1 - outliers]);
            wide = integer && white - black >= NARROW;
        }
    }

    /** Sorted. The least and the greatest number of 16 bits stand for no data: borders, dead pixels, lettering. */
    private static float[] values(Mat image, boolean integer) {
        FrameSize size = new FrameSize(image.cols(), image.rows()).within(LONGEST);
        try (Mat some = new Mat();
                Size target = new Size(size.width(), size.height())) {
            opencv_imgproc.resize(image, some, target, 0, 0, opencv_imgproc.INTER_NEAREST);
            some.convertTo(some, opencv_core.CV_32F);
            float[] values = PlaneFilter.floats(some);
            int kept = 0;
            for (float value : values) {
                if (Float.isFinite(value) && !(integer && (value == 0 || value == 65535))) {
                    values[kept++] = value;
                }
            }
            Arrays.sort(values, 0, kept);
            return Arrays.copyOf(values, kept);
        }
    }

    public ImageReading reading(boolean upright) {
        if (!isNarrow()) {
            return new ImageReading(upright, 0, 0);
        }
        return new ImageReading(upright, black, Math.max(white, black + 1e-6 * Math.max(1, Math.abs(black))));
    }
}
