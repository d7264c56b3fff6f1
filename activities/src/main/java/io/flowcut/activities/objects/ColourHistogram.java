package io.flowcut.activities.objects;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;

/**
 * Which colours a mask has: shares of {@value #BINS} bins of Lab colour, kept as one byte each relative to the largest.
 * As JSON it is base64 text of the bytes.
 *
 * @param bins one unsigned byte a bin, the largest 255; all zero where colours are not known. Not to be changed
 */
public record ColourHistogram(@JsonValue byte[] bins) {
    /** Bins: 4 of lightness times 8 of a times 8 of b. */
    public static final int BINS = 256;

    /** Of a mask whose colours are not known. */
    public static final ColourHistogram NONE = new ColourHistogram(new byte[BINS]);

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public ColourHistogram {
        if (bins.length != BINS) {
            throw new IllegalArgumentException("not " + BINS + " bins: " + bins.length);
        }
    }

    /** A histogram from the number of pixels in each {@link #bin}. */
    public static ColourHistogram ofCounts(int[] counts) {
        long largest = Arrays.stream(counts).reduce(0, Math::max);
        byte[] bins = new byte[counts.length];
        for (int i = 0; largest > 0 && i < bins.length; i++) {
            bins[i] = (byte) ((255L * counts[i] + largest / 2) / largest);
        }
        return new ColourHistogram(bins);
    }

    /** The bin of a colour in OpenCV's Lab of bytes: each component in [0, 255]. */
    public static int bin(int lightness, int a, int b) {
        return lightness >> 6 << 6 | a >> 5 << 3 | b >> 5;
    }

    /** Share of each bin; they add up to 1, or are all zero where colours are not known. */
    public double[] shares() {
        double sum = 0;
        for (byte bin : bins) {
            sum += bin & 0xff;
        }
        double[] shares = new double[BINS];
        for (int i = 0; sum > 0 && i < BINS; i++) {
            shares[i] = (bins[i] & 0xff) / sum;
        }
        return shares;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ColourHistogram histogram && Arrays.equals(bins, histogram.bins);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bins);
    }
}
