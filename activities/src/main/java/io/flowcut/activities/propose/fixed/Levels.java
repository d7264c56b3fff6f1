package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * The differences from the background that count, in grey levels. They follow the noise and the light of each place, so that a dim object is found
 * beside a bright one, and in the shade.
 *
 * @param contrast that of the clearest objects
 * @param noise the standard deviation of the smoothed difference where no object is
 * @param smoothing as for {@link Difference}
 * @param least what does not count even without noise
 */
record Levels(double contrast, Grid noise, int smoothing, double least) {
    /** Compression changes a pattern by so many levels, and a plain ground by the second number. */
    private static final double LEAST_ON_PATTERN = 6;

    private static final double LEAST_ON_PLAIN = 1.5;

    /** From so many deviations of the noise on, a pixel may belong to an object. */
    private static final double DEVIATIONS = 3;

    /** Soft shadows and reflections change this share of the light. It counts unless all objects are that faint. */
    private static final double OF_LIGHT = 0.15;

    private static final double OF_CONTRAST = 0.15;

    /** An object exceeds the threshold somewhere by this factor. */
    static final int STRONG = 2;

    /** The quantile of the differences that the noise is measured at, which is low since objects may be many, and its value for a deviation of 1. */
    private static final double QUANTILE = 0.4;

    private static final double NORMAL_QUANTILE = 0.524;

    static Levels of(Sample sample, PlanarImage background, int smoothing, boolean plain) {
        FrameSize size = background.size();
        List<Grid> noises = new ArrayList<>();
        double[] peaks = new double[sample.frames().size()];
        PlanarImage smooth = background.map(Plane::smoothed);
        for (int t = 0; t < peaks.length; t++) {
            PlanarImage frame = sample.frames().get(t);
            peaks[t] = frame.map(Plane::smoothed).difference(smooth).largest();
            Difference difference = Difference.of(frame, background, smoothing);
            noises.add(Grid.of(size.width(), size.height(), pixels -> {
                double[] values = new double[pixels.length];
                Arrays.setAll(values, i -> difference.at(pixels[i]));
                Arrays.sort(values);
                return values[(int) (QUANTILE * values.length)] / NORMAL_QUANTILE;
            }));
        }
        Arrays.sort(peaks);
        // Objects may be absent from most frames, and something brighter may pass in a few.
        double contrast = peaks[(peaks.length - 1) * 7 / 8];
        Grid noise = Grid.medianOf(noises);
        // A ground without any noise is clipped or was flattened by compression, and hides how much of a faint
        // difference is clutter.
        return new Levels(contrast, noise, smoothing, plain && noise.median() > 0 ? LEAST_ON_PLAIN : LEAST_ON_PATTERN);
    }

    /** For each pixel of a background, the difference from which on it may belong to an object. */
    Difference thresholds(PlanarImage background) {
        FrameSize size = background.size();
        try (Mat byLight = background.max().mat();
                Mat byNoise = noise.map(deviation -> Math.max(least, DEVIATIONS * deviation))
                        .mat(size.width(), size.height())) {
            byLight.convertTo(byLight, opencv_core.CV_32F, OF_LIGHT, 0);
            opencv_imgproc.threshold(byLight, byLight, OF_CONTRAST * contrast, 0, opencv_imgproc.THRESH_TRUNC);
            opencv_core.max(byLight, byNoise, byNoise);
            byNoise.convertTo(byNoise, opencv_core.CV_16S, Difference.STEPS, 0);
            return Difference.of(byNoise, size);
        }
    }

    /** What noise does not reach in most of the image. */
    double floor() {
        return Math.max(4, DEVIATIONS * noise.median());
    }

    /** A difference that counts in any light. */
    double faint() {
        return Math.max(OF_CONTRAST * contrast, Math.max(floor(), LEAST_ON_PATTERN));
    }

    /** A difference that few shadows and reflections reach. */
    double strong() {
        return Math.max(0.35 * contrast, 1.5 * faint());
    }
}
