package io.flowcut.activities.models.scene;

import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.models.trained.WholeFrame;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A frame at the scale of the network, and what is known of its pixels.
 *
 * @param owners for each pixel the number of its object, from 1, or one of the constants
 * @param negatives the masks of deleted tracks
 */
record SceneImage(
        String video, int width, int height, byte[] rgb, short[] owners, List<Instance> objects, List<Rle> negatives) {
    static final short BACKGROUND = 0;

    /** Nobody has labelled it. Most such pixels are background. */
    static final short UNLABELLED = -1;

    /** It teaches nothing. */
    static final short IGNORED = -2;

    /** A doubtful pseudo-label has it. It teaches nothing, unless the teacher finds an object there. */
    static final short DOUBTFUL = -3;

    /** So many pixels around an object are background, unless another object has them. */
    private static final int RIM = 2;

    /** So many pixels around a pseudo-label may have the rest of its object: half of the usual size. */
    static final int VICINITY = 16;

    /** @param category the index of its class */
    record Instance(Rle mask, int category) {}

    /** A point of an image, with the number of the object that it is the centre of, or 0. */
    record Place(SceneImage image, double x, double y, int number) {
        static Place of(SceneImage image, Box box, int number) {
            return new Place(image, box.left() + box.width() / 2.0, box.top() + box.height() / 2.0, number);
        }

        Instance object() {
            return image.objects().get(number - 1);
        }
    }

    static SceneImage of(WholeFrame frame, double scale, List<String> classes) {
        int width = scaled(frame.width(), scale);
        int height = scaled(frame.height(), scale);
        byte[] rgb = Resampler.resize(frame.image().get(), width, height).pixels();
        List<Rle> negatives = frame.negatives().stream()
                .map(mask -> mask.resized(width, height))
                .filter(mask -> mask.area() > 0)
                .toList();
        SceneImage image = new SceneImage(
                frame.video(), width, height, rgb, new short[width * height], new ArrayList<>(), negatives);
        Arrays.fill(image.owners, frame.complete() ? BACKGROUND : UNLABELLED);
        frame.doubtful().forEach(mask -> image.doubt(mask.resized(width, height)));
        frame.ignored().ifPresent(mask -> image.paint(mask.resized(width, height), IGNORED));
        negatives.forEach(mask -> image.paint(mask, BACKGROUND));
        frame.objects().stream()
                .sorted(Comparator.comparingLong(object -> -object.mask().area()))
                .forEachOrdered(object -> image.add(
                        object.mask().resized(width, height), Math.max(0, classes.indexOf(object.category()))));
        return image;
    }

    private static int scaled(int length, double scale) {
        return SceneNetwork.STRIDE * (int) Math.max(1, Math.round(length * scale / SceneNetwork.STRIDE));
    }

    static LongSummaryStatistics areas(List<SceneImage> images) {
        return images.stream()
                .flatMap(image -> image.objects.stream())
                .mapToLong(object -> object.mask().area())
                .summaryStatistics();
    }

    /** A copy of this image with labels of its own. */
    SceneImage copy() {
        return new SceneImage(video, width, height, rgb, owners.clone(), new ArrayList<>(objects), negatives);
    }

    /** Puts an object in front of the others. */
    void add(Rle mask, int category) {
        if (mask.area() == 0 || objects.size() == Short.MAX_VALUE) {
            return;
        }
        objects.add(new Instance(mask, category));
        mask.forEachPixel(pixel -> {
            for (int y = pixel / width - RIM; y <= pixel / width + RIM; y++) {
                for (int x = pixel % width - RIM; x <= pixel % width + RIM; x++) {
                    if (has(x, y) && owner(x, y) < 0 && owner(x, y) != DOUBTFUL) {
                        owners[y * width + x] = BACKGROUND;
                    }
                }
            }
            owners[pixel] = (short) objects.size();
        });
    }

    /** A doubtful mask is often a piece of its object, so its surroundings count too. */
    private void doubt(Rle mask) {
        if (mask.area() > 0) {
            paint(
                    Rle.ofBox(mask.box().grown(VICINITY, VICINITY).within(new Box(0, 0, width, height)), width, height),
                    DOUBTFUL);
        }
    }

    /** Changes the pixels of a mask that no object has. */
    void paint(Rle mask, short value) {
        mask.forEachPixel(pixel -> owners[pixel] = owners[pixel] > 0 ? owners[pixel] : value);
    }

    int owner(int x, int y) {
        return has(x, y) ? owners[y * width + x] : IGNORED;
    }

    private boolean has(int x, int y) {
        return x >= 0 && y >= 0 && x < width && y < height;
    }

    /** The share of a mask whose owners pass a test. */
    double share(Rle mask, IntPredicate test) {
        int[] count = {0};
        mask.forEachPixel(pixel -> count[0] += test.test(owners[pixel]) ? 1 : 0);
        return (double) count[0] / mask.area();
    }

    Stream<Place> places() {
        return IntStream.rangeClosed(1, objects.size())
                .mapToObj(
                        number -> Place.of(this, objects.get(number - 1).mask().box(), number));
    }
}
