package io.flowcut.activities.models.trained;

import io.flowcut.activities.image.RgbImage;
import java.util.Arrays;

/**
 * Resizes images of bytes, each side by itself: by the mean of what a pixel covers where they become smaller, by linear
 * interpolation where they become larger. Working memory is kept; not thread-safe.
 */
public final class Resampler {
    private static final int COLOURS = 3;

    private final AxisTaps across;
    private final AxisTaps down;
    private final int sourceWidth;
    private final int channels;
    private final float[] sum;

    /** The rows of the source at the new width. Each is an array of its own, so that Java adds them with vector instructions. */
    private float[][] rows = new float[0][];

    /** Makes whole images larger or smaller. */
    public Resampler(int sourceWidth, int sourceHeight, int width, int height, int channels) {
        this(
                AxisTaps.of(sourceWidth, width, 0, sourceWidth, false),
                AxisTaps.of(sourceHeight, height, 0, sourceHeight, false),
                sourceWidth,
                channels);
    }

    /**
     * @param sourceWidth pixels of a row of the source
     * @param channels values of a pixel
     */
    public Resampler(AxisTaps across, AxisTaps down, int sourceWidth, int channels) {
        this.across = across;
        this.down = down;
        this.sourceWidth = sourceWidth;
        this.channels = channels;
        sum = new float[across.length() * channels];
    }

    /** An image at another size; itself at its own. */
    public static RgbImage resize(RgbImage image, int width, int height) {
        if (width == image.width() && height == image.height()) {
            return image;
        }
        Resampler resampler = new Resampler(image.width(), image.height(), width, height, COLOURS);
        return new RgbImage(width, height, resampler.process(image.pixels()));
    }

    /** Resizes a whole image: rows from the top, {@code channels} unsigned bytes a pixel. */
    public byte[] process(byte[] source) {
        byte[] target = new byte[sum.length * down.length()];
        process(source, target, 0, (byte) 0);
        return target;
    }

    /**
     * Resizes an image or a part of it.
     *
     * @param offset where it begins in the target
     * @param fill value of what lies beyond the source
     */
    public void process(byte[] source, byte[] target, int offset, byte fill) {
        int height = source.length / (sourceWidth * channels);
        int length = sum.length;
        narrow(source, height);
        for (int y = 0; y < down.length(); y++) {
            int row = offset + y * length;
            if (down.outside(y)) {
                Arrays.fill(target, row, row + length, fill);
                continue;
            }
            Arrays.fill(sum, 0.5f);
            for (int tap = down.offsets[y], from = down.first[y]; tap < down.offsets[y + 1]; tap++, from++) {
                add(rows[from], down.weights[tap], sum);
            }
            for (int i = 0; i < length; i++) {
                target[row + i] = (byte) (int) sum[i];
            }
            for (int x = 0; x < across.length(); x++) {
                if (across.outside(x)) {
                    Arrays.fill(target, row + x * channels, row + (x + 1) * channels, fill);
                }
            }
        }
    }

    private static void add(float[] row, float weight, float[] sum) {
        for (int i = 0; i < sum.length; i++) {
            sum[i] += weight * row[i];
        }
    }

    /** Resamples every row that is needed. */
    private void narrow(byte[] source, int height) {
        if (rows.length < height) {
            rows = new float[height][sum.length];
        }
        int firstRow = height;
        int lastRow = -1;
        for (int y = 0; y < down.length(); y++) {
            if (!down.outside(y)) {
                firstRow = Math.min(firstRow, down.first[y]);
                lastRow = Math.max(lastRow, down.first[y] + down.offsets[y + 1] - down.offsets[y] - 1);
            }
        }
        for (int y = firstRow; y <= lastRow; y++) {
            if (channels == COLOURS) {
                narrowColours(source, y * sourceWidth, rows[y]);
            } else {
                narrowChannels(source, y * sourceWidth, rows[y]);
            }
        }
    }

    /** @param start the index of the row's first pixel */
    private void narrowChannels(byte[] source, int start, float[] row) {
        for (int x = 0; x < across.length(); x++) {
            for (int c = 0; c < channels; c++) {
                float value = 0;
                int at = (start + across.first[x]) * channels + c;
                for (int tap = across.offsets[x]; tap < across.offsets[x + 1]; tap++, at += channels) {
                    value += across.weights[tap] * (source[at] & 0xff);
                }
                row[x * channels + c] = value;
            }
        }
    }

    /** Gives the same numbers as {@link #narrowChannels}. A pixel has so few taps that the loop over them costs more than their sums, so the colours share it. */
    private void narrowColours(byte[] source, int start, float[] row) {
        for (int x = 0; x < across.length(); x++) {
            float red = 0;
            float green = 0;
            float blue = 0;
            int at = (start + across.first[x]) * COLOURS;
            for (int tap = across.offsets[x]; tap < across.offsets[x + 1]; tap++, at += COLOURS) {
                float weight = across.weights[tap];
                red += weight * (source[at] & 0xff);
                green += weight * (source[at + 1] & 0xff);
                blue += weight * (source[at + 2] & 0xff);
            }
            row[COLOURS * x] = red;
            row[COLOURS * x + 1] = green;
            row[COLOURS * x + 2] = blue;
        }
    }

    /**
     * How the pixels along one axis of an image come from those of another: pixel i of the result covers an interval of
     * the source, and is the mean over it where that is at least a pixel long, or interpolated at its middle where it is
     * shorter. What lies beyond the source has no taps.
     *
     * @param first the first source pixel of each pixel of the result
     * @param offsets where the weights of each pixel begin; one more than pixels
     * @param weights those of each pixel add up to 1
     */
    public record AxisTaps(int[] first, int[] offsets, float[] weights) {

        /**
         * A part of the source, or more than it.
         *
         * @param start where the result begins, in pixels of the source; may be negative
         * @param end where it ends, above {@code start}
         * @param mirrored whether the result runs backwards
         */
        public static AxisTaps of(int source, int result, double start, double end, boolean mirrored) {
            double step = (end - start) / result;
            int[] first = new int[result];
            int[] offsets = new int[result + 1];
            float[] weights = new float[result * ((int) Math.ceil(step) + 2)];
            for (int i = 0; i < result; i++) {
                double low = start + (mirrored ? result - 1 - i : i) * step;
                double middle = low + step / 2;
                boolean inside = middle >= 0 && middle < source;
                int used = offsets[i];
                if (inside && step > 1) {
                    double from = Math.max(low, 0);
                    double to = Math.min(low + step, source);
                    first[i] = (int) from;
                    for (int at = first[i]; at < to; at++) {
                        double covered = Math.min(at + 1, to) - Math.max(at, from);
                        weights[used++] = (float) (covered / (to - from));
                    }
                } else if (inside) {
                    double at = Math.max(0, Math.min(source - 1.0, middle - 0.5));
                    first[i] = (int) at;
                    float share = (float) (at - first[i]);
                    weights[used++] = 1 - share;
                    if (share > 0) {
                        weights[used++] = share;
                    }
                }
                offsets[i + 1] = used;
            }
            return new AxisTaps(first, offsets, weights);
        }

        /**
         * Bilinear interpolation of the whole source into a part of the result.
         *
         * @param antialias whether the triangle widens where the image shrinks, as in Pillow and unlike in OpenCV
         */
        public static AxisTaps bilinear(int source, int result, int start, int length, boolean antialias) {
            double step = (double) source / length;
            double reach = antialias ? Math.max(1, step) : 1;
            int[] first = new int[result];
            int[] offsets = new int[result + 1];
            float[] weights = new float[length * (2 * (int) Math.ceil(reach) + 1)];
            for (int i = 0; i < result; i++) {
                int used = offsets[i];
                if (i >= start && i < start + length) {
                    double middle = (i - start + 0.5) * step - 0.5;
                    first[i] = (int) Math.max(0, Math.floor(middle - reach) + 1);
                    float sum = 0;
                    for (int at = first[i]; at < Math.min(source, middle + reach); at++) {
                        weights[used] = (float) (1 - Math.abs(at - middle) / reach);
                        sum += weights[used++];
                    }
                    for (int tap = offsets[i]; tap < used; tap++) {
                        weights[tap] /= sum;
                    }
                }
                offsets[i + 1] = used;
            }
            return new AxisTaps(first, offsets, weights);
        }

        /** Pixels of the result. */
        public int length() {
            return first.length;
        }

        /** Whether a pixel of the result lies beyond the source. */
        public boolean outside(int i) {
            return offsets[i] == offsets[i + 1];
        }
    }
}
