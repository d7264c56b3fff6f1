package io.flowcut.activities.video.survey;

import io.flowcut.activities.image.FrameSize;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * The brightness of a frame.
 *
 * @param levels from 0 to 255 as bytes, rows from the top
 */
public record Grey(int width, int height, byte[] levels) {

    /** The level at a pixel; outside the frame, that of the nearest one. */
    int at(int x, int y) {
        return levels[Math.max(0, Math.min(height - 1, y)) * width + Math.max(0, Math.min(width - 1, x))] & 0xff;
    }

    /** The frame, reduced where its longer side has more pixels than these. */
    Grey within(int longest) {
        FrameSize size = new FrameSize(width, height).within(longest);
        return Math.max(width, height) <= longest ? this : resized(size.width(), size.height());
    }

    Grey resized(int newWidth, int newHeight) {
        try (Mat full = mat();
                Mat resized = new Mat();
                Size size = new Size(newWidth, newHeight)) {
            opencv_imgproc.resize(full, resized, size, 0, 0, opencv_imgproc.INTER_AREA);
            byte[] pixels = new byte[newWidth * newHeight];
            resized.data().get(pixels);
            return new Grey(newWidth, newHeight, pixels);
        }
    }

    /** A copy for OpenCV; the caller closes it. */
    Mat mat() {
        Mat mat = new Mat(height, width, opencv_core.CV_8U);
        mat.data().put(levels, 0, width * height);
        return mat;
    }
}
