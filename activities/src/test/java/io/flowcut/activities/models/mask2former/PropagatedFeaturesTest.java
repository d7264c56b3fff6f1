package io.flowcut.activities.models.mask2former;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import org.junit.jupiter.api.Test;

class PropagatedFeaturesTest {
    private static final int WIDTH = 160;
    private static final int HEIGHT = 96;
    private static final int ROWS = 12;
    private static final int COLUMNS = 20;

    /** A mottled image that lies some pixels further to the right. */
    private static RgbImage image(int shift) {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        for (int i = 0; i < pixels.length; i++) {
            int x = i / 3 % WIDTH - shift;
            int y = i / 3 / WIDTH;
            pixels[i] = (byte) (128 + 60 * Math.sin(x / 5.0 + y / 9.0) + 60 * Math.cos(y / 4.0 - x / 11.0));
        }
        return new RgbImage(WIDTH, HEIGHT, pixels);
    }

    @Test
    void descriptorsMoveWithTheImage() {
        byte[] values = new byte[ROWS * COLUMNS * PatchDescriptors.CHANNELS];
        for (int i = 0; i < values.length; i++) {
            values[i] = (byte) (10 * (i / PatchDescriptors.CHANNELS % COLUMNS));
        }
        PatchDescriptors moved;
        try (PropagatedFeatures looks = new PropagatedFeatures()) {
            moved = looks.moved(new PatchDescriptors(ROWS, COLUMNS, values), image(0), image(8));
        }
        // Eight pixels are one column.
        for (int column = 4; column < COLUMNS - 4; column++) {
            int at = (ROWS / 2 * COLUMNS + column) * PatchDescriptors.CHANNELS;
            assertThat(moved.values()[at] & 0xff).isBetween(10 * (column - 1) - 2, 10 * (column - 1) + 2);
        }
    }
}
