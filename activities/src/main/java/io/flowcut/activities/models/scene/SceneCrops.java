package io.flowcut.activities.models.scene;

import io.flowcut.activities.models.scene.SceneImage.Instance;
import io.flowcut.activities.models.scene.SceneImage.Place;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Training crops of a few frames: turned, mirrored, scaled, bent and relit. Labelled objects are pasted in so that they touch, which teaches the
 * network to separate them although the frames may show no such case (Ghiasi et al., Simple Copy-Paste, CVPR 2021).
 */
final class SceneCrops {
    /** The shares of crops around a deleted object, a hard negative and an object. The others lie anywhere. */
    private static final double AT_NEGATIVES = 0.15;

    private static final double AT_HARD_NEGATIVES = 0.3;
    private static final double AT_OBJECTS = 0.5;

    /** The share of the crops around missed objects, and the most that one of them gets: it may be a wrong label. */
    private static final double AT_MISSED = 0.3;

    private static final double EACH_MISSED = 0.02;

    /** The share of the remaining crops that come from frames with the teacher's labels. */
    private static final double SELF_TAUGHT = 0.55;

    /** The logarithms of the largest changes of size, and of the largest loss and gain of contrast. Faint objects would be learned from faint background. */
    private static final double ZOOM = 0.35;

    private static final double FADE = 0.35;
    private static final double GAIN = 0.8;
    private static final double SHEAR = 0.1;

    /** In sides of the crop: the amplitude of the waves that bend it, and how far objects lie from where they are aimed at. */
    private static final double BEND = 0.03;

    private static final double SCATTER = 0.2;

    /** In units of the scene's contrast. Light also changes by some levels in a faint scene. */
    private static final double BRIGHTNESS = 0.2;

    private static final double BRIGHTNESS_LEVELS = 3;
    private static final double NOISE = 0.08;
    private static final double TINT = 0.03;

    private static final double PASTING = 0.7;
    private static final int MOST_PASTED = 3;

    /** An object is not pasted where more of it would lie on others, or where it would differ less from what it covers. */
    private static final double MOST_OVERLAP = 0.35;

    private static final double LEAST_DIFFERENCE = 0.25;

    private final SceneView view;
    private final int width;
    private final int height;
    private final List<SceneImage> labelled;
    private final List<SceneImage> selfTaught;
    private final List<Place> hard;
    private final List<Place> missed;
    private final List<Place> negatives;

    /** The labelled objects of each class. */
    private final List<List<Place>> given;

    private final List<Place> found;

    /**
     * @param pixels (H, W, 3), normalised
     * @param owners (H, W), as a {@link SceneImage} has them
     * @param categories the class of each object
     */
    record Crop(int width, int height, float[] pixels, int[] owners, List<Integer> categories) {}

    /**
     * @param labelled the frames with labels or negatives of people
     * @param selfTaught those that only the teacher has labelled
     * @param hard background that the teacher took for objects, or nearly did
     * @param missed objects that it did not find
     */
    record Lesson(List<SceneImage> labelled, List<SceneImage> selfTaught, List<Place> hard, List<Place> missed) {}

    /** @param given the images as people labelled them, of which the lesson's are copies with further objects */
    SceneCrops(SceneView view, int width, int height, List<SceneImage> given, Lesson lesson) {
        this.view = view;
        this.width = width;
        this.height = height;
        labelled = lesson.labelled();
        selfTaught = lesson.selfTaught();
        hard = lesson.hard();
        missed = lesson.missed();
        negatives = labelled.stream()
                .flatMap(image -> image.negatives().stream().map(mask -> Place.of(image, mask.box(), 0)))
                .toList();
        this.given = List.copyOf(IntStream.range(0, given.size())
                .boxed()
                .flatMap(i ->
                        labelled.get(i).places().limit(given.get(i).objects().size()))
                .collect(Collectors.groupingBy(place -> place.object().category(), TreeMap::new, Collectors.toList()))
                .values());
        found = selfTaught.stream().flatMap(SceneImage::places).toList();
    }

    Crop next(SplittableRandom random) {
        // Mild changes keep size and brightness as cues for the classes.
        double strength = random.nextDouble(0.1, 1.3);
        List<Place> wrong = !negatives.isEmpty() && random.nextDouble() < AT_NEGATIVES
                ? negatives
                : random.nextDouble() < AT_HARD_NEGATIVES ? hard : List.of();
        Place place = wrong.isEmpty() ? place(random) : any(wrong, random);
        SceneImage image = place.image();
        Crop crop = new Crop(
                width,
                height,
                new float[3 * width * height],
                new int[width * height],
                new ArrayList<>(image.objects().stream().map(Instance::category).toList()));
        float[] source = warp(place, near(width / 2.0, random), near(height / 2.0, random), strength, random);
        for (int i = 0; i < width * height; i++) {
            crop.owners()[i] = image.owner(Math.round(source[2 * i]), Math.round(source[2 * i + 1]));
            read(image, source, i, crop.pixels());
        }
        double x = random.nextDouble(SCATTER, 1 - SCATTER) * width;
        double y = random.nextDouble(SCATTER, 1 - SCATTER) * height;
        // Pasted objects would cover what a negative is to teach.
        for (int left = wrong.isEmpty() && random.nextDouble() < PASTING ? 1 + random.nextInt(MOST_PASTED) : 0;
                left > 0;
                left--) {
            Place object = any(any(given, random), random);
            paste(crop, object, warp(object, near(x, random), near(y, random), strength, random), random);
        }
        relight(crop.pixels(), strength, random);
        return crop;
    }

    private Place place(SplittableRandom random) {
        if (!missed.isEmpty() && random.nextDouble() < Math.min(AT_MISSED, EACH_MISSED * missed.size())) {
            return any(missed, random);
        }

        boolean own = !found.isEmpty() && random.nextDouble() < SELF_TAUGHT;
        if (random.nextDouble() < AT_OBJECTS) {
            return any(own ? found : any(given, random), random);
        }
        SceneImage image = any(own ? selfTaught : labelled, random);
        return new Place(image, random.nextDouble(image.width()), random.nextDouble(image.height()), 0);
    }

    private static <T> T any(List<T> all, SplittableRandom random) {
        return all.get(random.nextInt(all.size()));
    }

    private double near(double position, SplittableRandom random) {
        return position + SCATTER * width * random.nextGaussian();
    }

    /** For each pixel of the crop, x and y in the image of a place, which comes to lie at a point of the crop. */
    private float[] warp(Place from, double toX, double toY, double strength, SplittableRandom random) {
        double angle = random.nextDouble(2 * Math.PI);
        double zoom = Math.exp(strength * random.nextDouble(-ZOOM, ZOOM));
        double mirror = random.nextBoolean() ? 1 : -1;
        double[] matrix = {mirror * Math.cos(angle), -Math.sin(angle), mirror * Math.sin(angle), Math.cos(angle)};
        Arrays.setAll(matrix, i -> zoom * matrix[i] + strength * SHEAR * random.nextGaussian());
        double[][] waves = Stream.generate(() -> wave(strength * BEND * width, random))
                .limit(4)
                .toArray(double[][]::new);
        float[] source = new float[2 * width * height];
        for (int y = 0, i = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                double across = x - toX + waves[0][x] + waves[1][y];
                double down = y - toY + waves[2][x] + waves[3][y];
                source[i++] = (float) (from.x() + matrix[0] * across + matrix[1] * down);
                source[i++] = (float) (from.y() + matrix[2] * across + matrix[3] * down);
            }
        }
        return source;
    }

    /** A sine along either side of the crop, with up to two periods. */
    private double[] wave(double deviation, SplittableRandom random) {
        double amplitude = deviation * random.nextGaussian();
        double frequency = random.nextDouble(0.5, 2) * 2 * Math.PI / width;
        double phase = random.nextDouble(2 * Math.PI);
        double[] wave = new double[Math.max(width, height)];
        Arrays.setAll(wave, i -> amplitude * Math.sin(frequency * i + phase));
        return wave;
    }

    /** Adds the normalised colour of a pixel of the crop, with the border of the frame repeated. */
    private void read(SceneImage image, float[] source, int pixel, float[] pixels) {
        float across = Math.max(0, Math.min(image.width() - 1, source[2 * pixel]));
        float down = Math.max(0, Math.min(image.height() - 1, source[2 * pixel + 1]));
        int left = (int) across;
        int top = (int) down;
        float unit = (float) (1 / view.contrast());
        for (int y = top; y <= Math.min(image.height() - 1, top + 1); y++) {
            for (int x = left; x <= Math.min(image.width() - 1, left + 1); x++) {
                float weight = unit * (1 - Math.abs(across - x)) * (1 - Math.abs(down - y));
                for (int c = 0; c < 3; c++) {
                    pixels[3 * pixel + c] +=
                            weight * ((image.rgb()[3 * (y * image.width() + x) + c] & 0xff) - view.mean()[c]);
                }
            }
        }
    }

    private void paste(Crop crop, Place object, float[] source, SplittableRandom random) {
        int[] owners = crop.owners();
        float[] colours = new float[crop.pixels().length];
        float[] opacity = new float[owners.length];
        boolean behind = random.nextBoolean();
        int area = 0;
        int overlap = 0;
        double difference = 0;
        for (int i = 0; i < owners.length; i++) {
            if (object.image().owner(Math.round(source[2 * i]), Math.round(source[2 * i + 1])) == object.number()) {
                read(object.image(), source, i, colours);
                opacity[i] = behind && owners[i] > 0 ? 0 : 1;
                area++;
                overlap += owners[i] > 0 ? 1 : 0;
                for (int at = 3 * i; at < 3 * i + 3; at++) {
                    difference += Math.abs(colours[at] - crop.pixels()[at]) / 3;
                }
            }
        }
        if (overlap >= MOST_OVERLAP * area || difference < LEAST_DIFFERENCE * area) {
            return;
        }
        crop.categories().add(object.object().category());
        for (int i = width; i < owners.length - width; i++) {
            if (opacity[i] > 0) {
                // A sharp edge would give pasted objects away.
                float soft = (2 + opacity[i - 1] + opacity[i + 1] + opacity[i - width] + opacity[i + width]) / 6;
                for (int at = 3 * i; at < 3 * i + 3; at++) {
                    crop.pixels()[at] += soft * (colours[at] - crop.pixels()[at]);
                }
                owners[i] = crop.categories().size();
            }
        }
    }

    /** Changes contrast, brightness and tint, and adds noise. */
    private void relight(float[] pixels, double strength, SplittableRandom random) {
        double gain = Math.exp(strength * random.nextDouble(-FADE, GAIN));
        double[] across = DoubleStream.of(wave(strength * FADE / 2, random))
                .map(Math::exp)
                .toArray();
        double[] down = DoubleStream.of(wave(strength * FADE / 2, random))
                .map(Math::exp)
                .toArray();
        double brightness = (BRIGHTNESS + BRIGHTNESS_LEVELS / view.contrast()) * random.nextGaussian();
        double[] shifts = new double[3];
        Arrays.setAll(shifts, c -> strength * (brightness + TINT * random.nextGaussian()));
        double noise = strength * random.nextDouble(NOISE);
        for (int y = 0, i = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                double grain = noise * random.nextGaussian();
                for (int c = 0; c < 3; c++, i++) {
                    pixels[i] = (float) (gain * across[x] * down[y] * pixels[i] + shifts[c] + grain);
                }
            }
        }
    }
}
