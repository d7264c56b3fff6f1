package io.flowcut.activities.training.sampling;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Embedding;

/**
 * The colours and the texture of a frame, which change with the scene and hardly with the objects that move in it. They are the roots of histograms: one of
 * each channel, and one of the differences between neighbouring pixels.
 */
final class FrameDescriptor {

    /** The longer side of the frames that it gets. */
    static final int SIDE = 160;

    private static final int BINS = 9;

    private FrameDescriptor() {}

    static Embedding of(RgbImage image) {
        byte[] pixels = image.pixels();
        int row = 3 * image.width();
        float[] counts = new float[4 * BINS];
        for (int i = 0; i < pixels.length; i++) {
            int value = pixels[i] & 0xff;
            count(counts, i % 3, value / 256.0);
            if (i % 3 == 1 && i > row && i % row > 3) {
                int change =
                        Math.max(Math.abs(value - (pixels[i - 3] & 0xff)), Math.abs(value - (pixels[i - row] & 0xff)));
                count(counts, 3, StrictMath.log1p(change) / StrictMath.log1p(256));
            }
        }
        for (int bin = 0; bin < counts.length; bin++) {
            counts[bin] = (float) Math.sqrt(counts[bin]);
        }
        return Embedding.of(counts);
    }

    /** A value from 0 to below 1 is shared between the two nearest bins, so that a small change of light moves little. */
    private static void count(float[] counts, int histogram, double value) {
        double place = value * (BINS - 1);
        int lower = (int) place;
        counts[histogram * BINS + lower] += (float) (1 - (place - lower));
        counts[histogram * BINS + lower + 1] += (float) (place - lower);
    }

    /** The Hellinger distance, from 0 to 1. */
    static double distance(Embedding one, Embedding other) {
        return Math.sqrt(Math.max(0, 1 - one.similarity(other)));
    }
}
