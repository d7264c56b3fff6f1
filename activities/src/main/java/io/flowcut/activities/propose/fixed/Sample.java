package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Frames from all over a range, aligned with the middle one.
 *
 * @param dark nearly the darkest value of each pixel
 * @param light nearly the lightest
 * @param shifts whether the camera moves at all
 * @param pans whether the corners move further than a tremble and two knocks explain. The frames then stay in their poses
 */
record Sample(
        List<PlanarImage> frames,
        PlanarImage dark,
        PlanarImage median,
        PlanarImage light,
        boolean shifts,
        boolean pans) {
    private static final int FRAMES = 25;

    /** How far a camera trembles to either side, relative to the longer side of the frame. */
    private static final double TREMBLE = 0.02;

    /** @param read gives a frame; it is asked in rising order */
    static List<PlanarImage> frames(FrameRange range, IntFunction<PlanarImage> read) {
        return IntStream.range(0, FRAMES)
                .map(i -> range.first() + (int) ((range.size() - 1L) * i / (FRAMES - 1)))
                .distinct()
                .mapToObj(read)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Grey frames take a third of the time. */
    static List<PlanarImage> greyIfAllAre(List<PlanarImage> frames) {
        if (frames.stream().allMatch(PlanarImage::looksGrey)) {
            frames.replaceAll(PlanarImage::asGrey);
        }
        return frames;
    }

    /** @param frames they are aligned in their places, since they may be large */
    static Sample of(List<PlanarImage> frames) {
        int count = frames.size();
        PlanarImage middle = frames.get(count / 2);
        List<Pose> poses = frames.stream().map(new Alignment(middle)::of).toList();
        boolean shifts = !poses.stream().allMatch(Pose.SAME::equals);
        boolean pans = pans(poses, middle.size());
        int[] exposedAlike = IntStream.range(0, count)
                .filter(t -> Light.isExposedLike(frames.get(t), middle))
                .toArray();
        for (int t = 0; t < count; t++) {
            frames.set(t, aligned(frames.get(t), pans ? Pose.SAME : poses.get(t), middle));
        }
        // While the exposure settles, no gain matches the frames well enough for their extremes to tell of objects.
        List<PlanarImage> usual = 2 * exposedAlike.length > count
                ? Arrays.stream(exposedAlike).mapToObj(frames::get).toList()
                : frames;
        int outliers = usual.size() > FRAMES / 2 ? 1 : 0;
        List<Plane[]> ranked = IntStream.range(0, middle.channels())
                .mapToObj(channel -> ranks(usual, channel, outliers, usual.size() / 2, usual.size() - 1 - outliers))
                .toList();
        IntFunction<PlanarImage> image = rank -> middle.byChannel(channel -> ranked.get(channel)[rank]);
        return new Sample(frames, image.apply(0), image.apply(1), image.apply(2), shifts, pans);
    }

    /** An image as it would look at the moment of a reference, towards which it has this pose. */
    static PlanarImage aligned(PlanarImage image, Pose pose, PlanarImage reference) {
        return Light.like(
                pose.equals(Pose.SAME) ? image : pose.inverse().apply(image, Light.like(reference, image)), reference);
    }

    /** The median of each three frames in a row. */
    List<PlanarImage> byPeriod() {
        return new ComputedList<>(
                frames.size() / 3,
                period ->
                        median.byChannel(channel -> ranks(frames.subList(3 * period, 3 * period + 3), channel, 1)[0]));
    }

    Sample halved() {
        UnaryOperator<PlanarImage> half = image -> image.map(Plane::halved);
        return new Sample(
                frames.stream().map(half).toList(),
                half.apply(dark),
                half.apply(median),
                half.apply(light),
                shifts,
                pans);
    }

    /** In pixels. */
    static double tremble(FrameSize size) {
        return TREMBLE * Math.max(size.width(), size.height());
    }

    private static boolean pans(List<Pose> poses, FrameSize size) {
        double knocks = IntStream.range(1, poses.size())
                .mapToDouble(t -> poses.get(t).apart(poses.get(t - 1), size))
                .sorted()
                .skip(Math.max(0, poses.size() - 3))
                .sum();
        return poses.stream().anyMatch(pose -> pose.apart(poses.get(0), size) > knocks + 2 * tremble(size));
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

    /** Of each pixel, the mean difference of the frames from the median, in quarters of a level. */
    Plane activity() {
        try (Mat sums =
                Plane.empty(median.size().width(), median.size().height()).mat()) {
            sums.convertTo(sums, opencv_core.CV_32F);
            PlanarImage smooth = median.map(Plane::smoothed);
            for (PlanarImage frame : frames) {
                try (Mat difference =
                        frame.map(Plane::smoothed).difference(smooth).mat()) {
                    opencv_imgproc.accumulate(difference, sums);
                }
            }
            sums.convertTo(sums, opencv_core.CV_8U, 4.0 / frames.size(), 0);
            return Plane.of(sums);
        }
    }
}
