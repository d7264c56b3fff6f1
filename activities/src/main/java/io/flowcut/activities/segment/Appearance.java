package io.flowcut.activities.segment;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.ColumnMask;
import io.flowcut.activities.objects.Embedding;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.crf.ColourMeter;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.VideoInfo;
import java.util.stream.IntStream;

/**
 * An embedding of an object by its colours, from top to bottom, which tells a red shirt above blue trousers from the reverse. It holds the
 * roots of a histogram for each stripe of the mask, so that the similarity of two is their mean Bhattacharyya coefficient.
 */
public final class Appearance {
    private static final int STRIPES = 3;
    private static final int LIGHTNESS_BINS = 8;
    private static final int CHROMA_BINS = 7;
    private static final int BINS = LIGHTNESS_BINS * CHROMA_BINS * CHROMA_BINS;

    /** Where OpenCV's bytes of a and b are grey, and how far from there the outermost bins lie. */
    private static final double GREY = 128;

    private static final double VIVID = 48;

    /** Pixels that are looked at, at most. */
    private static final double SAMPLES = 4096;

    /** Values are rounded to so many steps, for they are stored as text. */
    private static final float STEPS = 128;

    private static final double[] CHROMA =
            IntStream.range(0, 256).mapToDouble(Appearance::chroma).toArray();

    private Appearance() {}

    /** An object with its mask in an image as the tracker gets it: with its embedding, and at the size of the video. */
    public static FrameObject describe(FrameObject object, Rle mask, RgbImage image, VideoInfo video) {
        return describe(object, mask, image, video, SAMPLES);
    }

    /** @param samples the most pixels that are looked at */
    public static FrameObject describe(FrameObject object, Rle mask, RgbImage image, VideoInfo video, double samples) {
        return new FrameObject(mask, object.score())
                .with(object.identity(), object.category(), of(image, mask, samples))
                .resized(video.width(), video.height());
    }

    public static Embedding of(RgbImage image, Rle mask) {
        return of(image, mask, SAMPLES);
    }

    private static Embedding of(RgbImage image, Rle mask, double samples) {
        Box box = mask.box();
        ColumnMask inside = ColumnMask.of(mask);
        int step = (int) Math.ceil(Math.sqrt(mask.area() / samples));
        RgbImage sample = image.sample(box, step);
        byte[] lab = ColourMeter.lab(sample, new Box(0, 0, sample.width(), sample.height()));
        double[][] stripes = new double[STRIPES][BINS];
        int[] pixels = new int[STRIPES];
        for (int y = 0, at = 0; y < box.height(); y += step) {
            for (int x = 0; x < box.width(); x += step, at += 3) {
                if (inside.has(box.left() + x, box.top() + y)) {
                    pixels[y * STRIPES / box.height()]++;
                    count(
                            stripes[y * STRIPES / box.height()],
                            (lab[at] & 0xff) / 255.0 * (LIGHTNESS_BINS - 1),
                            CHROMA[lab[at + 1] & 0xff],
                            CHROMA[lab[at + 2] & 0xff]);
                }
            }
        }
        float[] roots = new float[STRIPES * BINS];
        for (int stripe = 0; stripe < STRIPES; stripe++) {
            // Each pixel adds 1 to the bins of its stripe.
            double sum = Math.max(1, pixels[stripe]);
            for (int bin = 0; bin < BINS; bin++) {
                if (stripes[stripe][bin] > 0) {
                    roots[stripe * BINS + bin] = Math.round(STEPS * Math.sqrt(stripes[stripe][bin] / sum));
                }
            }
        }
        return Embedding.of(roots);
    }

    /** Most things are nearly grey, so the bins are narrow there. */
    private static double chroma(int value) {
        double away = Math.clamp((value - GREY) / VIVID, -1, 1);
        return (CHROMA_BINS - 1) * (1 + Math.signum(away) * Math.pow(Math.abs(away), 0.7)) / 2;
    }

    /** Shares a pixel among the eight nearest bins, so that a small change of light moves little. */
    private static void count(double[] bins, double lightness, double a, double b) {
        int firstLightness = Math.min((int) lightness, LIGHTNESS_BINS - 2);
        int firstA = Math.min((int) a, CHROMA_BINS - 2);
        int firstB = Math.min((int) b, CHROMA_BINS - 2);
        int first = (firstLightness * CHROMA_BINS + firstA) * CHROMA_BINS + firstB;
        double lighter = lightness - firstLightness;
        share(bins, first, 1 - lighter, a - firstA, b - firstB);
        share(bins, first + CHROMA_BINS * CHROMA_BINS, lighter, a - firstA, b - firstB);
    }

    /** Shares a weight among the four bins of one lightness, by the distances from the first of them. */
    private static void share(double[] bins, int first, double weight, double a, double b) {
        bins[first] += weight * (1 - a) * (1 - b);
        bins[first + 1] += weight * (1 - a) * b;
        bins[first + CHROMA_BINS] += weight * a * (1 - b);
        bins[first + CHROMA_BINS + 1] += weight * a * b;
    }
}
