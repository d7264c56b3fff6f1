package io.flowcut.activities.output;

import io.flowcut.activities.objects.Rle;
import java.awt.image.BufferedImage;
import java.awt.image.DataBufferInt;
import java.util.Arrays;

/** Colours the masks of objects in an image, in the colours of {@link PalettePng}. Not thread-safe. */
public final class MaskOverlay {
    private static final int OPACITY_PERCENT = 55;
    private static final int COLOURS = 254;
    private static final int WHITE = 0xffffff;
    /** Widths of the line that fit into an image. */
    private static final int LINE_SHARE = 240;

    private final BufferedImage image;
    private final byte[] labels;

    /** @param image of {@link BufferedImage#TYPE_INT_RGB}; it is coloured by {@link #paint} */
    public MaskOverlay(BufferedImage image) {
        this.image = image;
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
        int[] colours = ((DataBufferInt) image.getRaster().getDataBuffer()).getData();
        byte[] background = new byte[width];
        for (int y = 0, row = 0; y < image.getHeight(); y++, row += width) {
            if (!Arrays.equals(labels, row, row + width, background, 0, width)
                    || !Arrays.equals(outlined, row, row + width, background, 0, width)) {
                paintRow(y, outlined, line, palette, colours);
            }
        }
        return image;
    }

    private void paintRow(int y, byte[] outlined, int line, byte[] palette, int[] colours) {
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
                colours[i] = WHITE;
            } else if (labels[i] != 0) {
                colours[i] = blend(colours[i], palette, 3 * (labels[i] & 0xff));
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
