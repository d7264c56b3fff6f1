package io.flowcut.activities.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.awt.image.BufferedImage;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MaskOverlayTest {
    /** A line is two pixels wide in an image of this width. */
    private static final int WIDTH = 480;

    private static final int HEIGHT = 12;
    private static final int GREY = 0x646464;
    private static final int WHITE = 0xffffff;
    private static final int RED = 0x732d2d;
    private static final int GREEN = 0x2d732d;

    private static BufferedImage paint(MaskOverlay overlay) {
        overlay.add(1, Rle.ofBox(new Box(0, 0, 4, 6), WIDTH, HEIGHT));
        overlay.add(2, Rle.ofBox(new Box(WIDTH - 4, HEIGHT - 4, 4, 4), WIDTH, HEIGHT));
        return overlay.paint();
    }

    private static List<Integer> colours(BufferedImage image, int x, int y, int width, int height) {
        return IntStream.of(image.getRGB(x, y, width, height, null, 0, width))
                .mapToObj(colour -> colour & WHITE)
                .toList();
    }

    @Test
    void masksAreTintedAndHaveAWhiteLineExceptAtTheEdgeOfTheImage() {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        Arrays.fill(pixels, (byte) GREY);
        RgbImage image = new RgbImage(WIDTH, HEIGHT, pixels);

        BufferedImage copy = paint(new MaskOverlay(image.buffered()));
        paint(MaskOverlay.inPlace(image));

        for (BufferedImage painted : List.of(copy, image.buffered())) {
            assertThat(colours(painted, 0, 0, 5, 1)).containsExactly(RED, RED, WHITE, WHITE, GREY);
            assertThat(colours(painted, 0, 3, 1, 4)).containsExactly(RED, WHITE, WHITE, GREY);
            assertThat(colours(painted, WIDTH - 5, HEIGHT - 1, 5, 1)).containsExactly(GREY, WHITE, WHITE, GREEN, GREEN);
            assertThat(colours(painted, WIDTH - 1, HEIGHT - 5, 1, 5)).containsExactly(GREY, WHITE, WHITE, GREEN, GREEN);
        }
    }
}
