package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ImageChangeTest {
    private static final int WIDTH = 96;
    private static final int HEIGHT = 48;

    /** A ramp at the left, moved by some pixels, and a lamp at the right. */
    private static SmallImage scene(int shift, int lamp) {
        byte[] levels = new byte[WIDTH * HEIGHT];
        for (int y = 0; y < HEIGHT; y++) {
            for (int x = 0; x < 32; x++) {
                levels[y * WIDTH + x] = (byte) Math.max(0, 8 * (28 - x + shift));
            }
            Arrays.fill(levels, y * WIDTH + 64, (y + 1) * WIDTH, (byte) lamp);
        }
        return new SmallImage(WIDTH, HEIGHT, levels);
    }

    @Test
    void aMovementIsFoundBesideALargerChangeOfLight() {
        ImageChange movement = ImageChange.between(scene(0, 0), scene(1, 0));
        ImageChange light = ImageChange.between(scene(0, 0), scene(0, 16));
        ImageChange both = ImageChange.between(scene(0, 0), scene(1, 16));

        assertThat(light.mean()).isGreaterThan(movement.mean());
        assertThat(both.moved()).isEqualTo(movement.moved()).isGreaterThan(light.moved());
    }

    @Test
    void theMeanCountsEveryPixelInsideTheBorder() {
        assertThat(ImageChange.meanBetween(scene(0, 0), scene(0, 255)))
                .isEqualTo(255.0 * 31 * (HEIGHT - 2) / (WIDTH * HEIGHT));
    }

    @Test
    void theDifferenceOfAnyTwoLevelsIsExactWhateverLiesBesideThem() {
        for (long one = 0; one < 256; one++) {
            for (long other = 0; other < 256; other++) {
                long first = ((one << 8) | other) * 0x0001000100010001L;
                assertThat(PackedLevels.differences(first, Long.reverseBytes(first)))
                        .isEqualTo(Math.abs(one - other) * 0x0101010101010101L);
            }
        }
    }

    @Test
    void aChangeInTheOutermostPixelsOfAnySideCountsAtAnySize() {
        for (int size = 32; size < 40; size++) {
            int[][] startsAndSteps = {{0, 1}, {0, size}, {size - 1, size}, {size * (size - 1), 1}};
            for (int[] side : startsAndSteps) {
                byte[] levels = new byte[size * size];
                for (int i = 10; i < 18; i++) {
                    levels[side[0] + i * side[1]] = 120;
                }
                SmallImage empty = new SmallImage(size, size, new byte[levels.length]);
                assertThat(ImageChange.between(new SmallImage(size, size, levels), empty)
                                .moved())
                        .isGreaterThan(4);
            }
        }
    }
}
