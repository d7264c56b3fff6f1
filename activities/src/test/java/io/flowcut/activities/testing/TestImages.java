package io.flowcut.activities.testing;

import io.flowcut.activities.image.RgbImage;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import javax.imageio.ImageIO;

/** Images by the JDK's own reader and writer: independent of the code under test. */
public final class TestImages {
    private TestImages() {}

    /** Reads an image. */
    public static RgbImage read(Path file) {
        try {
            BufferedImage image = ImageIO.read(file.toFile());
            byte[] pixels = new byte[3 * image.getWidth() * image.getHeight()];
            int at = 0;
            for (int y = 0; y < image.getHeight(); y++) {
                for (int x = 0; x < image.getWidth(); x++) {
                    int rgb = image.getRGB(x, y);
                    pixels[at++] = (byte) (rgb >> 16);
                    pixels[at++] = (byte) (rgb >> 8);
                    pixels[at++] = (byte) rgb;
                }
            }
            return new RgbImage(image.getWidth(), image.getHeight(), pixels);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes an image in the format that the file's name ends with; makes the folders above it. */
    public static Path write(RgbImage image, Path file) {
        BufferedImage buffered = new BufferedImage(image.width(), image.height(), BufferedImage.TYPE_INT_RGB);
        byte[] pixels = image.pixels();
        for (int i = 0; i < image.width() * image.height(); i++) {
            int rgb = (pixels[3 * i] & 0xff) << 16 | (pixels[3 * i + 1] & 0xff) << 8 | (pixels[3 * i + 2] & 0xff);
            buffered.setRGB(i % image.width(), i / image.width(), rgb);
        }
        return write(buffered, file);
    }

    /** Writes an image of any type in the format that the file's name ends with; makes the folders above it. */
    public static Path write(BufferedImage image, Path file) {
        String name = file.getFileName().toString();
        try {
            Files.createDirectories(file.getParent());
            if (!ImageIO.write(image, name.substring(name.lastIndexOf('.') + 1), file.toFile())) {
                throw new IllegalArgumentException("no writer for " + file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file;
    }

    /** A smooth, textured image that moves by (dx, dy) pixels a frame. */
    public static RgbImage moving(int width, int height, int frame, double dx, double dy) {
        byte[] pixels = new byte[3 * width * height];
        double[] red = new double[width];
        double[] green = new double[width];
        Arrays.setAll(red, x -> Math.sin((x - frame * dx) / 5));
        Arrays.setAll(green, x -> Math.sin((x - frame * dx) / 9 + 1));
        int at = 0;
        for (int y = 0; y < height; y++) {
            double v = y - frame * dy;
            double redOfRow = Math.cos(v / 7);
            double greenOfRow = Math.sin(v / 4);
            for (int x = 0; x < width; x++) {
                pixels[at++] = level(red[x] * redOfRow);
                pixels[at++] = level(green[x] * greenOfRow);
                pixels[at++] = level(Math.cos((x - frame * dx + v) / 6));
            }
        }
        return new RgbImage(width, height, pixels);
    }

    private static byte level(double value) {
        return (byte) (int) (128 + 110 * value);
    }

    /** A dark scene that is unlike {@link #moving}: a few lit windows in a black wall. */
    public static RgbImage night(int width, int height) {
        byte[] pixels = new byte[3 * width * height];
        for (int i = 0; i < pixels.length; i++) {
            boolean window = i / 3 % width % 24 < 8 && i / 3 / width % 12 < 4;
            pixels[i] = (byte) (window ? 220 - 70 * (i % 3) : 0);
        }
        return new RgbImage(width, height, pixels);
    }
}
