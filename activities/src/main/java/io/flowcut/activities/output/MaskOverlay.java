package io.flowcut.activities.output;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import java.awt.image.BufferedImage;
import java.awt.image.DataBufferByte;
import java.awt.image.DataBufferInt;
import java.awt.image.Raster;
import java.awt.image.WritableRaster;
import java.util.Arrays;
import java.util.function.IntConsumer;

/** Colours the masks of objects in an image, in the colours of {@link PalettePng}. Not thread-safe. */
public final class MaskOverlay {
    private static final int OPACITY_PERCENT = 55;
    private static final int COLOURS = 254;
    private static final int WHITE = 0xffffff;
    /** Widths of the line that fit into an image. */
    private static final int LINE_SHARE = 240;

    private final BufferedImage image;
    private final Pixels pixels;
    private final byte[] labels;

    /** The colours of an image, by the number of a pixel. {@link BufferedImage#setRGB} takes many times as long. */
    private interface Pixels {
        void whiten(int index);

        /** Mixes a colour into a range of pixels. */
        void tint(int from, int to, int red, int green, int blue);
    }

    private record PackedPixels(int[] colours) implements Pixels {
        @Override
        public void whiten(int index) {
            colours[index] = WHITE;
        }

        @Override
        public void tint(int from, int to, int red, int green, int blue) {
            for (int i = from; i < to; i++) {
                colours[i] =
                        mix(colours[i] >> 16, red) << 16 | mix(colours[i] >> 8, green) << 8 | mix(colours[i], blue);
            }
        }
    }

    private record BytePixels(byte[] bytes) implements Pixels {
        @Override
        public void whiten(int index) {
            bytes[3 * index] = (byte) WHITE;
            bytes[3 * index + 1] = (byte) WHITE;
            bytes[3 * index + 2] = (byte) WHITE;
        }

        @Override
        public void tint(int from, int to, int red, int green, int blue) {
            for (int i = 3 * from; i < 3 * to; i += 3) {
                bytes[i] = (byte) mix(bytes[i], red);
                bytes[i + 1] = (byte) mix(bytes[i + 1], green);
                bytes[i + 2] = (byte) mix(bytes[i + 2], blue);
            }
        }
    }

    /**
     * Colours an image in its place, which saves a video two copies of each frame. {@link #paint} then returns a view of the same pixels with red and blue
     * exchanged, since Java draws quickly only in that order. It suits black and white letters.
     */
    public static MaskOverlay inPlace(RgbImage image) {
        BufferedImage model = new BufferedImage(1, 1, BufferedImage.TYPE_3BYTE_BGR);
        WritableRaster raster = Raster.createWritableRaster(
                model.getSampleModel().createCompatibleSampleModel(image.width(), image.height()),
                new DataBufferByte(image.pixels(), image.pixels().length),
                null);
        return new MaskOverlay(
                new BufferedImage(model.getColorModel(), raster, false, null), new BytePixels(image.pixels()));
    }

    /** @param image of {@link BufferedImage#TYPE_INT_RGB}; it is coloured by {@link #paint} */
    public MaskOverlay(BufferedImage image) {
        this(image, new PackedPixels(((DataBufferInt) image.getRaster().getDataBuffer()).getData()));
    }

    private MaskOverlay(BufferedImage image, Pixels pixels) {
        this.image = image;
        this.pixels = pixels;
        labels = new byte[image.getWidth() * image.getHeight()];
    }

    /**
     * Adds a mask; it covers those before it.
     *
     * @param object number of the object, from 1, which the colour depends on
     * @param mask of the size of the image
     */
    public void add(int object, Rle mask) {
        mask.paint(labels, (byte) (1 + (object - 1) % COLOURS));
    }

    /** Colours the image, with a white line along the masks; returns it. */
    public BufferedImage paint() {
        return paint(labels);
    }

    /** Colours the image, and draws the line along other objects than those in colour. These objects have a label for each pixel. */
    public BufferedImage paint(byte[] outlined) {
        byte[] palette = PalettePng.palette();
        int width = image.getWidth();
        // A line that is still seen when the image is reduced.
        int line = Math.max(1, width / LINE_SHARE);
        for (int y = 0; y < image.getHeight(); y++) {
            int row = y * width;
            forEachRun(labels, row, (from, to) -> {
                int colour = 3 * (labels[from] & 0xff);
                pixels.tint(from, to, palette[colour], palette[colour + 1], palette[colour + 2]);
            });
            forEachRun(outlined, row, (from, to) -> drawLine(outlined, row, from, to, line));
        }
        return image;
    }

    private interface Runs {
        void visit(int from, int to);
    }

    /** Visits the runs of equal labels in the row that begins at an index, without those of the background. */
    private void forEachRun(byte[] objects, int row, Runs visitor) {
        int end = row + image.getWidth();
        for (int from = row, to; from < end; from = to) {
            int equal = Arrays.mismatch(objects, from, end - 1, objects, from + 1, end);
            to = equal < 0 ? end : from + equal + 1;
            if (objects[from] != 0) {
                visitor.visit(from, to);
            }
        }
    }

    /** Whitens the pixels of a run that have another label at the distance of a line's width. Pixels beyond the image belong to the object. */
    private void drawLine(byte[] objects, int row, int from, int to, int line) {
        int width = image.getWidth();
        IntConsumer whiten = pixels::whiten;
        LabelMap.forEachDifference(objects, Math.max(from, row + line), to, -line, whiten);
        LabelMap.forEachDifference(objects, from, Math.min(to, row + width - line), line, whiten);
        if (row >= line * width) {
            LabelMap.forEachDifference(objects, from, to, -line * width, whiten);
        }
        if (row + line * width < objects.length) {
            LabelMap.forEachDifference(objects, from, to, line * width, whiten);
        }
    }

    /** Mixes the lowest bytes of two numbers. */
    private static int mix(int under, int over) {
        return ((100 - OPACITY_PERCENT) * (under & 0xff) + OPACITY_PERCENT * (over & 0xff) + 50) / 100;
    }
}
