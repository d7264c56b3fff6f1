package io.flowcut.worker.demo;

import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.image.ImageEncoder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.worker.demo.Shake.Similarity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A generated clip with exact instance truth: textured objects of varied shape that move, rotate and occlude one another
 * over a textured background under camera shake. Frames are rendered on demand, in any order; the same options give the
 * same bytes on every machine.
 */
public final class DemoClip {
    /** @param seed decides shapes, textures and motion */
    public record Options(long seed, int frames, int objects, int width, int height) {
        private static final Pattern SIZE = Pattern.compile("(\\d{1,5})x(\\d{1,5})");

        public static final Options DEFAULT = new Options(1, 24, 3, 432, 240);

        public Options {
            check("frames", frames, 1, 10_000);
            check("objects", objects, 1, 20);
            check("width", width, 64, 4096);
            check("height", height, 64, 4096);
        }

        /** @throws IllegalArgumentException that says in one line what is not allowed */
        public static Options of(long seed, int frames, int objects, String size) {
            Matcher matcher = SIZE.matcher(size);
            if (!matcher.matches()) {
                throw new IllegalArgumentException("--size: " + size + " is not a size; expected WxH, such as 432x240");
            }
            int width = Integer.parseInt(matcher.group(1));
            return new Options(seed, frames, objects, width, Integer.parseInt(matcher.group(2)));
        }

        static void check(String what, long value, long low, long high) {
            if (value < low || value > high) {
                throw new IllegalArgumentException(
                        what + ": " + value + " is not allowed; allowed: " + low + " to " + high);
            }
        }
    }

    /** @param labels per pixel, rows from the top: 0 background, k the visible part of object k */
    public record Frame(RgbImage image, byte[] labels) {
        byte[] png() {
            return ImageEncoder.png(image.buffered());
        }

        LabelMap truth() {
            return new LabelMap(image.width(), image.height(), labels);
        }
    }

    private static final double SENSOR_NOISE = 2;
    private static final double LENS_BLUR = 0.6;

    /** An object counts as hidden in a frame where less than this share of it can be seen. */
    private static final double SEEN = 0.5;
    /** Share of the frames in which an object may be hidden. */
    private static final double HIDDEN_FRAMES = 0.25;

    private static final int MOST_LAYOUTS = 200;

    private final Options options;
    private final FloatImage background;
    private final int margin;
    private final List<FloatImage> textures;
    private final Layout layout;

    /**
     * Makes a clip: of random layouts the first in which every object can be seen well most of the time, or after many
     * tries the one in which the objects hide one another least.
     */
    public DemoClip(Options options) {
        this.options = options;
        SeededRandom random = new SeededRandom(options.seed());
        TexturePainter painter = new TexturePainter(random);
        margin = Math.max(options.width(), options.height()) / 5;
        background = painter.sketch(options.width() + 2 * margin, options.height() + 2 * margin, 60)
                .paint();
        Layout best = layout(random, painter, 1);
        for (int tried = 1; tried < MOST_LAYOUTS && best.hidden() > HIDDEN_FRAMES; tried++) {
            Layout other = layout(random, painter, best.hidden());
            best = other.hidden() < best.hidden() ? other : best;
        }
        layout = best;
        textures =
                best.objects().stream().map(object -> object.sketch().paint()).toList();
    }

    /** @param hidden share of the frames in which the object that is hidden most is hidden */
    private record Layout(List<MovingObject> objects, Shake shake, double hidden) {}

    /** Objects that come from well separated sides and pass near a common point at different times, and a camera. */
    private Layout layout(SeededRandom random, TexturePainter painter, double best) {
        double meetX = options.width() * (0.5 + random.uniform(-0.12, 0.12));
        double meetY = options.height() * (0.5 + random.uniform(-0.12, 0.12));
        double firstAngle = random.uniform(0, 2 * Math.PI);
        List<MovingObject> made = new ArrayList<>();
        for (int k = 0; k < options.objects(); k++) {
            double from = firstAngle + 2 * Math.PI * k / options.objects() + random.uniform(-0.4, 0.4);
            made.add(MovingObject.random(random, painter, options, from, meetX, meetY));
        }
        Shake motion = Shake.random(random, options);
        return new Layout(made, motion, hidden(made, motion, best));
    }

    /** Share of the frames in which the most hidden object is hidden; counting stops at {@code best}. */
    private double hidden(List<MovingObject> candidates, Shake motion, double best) {
        int width = options.width();
        int height = options.height();
        int[] hidden = new int[candidates.size()];
        byte[] labels = new byte[width * height];
        double share = 0;
        for (int t = 0; t < options.frames() && share < best; t++) {
            Arrays.fill(labels, (byte) 0);
            int[] whole = new int[candidates.size()];
            for (int k = 0; k < whole.length; k++) {
                whole[k] = candidates.get(k).mark(t, motion.camera(t), width, height, labels, (byte) (k + 1));
            }
            int[] visible = new int[whole.length + 1];
            for (byte label : labels) {
                visible[label]++;
            }
            for (int k = 0; k < whole.length; k++) {
                Outline outline = candidates.get(k).outline();
                double full = Math.max(whole[k], 0.5 * outline.area());
                hidden[k] += visible[k + 1] < SEEN * full ? 1 : 0;
                share = Math.max(share, (double) hidden[k] / options.frames());
            }
        }
        return share;
    }

    public Options options() {
        return options;
    }

    /** Renders frame {@code t}, from 0. */
    public Frame frame(int t) {
        int width = options.width();
        int height = options.height();
        Similarity camera = layout.shake().camera(t);
        Similarity toWorld = camera.inverse();
        FloatImage image = new FloatImage(width, height);
        float[] colour = new float[3];
        for (int y = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                background.sample(toWorld.x(x, y) + margin, toWorld.y(x, y) + margin, colour);
                System.arraycopy(colour, 0, image.values(), 3 * (y * width + x), 3);
            }
        }
        byte[] labels = new byte[width * height];
        for (int k = 0; k < textures.size(); k++) {
            layout.objects().get(k).draw(t, camera, textures.get(k), image, labels, (byte) (k + 1));
        }
        return new Frame(develop(image, t), labels);
    }

    /** Blurs a little, adds sensor noise and rounds. */
    private RgbImage develop(FloatImage image, int t) {
        int width = image.width();
        int height = image.height();
        float side = (float) StrictMath.exp(-0.5 / (LENS_BLUR * LENS_BLUR));
        float centre = 1 / (1 + 2 * side);
        side *= centre;
        float[] source = image.values();
        float[] across = new float[source.length];
        for (int y = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                int at = 3 * (y * width + x);
                int left = x > 0 ? at - 3 : at;
                int right = x < width - 1 ? at + 3 : at;
                for (int c = 0; c < 3; c++) {
                    across[at + c] = centre * source[at + c] + side * (source[left + c] + source[right + c]);
                }
            }
        }
        // Each frame has its own stream, so that frames can be rendered in any order.
        SeededRandom noise = new SeededRandom(options.seed() * 0x9E3779B97F4A7C15L + t + 1);
        byte[] pixels = new byte[source.length];
        int row = 3 * width;
        for (int at = 0; at < pixels.length; at++) {
            int above = at >= row ? at - row : at;
            int below = at < pixels.length - row ? at + row : at;
            double value = centre * across[at] + side * (across[above] + across[below]);
            value += SENSOR_NOISE * noise.normal() + 0.5;
            pixels[at] = (byte) Math.max(0, Math.min(255, (int) value));
        }
        return new RgbImage(width, height, pixels);
    }
}
