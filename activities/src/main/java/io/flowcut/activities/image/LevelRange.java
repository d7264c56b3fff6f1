package io.flowcut.activities.image;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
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
 * all others beside a speck that is far brighter. A few images with quite another exposure, as under a flash or a closed shutter, do not count.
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

    /** Part of the images that may have another exposure. One always may. */
    private static final double MISEXPOSED = 0.15;

    /** Images after which a wide range is no longer blamed on a few of them. */
    private static final int ENOUGH = 16;

    private final List<Levels> images = new ArrayList<>();

    /** Of all images up to the one that made the range wide. The digest of a folder follows from them. */
    private Levels all = Levels.NONE;

    private boolean wanted = true;

    /**
     * The levels of one image or of several.
     *
     * @param body of all but a tenth of the pixels at either end, which tells the exposure
     * @param extremes of all that is larger than a broken pixel
     */
    private record Levels(Range body, Range bulk, Range percentiles, Range extremes, double noise, boolean integer) {

        static final Levels NONE = new Levels(Range.NONE, Range.NONE, Range.NONE, Range.NONE, 0, false);

        Levels with(Levels other) {
            return new Levels(
                    body.with(other.body),
                    bulk.with(other.bulk),
                    percentiles.with(other.percentiles),
                    extremes.with(other.extremes),
                    Math.max(noise, other.noise),
                    other.integer);
        }

        boolean isWide() {
            return integer && percentiles.size() >= NARROW;
        }

        ImageReading byPercentiles(boolean upright) {
            if (isWide() || percentiles.size() < 0) {
                return new ImageReading(upright, 0, 0);
            }
            double black = percentiles.low();
            return new ImageReading(
                    upright, black, Math.max(percentiles.high(), black + 1e-6 * Math.max(1, Math.abs(black))));
        }

        /** Empty where the percentiles lose nothing. */
        Optional<Range> fitted() {
            double range = percentiles.size();
            boolean clipsObjects = range < ONLY_NOISE * noise && extremes.size() > 3 * range;
            boolean hidesObjects = range > TOO_COARSE * noise && range > 8 * bulk.size();
            if (noise == 0 || !(clipsObjects || hidesObjects)) {
                return Optional.empty();
            }
            Range seen = percentiles.with(extremes);
            return Optional.of(new Range(
                    Math.max(seen.low(), bulk.low() - FITTED * noise),
                    Math.min(seen.high(), bulk.high() + FITTED * noise)));
        }
    }

    private record Range(double low, double high) {
        static final Range NONE = new Range(Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY);

        /** That of sorted values, but for a part of them at either end. */
        static Range of(float[] values, double outliers) {
            int skipped = (int) (outliers * values.length);
            return new Range(values[skipped], values[values.length - 1 - skipped]);
        }

        Range with(Range other) {
            return new Range(Math.min(low, other.low), Math.max(high, other.high));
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
        return wanted;
    }

    /** Whether the levels that are known so far have to be spread. */
    public boolean isNarrow() {
        return all.fitted().isPresent()
                || all.byPercentiles(/* upright= */ false).spreads();
    }

    /** Adds an image; one of 8 bits says nothing. */
    void add(Mat image) {
        if (!wanted || image.depth() == opencv_core.CV_8U) {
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
            double noise = noise(values, some.channels());
            Arrays.sort(values);
            opencv_imgproc.medianBlur(some, some, 3);
            Range extremes = Range.NONE;
            for (float value : values(some, integer)) {
                extremes = extremes.with(value);
            }
            add(new Levels(
                    Range.of(values, 0.1),
                    Range.of(values, SPECKS),
                    Range.of(values, OUTLIERS),
                    extremes,
                    noise,
                    integer));
        }
    }

    private void add(Levels image) {
        images.add(image);
        all = all.isWide() ? all : all.with(image);
        // The test sorts all images, so it is made only whenever their number has doubled.
        if (all.isWide() && images.size() >= ENOUGH && Integer.bitCount(images.size()) == 1) {
            wanted = !usual().stream().reduce(Levels.NONE, Levels::with).isWide();
        }
    }

    /** The images whose exposure is near the median. */
    private List<Levels> usual() {
        double low = median(image -> image.body().low());
        double high = median(image -> image.body().high());
        double margin =
                2 * median(image -> image.percentiles().with(image.extremes()).size());
        return images.stream()
                .filter(image ->
                        image.body().low() >= low - margin && image.body().high() <= high + margin)
                .toList();
    }

    private double median(ToDoubleFunction<Levels> value) {
        return images.stream()
                .mapToDouble(value)
                .sorted()
                .skip(images.size() / 2)
                .findFirst()
                .orElse(0);
    }

    /** The range without a few images of another exposure; empty unless these would take most of the levels from the others. */
    private Optional<Range> withoutMisexposed() {
        List<Levels> usual = usual();
        int others = images.size() - usual.size();
        if (others == 0 || usual.size() < 2 || others > Math.max(1, MISEXPOSED * images.size())) {
            return Optional.empty();
        }
        Levels levels = usual.stream().reduce(Levels.NONE, Levels::with);
        return Optional.of(levels.fitted().orElse(levels.percentiles()))
                .filter(range ->
                        range.size() > 0 && 4 * range.size() < all.percentiles().size());
    }

    public Optional<String> warning() {
        return withoutMisexposed()
                .map(
                        any ->
                                "a few frames are far brighter or darker than the others; the contrast suits the others, so these may get no masks");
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
        ImageReading plain = all.byPercentiles(upright);
        return withoutMisexposed()
                .or(all::fitted)
                .map(range -> new ImageReading(upright, range.low(), range.high(), plain))
                .orElse(plain);
    }
}
