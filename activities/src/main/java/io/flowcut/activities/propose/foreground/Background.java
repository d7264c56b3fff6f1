package io.flowcut.activities.propose.foreground;

import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.propose.foreground.MotionEvidence.Evidence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Finds the outlines of objects by what is behind them. The camera's motion lays the images of a shot over each other. Where
 * a pixel looks other than its place does while it is ground, there is an object; where it looks the same, there is ground.
 *
 * <p>How alike the images of a place usually are is measured as well: water and leaves look other all the time, and say
 * little.
 */
public final class Background {
    /** Pixels along the side of a token. */
    public static final int FINER = 4;

    /** Images are compared with every sixth one that is at most so many frames away. */
    private static final int REACH = 30;

    private static final int EVERY = 6;
    /** Difference of colours, in units of Lab, over which likeness fades. */
    private static final double COLOUR = 6;
    /** OpenCV's L, in bytes, is 2.55 times as large as L. Here its square counts. */
    private static final float LIGHTNESS = 1 / (2.55f * 2.55f);

    /** Share of the images that show a place as ground from which its appearance is known in full. */
    private static final float KNOWN = 1 / 6f;
    /** What it adds to an object that a pixel looks other than its place, */
    private static final float OTHER = 0.9f;
    /** and what it takes away that it looks the same. */
    private static final float SAME = 0.7f;

    private static final float[] LIKENESS = new float[512];

    static {
        for (int i = 0; i < LIKENESS.length; i++) {
            LIKENESS[i] = (float) Math.exp(-i / (2 * COLOUR * COLOUR));
        }
    }

    public final int width;
    public final int height;
    /** The images of the shot in Lab, 3 bytes a pixel. */
    final List<byte[]> images = new ArrayList<>();
    /** Of every sixth image the least and the greatest values around each pixel: the camera is not known to a pixel. */
    private final List<byte[]> least = new ArrayList<>();

    private final List<byte[]> greatest = new ArrayList<>();

    public Background(int rows, int columns) {
        width = FINER * columns;
        height = FINER * rows;
    }

    /** Adds the next frame of the shot. */
    public void add(RgbImage frame) {
        try (Mat image = PlaneFilter.downsample(frame, new FrameSize(width, height));
                Mat around = new Mat();
                Mat square = new Mat()) {
            opencv_imgproc.cvtColor(image, image, opencv_imgproc.COLOR_RGB2Lab);
            if (images.size() % EVERY == 0) {
                opencv_imgproc.erode(image, around, square);
                least.add(PlaneFilter.bytes(around));
                opencv_imgproc.dilate(image, around, square);
                greatest.add(PlaneFilter.bytes(around));
            }
            images.add(PlaneFilter.bytes(image));
        }
    }

    /**
     * For each pixel, the means over the images that show its place as ground.
     *
     * @param likeness of the pixel to these images
     * @param usual the likeness that its place has in them, to their own neighbours
     * @param known how surely an image shows its place as ground, from 0 to 1
     */
    private record Likenesses(float[] likeness, float[] usual, float[] known) {}

    /**
     * Corrects what is known of the pixels of a shot.
     *
     * @param objects by frame and pixel: above 0.5 is an object, 0 surely ground
     * @param evidence with the camera's motion, in cells of {@code grid}
     * @return what was added to each pixel, before it was held between 0 and 1
     */
    float[][] process(float[][] objects, List<Evidence> evidence, FlowField grid) {
        float[] unknown = new float[width * height];
        float[][] usual = IntStream.range(0, least.size())
                .parallel()
                .mapToObj(key -> compare(key * EVERY, objects, evidence, grid, any -> unknown)
                        .likeness())
                .toArray(float[][]::new);
        float[][] changes = IntStream.range(0, objects.length)
                .parallel()
                .mapToObj(t -> change(compare(t, objects, evidence, grid, key -> usual[key])))
                .toArray(float[][]::new);
        for (int t = 0; t < objects.length; t++) {
            for (int i = 0; i < changes[t].length; i++) {
                objects[t][i] = Math.min(1, Math.max(0, objects[t][i] + changes[t][i]));
            }
        }
        return changes;
    }

    /** How a frame differs from another one that the camera's motion lays over it, in levels of a channel; empty as {@link #steps} is. */
    Optional<float[]> difference(int frame, int other, List<Evidence> evidence, FlowField grid) {
        return steps(frame, other, evidence).map(steps -> {
            Homography way = steps.stream().reduce(Homography.IDENTITY, (sofar, next) -> next.after(sofar));
            Homography map = new Homography(new double[] {1, 0, -0.5, 0, 1, -0.5, 0, 0, 1}).after(inPixels(way, grid));
            return PlaneFilter.difference(images.get(frame), images.get(other), map.values(), width, height);
        });
    }

    /** The camera's motions from one frame to another; empty where there is no such frame, or one of them is not known. */
    private static Optional<List<Homography>> steps(int from, int to, List<Evidence> evidence) {
        List<Homography> steps = new ArrayList<>();
        for (int t = from; t != to && to >= 0 && to < evidence.size(); t += Integer.signum(to - from)) {
            (to > from ? evidence.get(t).next() : evidence.get(t).last()).ifPresent(steps::add);
        }
        return steps.size() == Math.abs(to - from) ? Optional.of(steps) : Optional.empty();
    }

    /** What the appearance of the pixels adds to an object, by how alike their places are now and usually. */
    private static float[] change(Likenesses now) {
        float[] change = new float[now.known().length];
        for (int i = 0; i < change.length; i++) {
            float alike = now.likeness()[i];
            float expected = now.usual()[i];
            change[i] = now.known()[i] * (OTHER * Math.max(0, expected - alike) - SAME * Math.min(expected, alike));
        }
        return change;
    }

    /** Compares a frame with every other sixth one that is near enough. */
    private Likenesses compare(
            int frame, float[][] objects, List<Evidence> evidence, FlowField grid, IntFunction<float[]> usualOfKey) {
        byte[] image = images.get(frame);
        float[] usual = new float[width * height];
        int[] places = new int[width * height];
        float[] sum = new float[width * height];
        float[] ground = new float[width * height];
        int seen = 0;
        for (int key = 0; key < least.size(); key++) {
            boolean near = key * EVERY != frame && Math.abs(key * EVERY - frame) <= REACH;
            Optional<List<Homography>> steps = near ? steps(frame, key * EVERY, evidence) : Optional.empty();
            if (steps.isEmpty()) {
                continue;
            }
            seen++;
            Homography way = steps.get().reversed().stream().reduce(Homography.IDENTITY, Homography::after);
            float[] there = objects[key * EVERY];
            float[] usualThere = usualOfKey.apply(key);
            byte[] low = least.get(key);
            byte[] high = greatest.get(key);
            findPlaces(way, grid, places);
            for (int i = 0; i < places.length; i++) {
                int place = places[i];
                if (place >= 0 && there[place] < 0.5f) {
                    float weight = 1 - 2 * there[place];
                    ground[i] += weight;
                    sum[i] += weight * likeness(image, i, low, high, place);
                    usual[i] += weight * usualThere[place];
                }
            }
        }
        for (int i = 0; i < sum.length; i++) {
            sum[i] /= Math.max(ground[i], 1e-3f);
            usual[i] /= Math.max(ground[i], 1e-3f);
            ground[i] = Math.min(1, ground[i] / Math.max(1, KNOWN * seen));
        }
        return new Likenesses(sum, usual, ground);
    }

    private static float likeness(byte[] image, int pixel, byte[] low, byte[] high, int place) {
        int i = 3 * pixel;
        int j = 3 * place;
        float square = LIGHTNESS * beyond(image[i], low[j], high[j])
                + beyond(image[i + 1], low[j + 1], high[j + 1])
                + beyond(image[i + 2], low[j + 2], high[j + 2]);
        return LIKENESS[Math.min(LIKENESS.length - 1, (int) square)];
    }

    /** Square of how far a value lies outside of a range. */
    private static int beyond(byte value, byte low, byte high) {
        int v = value & 0xff;
        int off = Math.max(0, Math.max((low & 0xff) - v, v - (high & 0xff)));
        return off * off;
    }

    /** A way in cells as one from the middle of a pixel to a place that is counted from the corner of the image. */
    private Homography inPixels(Homography way, FlowField grid) {
        double across = (double) width / grid.width();
        double down = (double) height / grid.height();
        Homography toCells = new Homography(
                new double[] {1 / across, 0, 0.5 / across - 0.5, 0, 1 / down, 0.5 / down - 0.5, 0, 0, 1});
        Homography toPixels = new Homography(new double[] {across, 0, across / 2, 0, down, down / 2, 0, 0, 1});
        return toPixels.after(way).after(toCells);
    }

    /** Sets for each pixel the one that the camera's motion leads to; -1 outside. */
    private void findPlaces(Homography way, FlowField grid, int[] places) {
        double[] map = inPixels(way, grid).values();
        for (int y = 0, i = 0; y < height; y++) {
            double u = map[1] * y + map[2];
            double v = map[4] * y + map[5];
            double w = map[7] * y + map[8];
            for (int x = 0; x < width; x++, i++, u += map[0], v += map[3], w += map[6]) {
                double scale = 1 / w;
                double column = u * scale;
                double row = v * scale;
                boolean inside = column >= 0 && row >= 0 && column < width && row < height;
                places[i] = inside ? ((int) row) * width + (int) column : -1;
            }
        }
    }
}
