package io.flowcut.activities.image;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * Finds the levels that images with more than 8 bits use. A thermal camera uses a hundredth of them, of which 8 bits would keep
 * two or three. Levels are found for a whole video, since frames that are lit one by one flicker.
 *
 * <p>The range lies between two percentiles, unless that loses what stands out from the noise: objects that are too sparse to reach a percentile, or
 * all others beside a speck that is far brighter.
 */
public final class LevelRange {
    /** Less than this part of 16 bits is spread: 64 of the 256 levels would be left. */
    private static final double NARROW = 65536 / 4.0;
    /** Part of the pixels at either end that do not count, such as broken ones. */
    private static final double OUTLIERS = 0.001;
    /** Of a larger image some pixels are looked at. */
    private static final int LONGEST = 1024;

    /** Part of the pixels at either end that a speck may cover. */
    private static final double SPECKS = 0.01;
    /** A range of fewer deviations of the noise shows little else. */
    private static final double ONLY_NOISE = 16;
    /** A range of more deviations of the noise leaves faint objects no level of their own. */
    private static final double TOO_COARSE = 1000;
    /** A fitted range reaches at most so many deviations of the noise beyond the bulk of the pixels. */
    private static final double FITTED = 200;

    private Range percentiles = Range.NONE;
    private Range bulk = Range.NONE;
    /** Of all that is larger than a broken pixel. */
    private Range extremes = Range.NONE;

    private double noise;
    private boolean wide;

    private record Range(double low, double high) {
        static final Range NONE = new Range(Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY);

        /** The same with sorted values, but for a part of them at either end. */
        Range with(float[] values, double outliers) {
            int skipped = (int) (outliers * values.length);
            return new Range(Math.min(low, values[skipped]), Math.max(high, values[values.length - 1 - skipped]));
        }

        Range with(float value) {
            return value >= low && value <= high ? this : new Range(Math.min(low, value), Math.max(high, value));
        }

        double size() {
            return high - low;
        }
    }

    /** Whether more images could change what is known. */
    boolean isWanted() {
        return !wide;
    }

    /** Whether the levels that are known so far have to be spread. */
    public boolean isNarrow() {
        return reading(/* upright= */ false).spreads();
    }

    /** Adds an image; one of 8 bits says nothing. */
    void add(Mat image) {
        if (wide || image.depth() == opencv_core.CV_8U) {
            return;
        }
        boolean integer = image.depth() == opencv_core.CV_16U;
        FrameSize size = new FrameSize(image.cols(), image.rows()).within(LONGEST);
        try (Mat some = new Mat();
                Size target = new Size(size.width(), size.height())) {
            opencv_imgproc.resize(image, some, target, 0, 0, opencv_imgproc.INTER_NEAREST);
            some.convertTo(some, opencv_core.CV_32F);
            float[] values = values(some, integer);
            if (values.length == 0) {
                return;
            }
            noise = Math.max(noise, noise(values, some.channels()));
            Arrays.sort(values);
            percentiles = percentiles.with(values, OUTLIERS);
            bulk = bulk.with(values, SPECKS);
            wide = integer && percentiles.size() >= NARROW;
            opencv_imgproc.medianBlur(some, some, 3);
            for (float value : values(some, integer)) {
                extremes = extremes.with(value);
            }
        }
    }

    /** The least and the greatest number of 16 bits stand for no data: borders, dead pixels, lettering. */
    private static float[] values(Mat image, boolean integer) {
        float[] values = PlaneFilter.floats(image);
        int kept = 0;
        for (float value : values) {
            if (Float.isFinite(value) && !(integer && (value == 0 || value == 65535))) {
                values[kept++] = value;
            }
        }
        return Arrays.copyOf(values, kept);
    }

    /** The median difference of neighbours, which is about the standard deviation of the noise. */
    private static double noise(float[] values, int channels) {
        int stride = 1 + values.length / 4096;
        double[] steps = IntStream.iterate(channels, i -> i < values.length, i -> i + stride)
                .mapToDouble(i -> Math.abs(values[i] - values[i - channels]))
                .sorted()
                .toArray();
        return steps.length == 0 ? 0 : steps[steps.length / 2];
    }

    public ImageReading reading(boolean upright) {
        ImageReading plain = byPercentiles(upright);
        double range = percentiles.size();
        boolean clipsObjects = range < ONLY_NOISE * noise && extremes.size() > 3 * range;
        boolean hidesObjects = range > TOO_COARSE * noise && range > 8 * bulk.size();
        if (noise == 0 || !(clipsObjects || hidesObjects)) {
            return plain;
        }
        double black = Math.max(Math.min(percentiles.low(), extremes.low()), bulk.low() - FITTED * noise);
        double white = Math.min(Math.max(percentiles.high(), extremes.high()), bulk.high() + FITTED * noise);
        return new ImageReading(upright, black, white, plain);
    }

    private ImageReading byPercentiles(boolean upright) {
        if (wide || percentiles.size() < 0) {
            return new ImageReading(upright, 0, 0);
        }
        double black = percentiles.low();
        return new ImageReading(
                upright, black, Math.max(percentiles.high(), black + 1e-6 * Math.max(1, Math.abs(black))));
    }
}
