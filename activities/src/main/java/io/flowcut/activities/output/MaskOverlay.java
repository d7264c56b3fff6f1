package io.flowcut.activities.output;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import java.awt.image.BufferedImage;
import java.awt.image.DataBufferByte;
import java.awt.image.DataBufferInt;
import java.awt.image.Raster;
import java.awt.image.WritableRaster;
import java.util.Arrays;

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
        int get(int index);

        void set(int index, int rgb);
    }

    private record PackedPixels(int[] colours) implements Pixels {
        @Override
        public int get(int index) {
            return colours[index];
        }

        @Override
        public void set(int index, int rgb) {
            colours[index] = rgb;
        }
    }

    private record BytePixels(byte[] bytes) implements Pixels {
        @Override
        public int get(int index) {
            return (bytes[3 * index] & 0xff) << 16 | (bytes[3 * index + 1] & 0xff) << 8 | (bytes[3 * index + 2] & 0xff);
        }

        @Override
        public void set(int index, int rgb) {
            bytes[3 * index] = (byte) (rgb >> 16);
            bytes[3 * index + 1] = (byte) (rgb >> 8);
            bytes[3 * index + 2] = (byte) rgb;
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

    /** The same, with the line along other objects than those in colour: these have a label for each pixel. */
    public BufferedImage paint(byte[] outlined) {
        byte[] palette = PalettePng.palette();
        int width = image.getWidth();
        // A line that is still seen when the image is reduced.
        int line = Math.max(1, width / LINE_SHARE);
        byte[] background = new byte[width];
        for (int y = 0, row = 0; y < image.getHeight(); y++, row += width) {
            if (!Arrays.equals(labels, row, row + width, background, 0, width)
                    || !Arrays.equals(outlined, row, row + width, background, 0, width)) {
                paintRow(y, outlined, line, palette);
            }
        }
        return image;
    }

    private void paintRow(int y, byte[] outlined, int line, byte[] palette) {
        int width = image.getWidth();
        // Pixels beyond the image belong to the object, so a pixel at the edge is compared with itself.
        int up = y < line ? 0 : line * width;
        int down = y + line < image.getHeight() ? line * width : 0;
        for (int x = 0, i = y * width; x < width; x++, i++) {
            byte inside = outlined[i];
            boolean border = inside != 0
                    && ((x >= line && outlined[i - line] != inside)
                            || (x + line < width && outlined[i + line] != inside)
                            || outlined[i - up] != inside
                            || outlined[i + down] != inside);
            if (border) {
                pixels.set(i, WHITE);
            } else if (labels[i] != 0) {
                pixels.set(i, blend(pixels.get(i), palette, 3 * (labels[i] & 0xff)));
            }
        }
    }

    private static int blend(int rgb, byte[] palette, int at) {
        int mixed = 0;
        for (int channel = 0; channel < 3; channel++) {
            int under = rgb >> (16 - 8 * channel) & 0xff;
            int over = palette[at + channel] & 0xff;
            mixed = mixed << 8 | ((100 - OPACITY_PERCENT) * under + OPACITY_PERCENT * over + 50) / 100;
        }
        return mixed;
    }
}
