package io.flowcut.activities.video.survey;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import java.util.List;
import java.util.stream.Stream;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.MatVector;
import org.bytedeco.opencv.opencv_core.Size;

/**
 * The brightness of a frame.
 *
 * @param levels from 0 to 255 as bytes, rows from the top
 */
public record Grey(int width, int height, byte[] levels) {
    /** As the channels of one image, OpenCV reduces so many frames in little more than half of the time, to the same levels. */
    public static final int BATCH = 4;

    /** The level at a pixel; outside the frame, that of the nearest one. */
    int at(int x, int y) {
        return levels[Math.max(0, Math.min(height - 1, y)) * width + Math.max(0, Math.min(width - 1, x))] & 0xff;
    }

    /** The difference between the neighbours of a pixel, from left to right. */
    int across(int x, int y) {
        return at(x + 1, y) - at(x - 1, y);
    }

    int down(int x, int y) {
        return at(x, y + 1) - at(x, y - 1);
    }

    /** The frame, reduced where its longer side has more pixels than these. */
    Grey within(int longest) {
        FrameSize size = new FrameSize(width, height).within(longest);
        return Math.max(width, height) <= longest ? this : resized(size.width(), size.height());
    }

    /** The same for several frames of one size. */
    static List<Grey> within(List<Grey> frames, int longest) {
        if (frames.size() != BATCH) {
            return frames.stream().map(frame -> frame.within(longest)).toList();
        }
        FrameSize size = new FrameSize(frames.get(0).width, frames.get(0).height).within(longest);
        List<Mat> planes = frames.stream().map(Grey::mat).toList();
        try (MatVector full = new MatVector(planes.toArray(Mat[]::new));
                Mat merged = new Mat();
                MatVector reduced = new MatVector()) {
            opencv_core.merge(full, merged);
            opencv_core.split(
                    PlaneFilter.resize(merged, size.width(), size.height(), opencv_imgproc.INTER_AREA), reduced);
            return Stream.of(reduced.get())
                    .map(plane -> new Grey(size.width(), size.height(), PlaneFilter.bytes(plane)))
                    .toList();
        } finally {
            planes.forEach(Mat::close);
        }
    }

    Grey resized(int newWidth, int newHeight) {
        try (Mat full = mat();
                Mat resized = new Mat();
                Size size = new Size(newWidth, newHeight)) {
            opencv_imgproc.resize(full, resized, size, 0, 0, opencv_imgproc.INTER_AREA);
            return new Grey(newWidth, newHeight, PlaneFilter.bytes(resized));
        }
    }

    /** A copy for OpenCV; the caller closes it. */
    Mat mat() {
        return PlaneFilter.mat(levels, width, height, 1);
    }
}
