package io.flowcut.worker.review;

import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.imageio.ImageIO;

/** A tiny clip: a red box moves through the upper half, and a blue one through the lower half. */
final class TwoBoxes {
    static final int WIDTH = 128;
    static final int HEIGHT = 96;
    static final int FRAMES = 12;
    private static final int SIDE = 28;

    private TwoBoxes() {}

    static Rle box(int left, int top, int width, int height) {
        return Rle.full(width, height).placed(left, top, WIDTH, HEIGHT);
    }

    static Rle red(int frame) {
        return box(14 + 2 * frame, 10, SIDE, SIDE);
    }

    static Rle blue(int frame) {
        return box(86 - 2 * frame, 58, SIDE, SIDE);
    }

    /** Writes the frames to {@code clip} and {@code copy}, and an example of each box below {@code examples}. */
    static void write(Path folder) throws IOException {
        for (int frame = 0; frame < FRAMES; frame++) {
            BufferedImage image = new BufferedImage(WIDTH, HEIGHT, BufferedImage.TYPE_INT_RGB);
            paint(image, Rle.full(WIDTH, HEIGHT), 0x108010);
            Map<String, BufferedImage> examples =
                    Map.of("red", paint(image, red(frame), 0xa00000), "blue", paint(image, blue(frame), 0x0000a0));
            for (String name : List.of("clip", "copy")) {
                write(image, folder.resolve("%s/%05d.png".formatted(name, frame)));
            }
            if (frame == 0) {
                for (String name : examples.keySet()) {
                    write(examples.get(name), folder.resolve("examples/" + name + "/1.png"));
                }
            }
        }
    }

    /** The texture moves with the box, for optical flow to follow. */
    static BufferedImage paint(BufferedImage image, Rle mask, int colour) {
        Box box = mask.box();
        int[] texture = new Random(colour).ints(WIDTH * HEIGHT, 0, 90).toArray();
        mask.forEachPixel(pixel -> {
            int x = pixel % WIDTH;
            int y = pixel / WIDTH;
            image.setRGB(x, y, colour + 0x010101 * texture[(y - box.top()) / 4 * WIDTH + (x - box.left()) / 4]);
        });
        return image.getSubimage(box.left(), box.top(), box.width(), box.height());
    }

    static void write(BufferedImage image, Path file) throws IOException {
        Files.createDirectories(file.getParent());
        ImageIO.write(image, "png", file.toFile());
    }
}
