package io.flowcut.activities.video.decode;

import io.flowcut.activities.image.Plane;
import java.util.Arrays;
import java.util.Optional;
import org.bytedeco.ffmpeg.avutil.AVFrame;
import org.bytedeco.ffmpeg.avutil.AVPixFmtDescriptor;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.javacpp.BytePointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Reads the frames of monochrome cameras, which most encoders store as YUV with neutral chroma. Their luma alone gives the levels that FFmpeg's scaler
 * would, which takes as long as the decoder.
 */
final class Monochrome {
    private static final int NEUTRAL = 128;

    /** Black in limited range, and the gain to full range: 255 / 219, rounded to 13 bits as in FFmpeg. */
    private static final int BLACK = 16;

    private static final double GAIN = 9539 / 8192.0;

    private Monochrome() {}

    /**
     * The grey levels of a frame; empty if any pixel has a colour.
     *
     * @param frame planar YUV of 8 bits
     */
    static Optional<Plane> levels(AVFrame frame, boolean fullRange) {
        if (!appliesTo(frame)) {
            return Optional.empty();
        }
        try (Mat luma = plane(frame, 0, frame.width(), frame.height());
                Mat levels = new Mat()) {
            luma.convertTo(levels, -1, fullRange ? 1 : GAIN, fullRange ? 0 : -BLACK * GAIN);
            return Optional.of(Plane.of(levels));
        }
    }

    /** The luma of such a frame as it is stored, followed by half as many levels of chroma. */
    static Optional<byte[]> yuv420(AVFrame frame) {
        if (!appliesTo(frame)) {
            return Optional.empty();
        }
        int width = frame.width();
        int height = frame.height();
        long stride = frame.linesize(0);
        byte[] levels = new byte[width * height * 3 / 2];
        BytePointer luma = frame.data(0);
        for (int y = 0; y < height; y++) {
            luma.position(y * stride).get(levels, y * width, width);
        }
        Arrays.fill(levels, width * height, levels.length, (byte) NEUTRAL);
        return Optional.of(levels);
    }

    private static boolean appliesTo(AVFrame frame) {
        // OpenCV cannot address rows that are stored from the bottom up.
        return frame.linesize(0) > 0 && isNeutral(frame, 1) && isNeutral(frame, 2);
    }

    private static boolean isNeutral(AVFrame frame, int index) {
        AVPixFmtDescriptor format = avutil.av_pix_fmt_desc_get(frame.format());
        int width = ((frame.width() - 1) >> format.log2_chroma_w()) + 1;
        int height = ((frame.height() - 1) >> format.log2_chroma_h()) + 1;
        try (Mat chroma = plane(frame, index, width, height)) {
            // If no value is above the mean, all are equal.
            return opencv_core.norm(chroma, opencv_core.NORM_INF, null) == NEUTRAL
                    && opencv_core.norm(chroma, opencv_core.NORM_L1, null) == (double) NEUTRAL * width * height;
        }
    }

    /** A plane of a frame, not copied. */
    private static Mat plane(AVFrame frame, int index, int width, int height) {
        return new Mat(height, width, opencv_core.CV_8UC1, frame.data(index), frame.linesize(index));
    }
}
