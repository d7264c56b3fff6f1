package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.video.Box;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;

class ContactSheetTest {
    private static final int MARGIN = 8;

    @Test
    void theNameOfASmallObjectHidesNeitherItNorItsNeighbour() throws IOException {
        Box fish = new Box(600, 360, 48, 32);
        Box above = new Box(600, 320, 48, 32);
        BufferedImage sheet = sheet(Map.of(fish, "zebrafish", above, ""));
        assertThat(letters(sheet, fish)).isZero();
        assertThat(letters(sheet, above)).isZero();
        assertThat(letters(sheet, fish.moved(0, 48))).isPositive();
    }

    @Test
    void theNameOfALargeObjectStandsOnIt() throws IOException {
        Box cow = new Box(200, 100, 800, 500);
        assertThat(letters(sheet(Map.of(cow, "cow")), cow)).isPositive();
    }

    @Test
    void aNameThatAllObjectsHaveIsWrittenOnce() throws IOException {
        Box first = new Box(200, 360, 48, 32);
        Box second = first.moved(600, 0);
        BufferedImage sheet = sheet(Map.of(first, "zebrafish", second, "zebrafish"));
        assertThat(new long[] {letters(sheet, first.grown(2)), letters(sheet, second.grown(2))})
                .containsOnlyOnce(0);
    }

    /** A black frame that is four times as large as its cell. */
    private static BufferedImage sheet(Map<Box, String> objects) throws IOException {
        ContactSheet sheet = new ContactSheet();
        sheet.add(new BufferedImage(1280, 720, BufferedImage.TYPE_INT_RGB), "frame 1", objects);
        return ImageIO.read(new ByteArrayInputStream(sheet.png()));
    }

    private static long letters(BufferedImage sheet, Box inFrame) {
        Box box = inFrame.scaled(0.25, 0.25).moved(MARGIN, MARGIN);
        return Arrays.stream(sheet.getRGB(box.left(), box.top(), box.width(), box.height(), null, 0, box.width()))
                .filter(colour -> (colour & 0xffffff) != 0)
                .count();
    }
}
