package io.flowcut.activities.image;

import io.flowcut.workflows.video.Box;
import java.awt.image.BufferedImage;
import java.awt.image.DataBufferInt;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * An image in memory.
 *
 * @param pixels red, green, blue bytes, rows from the top, no padding: {@code 3 * width * height} bytes
 */
public record RgbImage(int width, int height, byte[] pixels) {
    public RgbImage {
        if (width < 1 || height < 1 || pixels.length != 3 * width * height) {
            throw new IllegalArgumentException(
                    "not an image of " + width + "x" + height + ": " + pixels.length + " bytes");
        }
    }

    public static RgbImage ofGrey(Plane levels) {
        try (Mat grey = levels.mat();
                Mat colours = new Mat()) {
            opencv_imgproc.cvtColor(grey, colours, opencv_imgproc.COLOR_GRAY2RGB);
            return new RgbImage(levels.width(), levels.height(), PlaneFilter.bytes(colours));
        }
    }

    public Plane green() {
        try (Mat colours = PlaneFilter.mat(pixels, width, height, 3);
                Mat green = new Mat()) {
            opencv_core.extractChannel(colours, green, 1);
            return Plane.of(green);
        }
    }

    public FrameSize size() {
        return new FrameSize(width, height);
    }

    public RgbImage cut(Box box) {
        return new RgbImage(box.width(), box.height(), box.cut(pixels, width, 3));
    }

    /** Every so many rows and columns of a box. */
    public RgbImage sample(Box box, int step) {
        int columns = (box.width() + step - 1) / step;
        int rows = (box.height() + step - 1) / step;
        byte[] sampled = new byte[3 * columns * rows];
        for (int y = box.top(), to = 0; y < box.bottom(); y += step) {
            for (int column = 0, from = 3 * (y * width + box.left()); column < columns; column++, from += 3 * step) {
                sampled[to++] = pixels[from];
                sampled[to++] = pixels[from + 1];
                sampled[to++] = pixels[from + 2];
            }
        }
        return new RgbImage(columns, rows, sampled);
    }

    /** The image at another size; itself at its own. */
    public RgbImage resized(int newWidth, int newHeight) {
        return newWidth == width && newHeight == height
                ? this
                : new RgbImage(newWidth, newHeight, PlaneFilter.pixels(this, newWidth, newHeight));
    }

    /** Nearly the same as {@link #resized}, by the faster {@link PlaneFilter#downsample(Mat, FrameSize)}. */
    public RgbImage downsampled(FrameSize size) {
        if (size.equals(size())) {
            return this;
        }
        try (Mat image = PlaneFilter.downsample(this, size)) {
            return new RgbImage(size.width(), size.height(), PlaneFilter.bytes(image));
        }
    }

    /** This image with left and right exchanged. */
    public RgbImage mirrored() {
        byte[] turned = new byte[pixels.length];
        for (int row = 0; row < pixels.length; row += 3 * width) {
            for (int from = row, to = row + 3 * (width - 1); to >= row; from += 3, to -= 3) {
                turned[to] = pixels[from];
                turned[to + 1] = pixels[from + 1];
                turned[to + 2] = pixels[from + 2];
            }
        }
        return new RgbImage(width, height, turned);
    }

    /** A copy to draw in. */
    public BufferedImage buffered() {
        BufferedImage copy = new BufferedImage(width, height, BufferedImage.TYPE_INT_RGB);
        int[] colours = ((DataBufferInt) copy.getRaster().getDataBuffer()).getData();
        for (int i = 0, p = 0; i < colours.length; i++, p += 3) {
            colours[i] = (pixels[p] & 0xff) << 16 | (pixels[p + 1] & 0xff) << 8 | (pixels[p + 2] & 0xff);
        }
        return copy;
    }
}
