package io.flowcut.activities.image;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import javax.imageio.ImageIO;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.javacpp.IntPointer;
import org.bytedeco.opencv.global.opencv_imgcodecs;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/** Writes images as files. */
public final class ImageEncoder {
    private static final int QUALITY = 75;

    private static final int FINE_QUALITY = 95;

    private ImageEncoder() {}

    /** An image with so little loss that a network may work on it. */
    public static byte[] fineJpeg(RgbImage image) {
        return jpeg(image, FINE_QUALITY);
    }

    /** @param quality from 1 to 100 */
    public static byte[] jpeg(RgbImage image, int quality) {
        Mat same = PlaneFilter.mat(image.pixels(), image.width(), image.height(), 3);
        return encode(".jpg", same, opencv_imgcodecs.IMWRITE_JPEG_QUALITY, quality);
    }

    /** An image at a smaller size, for people to look at. */
    public static byte[] jpeg(RgbImage image, int width, int height) {
        return encode(
                ".jpg",
                PlaneFilter.downsample(image, new FrameSize(width, height)),
                opencv_imgcodecs.IMWRITE_JPEG_QUALITY,
                QUALITY);
    }

    /** An image without loss, packed in little time. */
    public static byte[] png(RgbImage image) {
        Mat same = PlaneFilter.image(image, image.width(), image.height());
        return encode(".png", same, opencv_imgcodecs.IMWRITE_PNG_COMPRESSION, 1);
    }

    /** An image that was drawn in Java, with its transparency. */
    public static byte[] png(BufferedImage image) {
        try (ByteArrayOutputStream png = new ByteArrayOutputStream()) {
            ImageIO.write(image, "png", png);
            return png.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param image red, green and blue; closed here */
    private static byte[] encode(String ending, Mat image, int setting, int value) {
        try (image;
                BytePointer encoded = new BytePointer();
                IntPointer settings = new IntPointer(setting, value)) {
            opencv_imgproc.cvtColor(image, image, opencv_imgproc.COLOR_RGB2BGR);
            if (!opencv_imgcodecs.imencode(ending, image, encoded, settings)) {
                throw new IllegalStateException("an image cannot be written as " + ending);
            }
            byte[] file = new byte[(int) encoded.limit()];
            encoded.get(file);
            return file;
        }
    }
}
