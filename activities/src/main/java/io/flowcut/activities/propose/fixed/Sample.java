package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.image.Plane;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Frames from all over a range, aligned with the middle one.
 *
 * @param dark nearly the darkest value of each pixel
 * @param light nearly the lightest
 */
record Sample(List<PlanarImage> frames, PlanarImage dark, PlanarImage median, PlanarImage light) {
    private static final int FRAMES = 25;

    /** @param read gives a frame; it is asked in rising order */
    static Sample of(FrameRange range, IntFunction<PlanarImage> read) {
        List<PlanarImage> frames = IntStream.range(0, FRAMES)
                .map(i -> range.first() + (int) ((range.size() - 1L) * i / (FRAMES - 1)))
                .distinct()
                .mapToObj(read)
                .collect(Collectors.toCollection(ArrayList::new));
        int count = frames.size();
        frames.replaceAll(new Alignment(frames.get(count / 2))::aligned);
        int outliers = count > FRAMES / 2 ? 1 : 0;
        List<Plane[]> ranked = IntStream.range(0, PlanarImage.CHANNELS)
                .mapToObj(channel -> ranks(frames, channel, outliers, count / 2, count - 1 - outliers))
                .toList();
        IntFunction<PlanarImage> image = rank -> PlanarImage.of(channel -> ranked.get(channel)[rank]);
        return new Sample(frames, image.apply(0), image.apply(1), image.apply(2));
    }

    /** Sorts the values of all pixels at once, by a network of comparisons. */
    private static Plane[] ranks(List<PlanarImage> frames, int channel, int... ranks) {
        List<Mat> sorted =
                frames.stream().map(frame -> frame.plane(channel).mat()).toList();
        try (Mat lower = new Mat()) {
            for (int round = 0; round < sorted.size(); round++) {
                for (int i = round % 2; i + 1 < sorted.size(); i += 2) {
                    opencv_core.min(sorted.get(i), sorted.get(i + 1), lower);
                    opencv_core.max(sorted.get(i), sorted.get(i + 1), sorted.get(i + 1));
                    lower.copyTo(sorted.get(i));
                }
            }
            return Arrays.stream(ranks).mapToObj(sorted::get).map(Plane::of).toArray(Plane[]::new);
        } finally {
            sorted.forEach(Mat::close);
        }
    }

    /** How the frames differ from a background: in all, and in each pixel by the mean difference in quarters of a level. */
    record Change(Levels levels, Plane activity) {}

    /** @param leastContrast what is known of the objects' contrast, in case the sample shows none that moves */
    Change change(PlanarImage background, double leastContrast) {
        int count = frames.size();
        double[] peaks = new double[count];
        double[] noises = new double[count];
        Plane activity = Plane.empty(median.size().width(), median.size().height());
        int[] sums = new int[activity.values().length];
        for (int t = 0; t < count; t++) {
            Plane difference = frames.get(t).smoothDifference(background);
            for (int i = 0; i < sums.length; i++) {
                sums[i] += difference.at(i);
            }
            peaks[t] = difference.quantile(1);
            noises[t] = difference.quantile(0.5);
        }
        for (int i = 0; i < sums.length; i++) {
            activity.values()[i] = (byte) Math.min(255, 4 * sums[i] / count);
        }
        Arrays.sort(peaks);
        // Objects may be absent from most frames, and something brighter may pass in a few.
        return new Change(new Levels(Math.max(leastContrast, peaks[(count - 1) * 7 / 8]), Median.of(noises)), activity);
    }
}
