package io.flowcut.activities.training.input;

import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ClipSource.ObjectLabel;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.Resampler;
import io.flowcut.activities.models.trained.Resampler.AxisTaps;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A clip in the making: images at the network's size and which object each pixel belongs to. Objects are put down from
 * the largest to the smallest, so that no pixel has two. Frames and masks are placed alike.
 */
final class ClipCanvas {
    private static final int MOST_OBJECTS = 255;
    private static final byte GREY = (byte) 128;

    /** Pixels of all frames below which an object is a sliver that teaches nothing. */
    private static final int LEAST_PIXELS = 8;

    /** Grey levels by which the brightness changes at most. */
    private static final double MOST_BRIGHTNESS = 64;

    /** The factor 1 in the fixed-point arithmetic of colours. */
    private static final int ONE = 1 << 10;

    private final int frames;
    private final int height;
    private final int width;
    private final byte[] rgb;
    /** (T, H / 4, W / 4, C), or empty. */
    private byte[] descriptors = new byte[0];

    private final byte[] labels;

    /** As a {@link TrainingClip} has them. */
    private byte[] marks = new byte[0];

    private final List<ObjectLabel> objects = new ArrayList<>();

    ClipCanvas(int frames, int height, int width) {
        this.frames = frames;
        this.height = height;
        this.width = width;
        rgb = new byte[frames * height * width * 3];
        labels = new byte[frames * height * width];
    }

    /**
     * The frames of an example.
     *
     * @param descriptors what each of them shows; empty where no network asks for it
     * @param ignored the pixels of the video that were not looked at; null where there are none
     */
    record Images(
            List<RgbImage> frames,
            List<PatchDescriptors> descriptors,
            @Nullable Rle ignored) {}

    /** Puts down the images and, of each object, its mask; what a placement leaves empty is grey. */
    void place(Images images, List<SegmentObject> found, ClipPlacement placement) {
        RgbImage first = images.frames().get(0);
        Resampler resampler = placement.resampler(first.width(), first.height(), width, height, 3);
        for (int t = 0; t < frames; t++) {
            resampler.process(images.frames().get(t).pixels(), rgb, t * height * width * 3, GREY);
        }
        int columns = width / ClipFrames.CELL;
        int rows = height / ClipFrames.CELL;
        descriptors = new byte[images.descriptors().size() * rows * columns * PatchDescriptors.CHANNELS];
        for (int t = 0; t < images.descriptors().size(); t++) {
            PatchDescriptors one = images.descriptors().get(t);
            placement
                    .resampler(one.columns(), one.rows(), columns, rows, PatchDescriptors.CHANNELS)
                    .process(one.values(), descriptors, t * rows * columns * PatchDescriptors.CHANNELS, GREY);
        }
        List<SegmentObject> largestFirst = new ArrayList<>(found);
        largestFirst.sort(
                Comparator.comparingLong(object -> -object.masks().get(0).area()));
        for (SegmentObject object : largestFirst) {
            byte[] mask = mask(object.masks(), placement);
            if (objects.size() == MOST_OBJECTS) {
                hide(mask);
            } else {
                objects.add(new ObjectLabel(object.className(), object.score()));
                byte label = (byte) objects.size();
                for (int i = 0; i < mask.length; i++) {
                    if (mask[i] < 0) {
                        labels[i] = label;
                    }
                }
            }
        }
        if (images.ignored() != null) {
            hide(mask(Collections.nCopies(frames, images.ignored()), placement));
        }
    }

    /** Makes pixels without an object grey, so that the objects that nobody looked for, or that find no room, are not learned as background. */
    private void hide(byte[] mask) {
        IntPredicate hidden = pixel -> mask[pixel] < 0 && labels[pixel] == 0;
        IntStream.range(0, labels.length).filter(hidden).forEach(i -> Arrays.fill(rgb, 3 * i, 3 * i + 3, GREY));
        for (int from = 0; from < descriptors.length; from += PatchDescriptors.CHANNELS) {
            if (hidden.test(middle(from / PatchDescriptors.CHANNELS))) {
                Arrays.fill(descriptors, from, from + PatchDescriptors.CHANNELS, GREY);
            }
        }
    }

    /** Marks the pixels of some masks of each frame, unless they end up with an object. */
    void mark(List<List<Rle>> masks, byte mark, ClipPlacement placement) {
        Rle any = masks.stream().flatMap(List::stream).findFirst().orElse(null);
        if (any == null) {
            return;
        }
        Rle none = Rle.empty(any.width(), any.height());
        byte[] mask = mask(
                masks.stream().map(own -> own.stream().reduce(none, Rle::or)).toList(), placement);
        marks = Arrays.copyOf(marks, labels.length);
        for (int i = 0; i < mask.length; i++) {
            marks[i] = mask[i] < 0 ? mark : marks[i];
        }
    }

    /** Pastes objects of another segment over what is there. */
    void paste(Images images, List<SegmentObject> found, ClipPlacement placement) {
        ClipCanvas other = new ClipCanvas(frames, height, width);
        other.place(images, found, placement);
        int base = objects.size();
        if (base + other.objects.size() > MOST_OBJECTS) {
            return;
        }
        for (int i = 0; i < labels.length; i++) {
            if (other.labels[i] != 0) {
                labels[i] = (byte) (base + (other.labels[i] & 0xff));
                System.arraycopy(other.rgb, 3 * i, rgb, 3 * i, 3);
            }
        }
        for (int from = 0; from < descriptors.length; from += PatchDescriptors.CHANNELS) {
            if (other.labels[middle(from / PatchDescriptors.CHANNELS)] != 0) {
                System.arraycopy(other.descriptors, from, descriptors, from, PatchDescriptors.CHANNELS);
            }
        }
        objects.addAll(other.objects);
    }

    /**
     * Pastes pixels into the first frame.
     *
     * @param place where they go, which may reach beyond the frame
     * @param shape is stretched to that place
     * @param label null for a piece of background
     * @param behind whether the objects that are there stay in front
     */
    void paste(
            byte[] pixels, Box place, BinaryMask shape, boolean mirrored, @Nullable ObjectLabel label, boolean behind) {
        if (objects.size() == MOST_OBJECTS) {
            return;
        }
        if (label != null) {
            objects.add(label);
        }
        float[] covered = PlaneFilter.resize(shape, place.width(), place.height());
        Box seen = place.within(new Box(0, 0, width, height));
        for (int y = seen.top(); y < seen.bottom(); y++) {
            for (int x = seen.left(); x < seen.right(); x++) {
                int to = y * width + x;
                int from = (y - place.top()) * place.width() + (mirrored ? place.right() - 1 - x : x - place.left());
                float opacity = behind && labels[to] != 0 ? 0 : covered[from];
                for (int channel = 0; channel < 3; channel++) {
                    int below = rgb[3 * to + channel] & 0xff;
                    rgb[3 * to + channel] =
                            (byte) Math.round(below + opacity * ((pixels[3 * from + channel] & 0xff) - below));
                }
                if (opacity > 0.5) {
                    labels[to] = (byte) (label == null ? 0 : objects.size());
                }
            }
        }
    }

    /** The pixel in the middle of a cell, both counted through all frames. */
    private int middle(int cell) {
        int side = ClipFrames.CELL;
        int row = cell / (width / side);
        return (row * side + side / 2) * width + cell % (width / side) * side + side / 2;
    }

    /** (T, H, W): at least 128 as an unsigned byte, so negative, where at least half of the pixel is inside. */
    private byte[] mask(List<Rle> masks, ClipPlacement placement) {
        Rle first = masks.get(0);
        Resampler resampler = placement.resampler(first.width(), first.height(), width, height, 1);
        byte[] mask = new byte[labels.length];
        for (int t = 0; t < frames; t++) {
            BinaryMask whole = BinaryMask.empty(first.width(), first.height());
            masks.get(t).paint(whole.pixels(), (byte) 255);
            resampler.process(whole.pixels(), mask, t * height * width, (byte) 0);
        }
        return mask;
    }

    /** Rotates all that was put down, on a canvas of one frame without descriptors. */
    void rotate(double degrees) {
        Rotation rotation = new Rotation(degrees, width, height);
        rotation.applyToImage(rgb, GREY);
        rotation.applyToLabels(labels);
        if (marks.length > 0) {
            rotation.applyToLabels(marks);
        }
    }

    /** Changes the colours of all that was put down. */
    void recolour(SeededRandom random, double strength) {
        recolour(rgb, random, strength);
    }

    /**
     * A random change of brightness, contrast and saturation, in place; takes three numbers.
     *
     * @param strength 0 = none, to 1
     */
    static void recolour(byte[] rgb, SeededRandom random, double strength) {
        double brightness = random.uniform(-strength, strength) * MOST_BRIGHTNESS;
        double contrast = 1 + random.uniform(-strength, strength);
        int saturation = (int) Math.round(ONE * (1 + random.uniform(-strength, strength)));
        long gain = Math.round(ONE * contrast);
        int shift = (int) Math.round(128 + brightness - 128 * contrast);
        for (int i = 0; i < rgb.length; i += 3) {
            int grey = (77 * (rgb[i] & 0xff) + 150 * (rgb[i + 1] & 0xff) + 29 * (rgb[i + 2] & 0xff)) >> 8;
            for (int at = i; at < i + 3; at++) {
                int saturated = grey * ONE + saturation * ((rgb[at] & 0xff) - grey);
                rgb[at] = (byte) Math.max(0, Math.min(255, (int) ((saturated * gain) >> 20) + shift));
            }
        }
    }

    /** The clip, with those objects of which something is left to see. */
    TrainingClip clip(boolean complete) {
        int[] pixels = new int[MOST_OBJECTS + 1];
        for (byte label : labels) {
            pixels[label & 0xff]++;
        }
        int[] instance = new int[MOST_OBJECTS + 1];
        List<ObjectLabel> seen = new ArrayList<>();
        for (int label = 1; label <= objects.size(); label++) {
            if (pixels[label] >= LEAST_PIXELS) {
                seen.add(objects.get(label - 1));
                instance[label] = seen.size();
            }
        }
        byte[] masks = new byte[seen.size() * labels.length];
        for (int i = 0; i < labels.length; i++) {
            int number = instance[labels[i] & 0xff];
            if (number > 0) {
                masks[(number - 1) * labels.length + i] = 1;
            }
        }
        for (int i = 0; i < marks.length; i++) {
            marks[i] = labels[i] == 0 ? marks[i] : 0;
        }
        return new TrainingClip(frames, height, width, new ClipFrames(rgb, descriptors), seen, masks, complete, marks);
    }

    /**
     * Where the images of a clip come to lie in the network's input; the same for all frames of the clip.
     *
     * @param mirrored whether left and right change places
     * @param scale size relative to the input: 1 fills it, more is cropped, less leaves a border
     * @param left where the image's left edge lies, in widths of the input
     * @param top where its upper edge lies, in heights of the input
     */
    record ClipPlacement(boolean mirrored, double scale, double left, double top) {

        /** A random placement; takes four numbers. */
        static ClipPlacement random(SeededRandom random, AugmentationConfig config) {
            boolean mirrored = random.uniform() < config.flip();
            double scale = random.uniform(config.scaleMin(), config.scaleMax());
            double left = random.uniform() * (1 - scale);
            double top = random.uniform() * (1 - scale);
            return new ClipPlacement(mirrored, scale, left, top);
        }

        /** From an image of one size to an input of another. */
        Resampler resampler(int columns, int rows, int width, int height, int channels) {
            double start = mirrored ? 1 - (1 - left) / scale : -left / scale;
            AxisTaps across = AxisTaps.of(columns, width, columns * start, columns * (start + 1 / scale), mirrored);
            AxisTaps down = AxisTaps.of(rows, height, rows * -top / scale, rows * (1 - top) / scale, false);
            return new Resampler(across, down, columns, channels);
        }
    }
}
