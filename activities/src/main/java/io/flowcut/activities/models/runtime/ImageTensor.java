package io.flowcut.activities.models.runtime;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ModelCard;
import java.util.Arrays;
import java.util.List;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Size;

/** Makes the input of a network of images: resized, normalised as its card says, and padded. Thread-safe. */
public final class ImageTensor {
    private static final int CHANNELS = 3;
    private static final int LEVELS = 256;

    private final int multiple;
    /** Per channel the number that each grey level goes in as. */
    private final float[][] levels = new float[CHANNELS][LEVELS];

    public ImageTensor(ModelCard.Input input) {
        multiple = input.multiple();
        // Chunks run beside one another; more threads here would only make them wait.
        opencv_core.setNumThreads(1);
        for (int channel = 0; channel < CHANNELS; channel++) {
            for (int level = 0; level < LEVELS; level++) {
                levels[channel][level] = (float) ((level / 255.0 - input.mean().get(channel))
                        / input.std().get(channel));
            }
        }
    }

    /**
     * A batch of images, resized to this height and width.
     *
     * @param images at least one
     * @return (B, 3, H, W), where H and W are the height and width, rounded up to what the model takes multiples of; the
     *     last row and column are repeated there
     */
    public Tensor of(List<RgbImage> images, int height, int width) {
        int rows = (height + multiple - 1) / multiple * multiple;
        int columns = (width + multiple - 1) / multiple * multiple;
        float[] values = new float[images.size() * CHANNELS * rows * columns];
        int to = 0;
        for (RgbImage image : images) {
            byte[] pixels = resized(image.pixels(), image.height(), image.width(), height, width);
            for (int channel = 0; channel < CHANNELS; channel++) {
                float[] table = levels[channel];
                for (int y = 0; y < rows; y++, to += columns) {
                    int row = CHANNELS * Math.min(y, height - 1) * width + channel;
                    for (int x = 0; x < width; x++) {
                        values[to + x] = table[pixels[row + CHANNELS * x] & 0xff];
                    }
                    Arrays.fill(values, to + width, to + columns, values[to + width - 1]);
                }
            }
        }
        return new Tensor(new long[] {images.size(), CHANNELS, rows, columns}, values);
    }

    /** An image of any number of channels at another size: area means where it shrinks, bicubic where it grows. */
    public static byte[] resized(byte[] source, int rows, int columns, int height, int width) {
        if (rows == height && columns == width) {
            return source;
        }
        opencv_core.setNumThreads(1);
        int channels = source.length / (rows * columns);
        int method =
                (long) height * width < (long) rows * columns ? opencv_imgproc.INTER_AREA : opencv_imgproc.INTER_CUBIC;
        try (Mat full = PlaneFilter.mat(source, columns, rows, channels);
                Mat target = new Mat();
                Size size = new Size(width, height)) {
            opencv_imgproc.resize(full, target, size, 0, 0, method);
            return PlaneFilter.bytes(target);
        }
    }
}
