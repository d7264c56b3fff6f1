package io.flowcut.activities.models.architecture;

import io.flowcut.activities.image.RgbImage;
import java.util.Random;

/** An image of coloured noise on several scales: smooth, different everywhere, and warm, as most photographs are. */
public final class Texture {
    /** Distances in pixels between the points that colours are drawn for. */
    private static final int[] CELLS = {97, 37, 13};
    /** Brightness of red, green and blue. */
    private static final float[] WARM = {1, 0.85f, 0.7f};

    private final int width;
    private final int height;
    private final float[] levels;

    public Texture(int width, int height) {
        this.width = width;
        this.height = height;
        levels = new float[3 * width * height];
        Random random = new Random(1);
        for (int cell : CELLS) {
            add(cell, random);
        }
    }

    /** Adds colours that are drawn for every corner of a grid and interpolated between them. */
    private void add(int cell, Random random) {
        int columns = width / cell + 2;
        float[] corners = new float[3 * columns * (height / cell + 2)];
        for (int i = 0; i < corners.length; i++) {
            corners[i] = random.nextFloat() * 255 / CELLS.length * WARM[i % WARM.length];
        }
        for (int y = 0, i = 0; y < height; y++) {
            float down = (float) (y % cell) / cell;
            for (int x = 0; x < width; x++) {
                float right = (float) (x % cell) / cell;
                int corner = 3 * (y / cell * columns + x / cell);
                for (int channel = 0; channel < 3; channel++, corner++) {
                    float above = corners[corner] * (1 - right) + corners[corner + 3] * right;
                    int below = corner + 3 * columns;
                    levels[i++] +=
                            above * (1 - down) + (corners[below] * (1 - right) + corners[below + 3] * right) * down;
                }
            }
        }
    }

    /** @param blueFirst whether red and blue are exchanged */
    public RgbImage part(int left, int top, int partWidth, int partHeight, boolean blueFirst) {
        byte[] pixels = new byte[3 * partWidth * partHeight];
        for (int y = 0, i = 0; y < partHeight; y++) {
            for (int x = 0; x < partWidth; x++) {
                int from = 3 * ((top + y) * width + left + x);
                for (int channel = 0; channel < 3; channel++) {
                    pixels[i++] = (byte) Math.round(levels[from + (blueFirst ? 2 - channel : channel)]);
                }
            }
        }
        return new RgbImage(partWidth, partHeight, pixels);
    }
}
