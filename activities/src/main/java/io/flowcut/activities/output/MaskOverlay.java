package io.flowcut.activities.output;

import io.flowcut.activities.objects.Rle;
import java.awt.image.BufferedImage;

/** Colours the masks of objects in an image, in the colours of {@link PalettePng}. Not thread-safe. */
public final class MaskOverlay {
    private static final double OPACITY = 0.55;
    private static final int COLOURS = 254;
    private static final int WHITE = 0xffffff;
    /** Widths of the line that fit into an image. */
    private static final int LINE_SHARE = 240;

    private final BufferedImage image;
    private final byte[] labels;

    /** @param image is coloured by {@link #paint} */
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
        for (int i = 0; i < labels.length; i++) {
            int x = i % width;
            int y = i / width;
            byte inside = outlined[i];
            boolean border = inside != 0
                    && !(same(outlined, x - line, y, inside)
                            && same(outlined, x + line, y, inside)
                            && same(outlined, x, y - line, inside)
                            && same(outlined, x, y + line, inside));
            if (border) {
                image.setRGB(x, y, WHITE);
            } else if (labels[i] != 0) {
                image.setRGB(x, y, blend(image.getRGB(x, y), palette, 3 * (labels[i] & 0xff)));
            }
        }
        return image;
    }

    /** Whether a pixel belongs to an object; those beyond the image do. */
    private boolean same(byte[] outlined, int x, int y, byte label) {
        int width = image.getWidth();
        boolean outside = x < 0 || y < 0 || x >= width || y >= image.getHeight();
        return outside || outlined[y * width + x] == label;
    }

    private static int blend(int rgb, byte[] palette, int at) {
        int mixed = 0;
        for (int channel = 0; channel < 3; channel++) {
            int under = rgb >> (16 - 8 * channel) & 0xff;
            int over = palette[at + channel] & 0xff;
            mixed = mixed << 8 | (int) Math.round((1 - OPACITY) * under + OPACITY * over);
        }
        return mixed;
    }
}
