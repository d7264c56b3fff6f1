package io.flowcut.activities.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.video.VideoIndex;
import java.awt.image.BufferedImage;
import java.awt.image.WritableRaster;
import java.util.List;
import java.util.Random;
import java.util.function.IntBinaryOperator;
import org.junit.jupiter.api.Test;

class LevelRangeTest {
    private static final int SIDE = 200;

    /** A ground of 500 with a noise of 10, and what a function adds at a column and a row. */
    private static ImageReading reading(IntBinaryOperator objects) {
        WritableRaster page = new BufferedImage(SIDE, SIDE, BufferedImage.TYPE_USHORT_GRAY).getRaster();
        Random noise = new Random(1);
        for (int y = 0; y < SIDE; y++) {
            for (int x = 0; x < SIDE; x++) {
                page.setSample(x, y, 0, 500 + 10 * noise.nextGaussian() + objects.applyAsInt(x, y));
            }
        }
        LevelRange levels = new LevelRange();
        new ImageDecoder().look(page, new int[] {0}, levels);
        return levels.reading(false);
    }

    @Test
    void objectsThatFillSomeOfTheImageSetTheRange() {
        ImageReading reading = reading((x, y) -> x < 20 ? 900 : 0);
        assertThat(reading.white()).isBetween(1400.0, 1450.0);
        assertThat(reading.byPercentiles()).isNull();
    }

    @Test
    void aSpotBelowThePercentileIsNotClippedToTheNoiseButABrokenPixelIs() {
        assertThat(reading((x, y) -> x < 5 && y < 5 ? 1000 : 0).white()).isBetween(1450.0, 1550.0);
        assertThat(reading((x, y) -> x == 5 && y == 5 ? 1000 : 0).white()).isLessThan(550);
    }

    @Test
    void aBrightSpeckLeavesTheCellsTheirLevelsAndTheVideoItsDigest() {
        ImageReading reading = reading((x, y) -> x < 10 && y < 10 ? 40_000 : x > 190 ? 300 : 0);
        assertThat(255 * 300 / (reading.white() - reading.black())).isGreaterThan(25);

        List<VideoIndex.Frame> files = List.of(new VideoIndex.Frame("0.png", "0".repeat(64)));
        assertThat(new VideoIndex.Folder(files, reading).digest())
                .isEqualTo(new VideoIndex.Folder(files, ImageReading.AS_STORED).digest());
    }
}
