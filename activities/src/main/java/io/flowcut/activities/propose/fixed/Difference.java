package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.image.FrameSize;
import org.bytedeco.javacpp.ShortPointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * How far each pixel of a frame is from a background, in the channel where that is most. It is smoothed before its sign is dropped, so that noise
 * cancels, and it keeps fractions of a grey level, by which dim objects differ.
 *
 * @param values in units of {@code 1 / STEPS} of a grey level
 */
record Difference(int width, int height, short[] values) {
    static final int STEPS = 16;

    /** @param smoothing the radius of the square that is averaged */
    static Difference of(PlanarImage frame, PlanarImage background, int smoothing) {
        FrameSize size = frame.size();
        try (Mat most = new Mat();
                Mat signed = new Mat();
                Mat smooth = new Mat();
                Mat none = new Mat();
                Size square = new Size(2 * smoothing + 1, 2 * smoothing + 1)) {
            for (int channel = 0; channel < frame.channels(); channel++) {
                try (Mat seen = frame.plane(channel).mat();
                        Mat expected = background.plane(channel).mat()) {
                    opencv_core.subtract(seen, expected, signed, none, opencv_core.CV_16S);
                }
                signed.convertTo(signed, -1, STEPS, 0);
                opencv_imgproc.blur(signed, smooth, square);
                smooth.convertTo(signed, -1, -1, 0);
                opencv_core.max(smooth, signed, channel == 0 ? most : smooth);
                if (channel > 0) {
                    opencv_core.max(most, smooth, most);
                }
            }
            return of(most, size);
        }
    }

    /** @param steps of 16 bits */
    static Difference of(Mat steps, FrameSize size) {
        short[] values = new short[size.width() * size.height()];
        new ShortPointer(steps.data()).get(values);
        return new Difference(size.width(), size.height(), values);
    }

    /** In grey levels. */
    double at(int pixel) {
        return (double) values[pixel] / STEPS;
    }
}
