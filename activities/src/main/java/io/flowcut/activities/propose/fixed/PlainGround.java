package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * Estimates the background over space, where it has no pattern of its own, as in fluorescence microscopy. Cells that never leave their place are part
 * of every median over time, but they are islands on such a ground.
 */
final class PlainGround {
    /** The longer side of the image in which the ground is estimated. The next two are in its pixels. */
    private static final int SIDE = 128;

    private static final int WIDEST_ISLAND = 14;
    private static final double SMOOTHNESS = 3;
    private static final int ROUNDS = 12;

    /** A pixel stirs if it changes by this share of its height over the ground, and an island if this share of its pixels do. */
    private static final double STIRRING_PIXEL = 0.4;

    private static final double STIRRING_ISLAND = 0.25;

    /** The ground is plain if islands that stir have this share of all that the median shows. */
    private static final double PLAIN = 0.7;

    /** The largest share of the frame. A larger island is the arena, over which animals pass. */
    private static final double LARGEST = 1 / 8.0;

    private PlainGround() {}

    /** The ground with the islands that never stir, such as dirt. It is empty where these are most of the scene. */
    static Optional<PlanarImage> of(Sample sample) {
        PlanarImage median = sample.median();
        Plane range = sample.light().smoothDifference(sample.dark());
        // The frames of another scene would widen the range of every pixel.
        int usualDifference = sample.frames()
                .get(sample.frames().size() / 2)
                .smoothDifference(median)
                .quantile(0.5);
        int noiseRange = Math.min(range.quantile(0.3), 6 * (usualDifference + 1));
        double tolerance = Math.max(1, noiseRange / 8.0);
        PlanarImage ground = median.map(plane -> hasLightIslands(plane)
                ? below(plane, tolerance)
                : below(plane.inverted(), tolerance).inverted());
        Plane height = median.smoothDifference(ground);
        Plane marked = height.above(Math.max(5, noiseRange / 2.0));
        Regions islands = new Regions(marked);
        int[] stirring = new int[islands.end()];
        double[] volumes = new double[islands.end()];
        for (int i = 0; i < marked.values().length; i++) {
            stirring[islands.at(i)] += range.at(i) > noiseRange + STIRRING_PIXEL * height.at(i) ? 1 : 0;
            volumes[islands.at(i)] += marked.at(i) * height.at(i);
        }
        IntPredicate stirs = island -> stirring[island] > STIRRING_ISLAND * islands.area(island)
                && islands.area(island) < LARGEST * marked.values().length;
        double living = IntStream.range(1, islands.end())
                .filter(stirs)
                .mapToDouble(island -> volumes[island])
                .sum();
        if (living < PLAIN * Arrays.stream(volumes).sum()) {
            return Optional.empty();
        }
        return Optional.of(ground.with(
                median,
                islands.where(island -> island > 0 && !stirs.test(island)).dilated(2)));
    }

    private static boolean hasLightIslands(Plane plane) {
        return plane.quantile(0.999) + plane.quantile(0.001) >= 2 * plane.quantile(0.5);
    }

    /** A smooth surface that follows an image except at its peaks. It begins as an opening, and rises by at most the tolerance in each round. */
    private static Plane below(Plane plane, double tolerance) {
        FrameSize small = new FrameSize(plane.width(), plane.height()).within(SIDE);
        try (Mat image = plane.mat();
                Mat surface = new Mat();
                Size square = new Size(2 * WIDEST_ISLAND + 1, 2 * WIDEST_ISLAND + 1);
                Mat kernel = opencv_imgproc.getStructuringElement(opencv_imgproc.MORPH_RECT, square);
                Size automatic = new Size(0, 0)) {
            image.convertTo(image, opencv_core.CV_32F);
            PlaneFilter.resize(image, small.width(), small.height(), opencv_imgproc.INTER_AREA);
            opencv_imgproc.morphologyEx(image, surface, opencv_imgproc.MORPH_OPEN, kernel);
            for (int round = 0; round < ROUNDS; round++) {
                surface.convertTo(surface, -1, 1, tolerance);
                opencv_core.min(surface, image, surface);
                opencv_imgproc.GaussianBlur(surface, surface, automatic, SMOOTHNESS);
            }
            PlaneFilter.resize(surface, plane.width(), plane.height(), opencv_imgproc.INTER_LINEAR);
            surface.convertTo(surface, opencv_core.CV_8U);
            return Plane.of(surface);
        }
    }
}
