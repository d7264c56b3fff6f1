package io.flowcut.activities.video;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.TestImages;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.IntFunction;
import org.bytedeco.ffmpeg.global.avcodec;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.javacv.FFmpegFrameRecorder;
import org.bytedeco.javacv.Frame;

/** Writes small videos whose frame k is {@code Images.moving(width, height, k, 3, 1)}, unless they show something else. */
public final class TestVideo {
    private final String format;
    private final int codec;
    private final int pixelFormat;
    private final int width;
    private final int height;
    private int keyEvery = 8;
    private long[] timestamps = {};
    private IntFunction<RgbImage> images;
    private int bitrate = 2_000_000;
    private double rate = 25;
    private int bFrames = -1;
    private double pixelAspect;

    private TestVideo(String format, int codec, int pixelFormat, int width, int height) {
        this.format = format;
        this.codec = codec;
        this.pixelFormat = pixelFormat;
        this.width = width;
        this.height = height;
        images = frame -> TestImages.moving(width, height, frame, 3, 1);
    }

    public static TestVideo h264(String format, int width, int height) {
        return new TestVideo(format, avcodec.AV_CODEC_ID_H264, avutil.AV_PIX_FMT_YUV420P, width, height);
    }

    public static TestVideo motionJpeg(String format, int width, int height) {
        return new TestVideo(format, avcodec.AV_CODEC_ID_MJPEG, avutil.AV_PIX_FMT_YUVJ444P, width, height);
    }

    public static TestVideo mpeg4(String format, int width, int height) {
        return new TestVideo(format, avcodec.AV_CODEC_ID_MPEG4, avutil.AV_PIX_FMT_YUV420P, width, height);
    }

    public static TestVideo mpeg2(String format, int width, int height) {
        return new TestVideo(format, avcodec.AV_CODEC_ID_MPEG2VIDEO, avutil.AV_PIX_FMT_YUV420P, width, height);
    }

    public static TestVideo vp9(String format, int width, int height) {
        return new TestVideo(format, avcodec.AV_CODEC_ID_VP9, avutil.AV_PIX_FMT_YUV420P, width, height);
    }

    /** ASUS V1, the codec of a capture card that is not among the usual ones. */
    public static TestVideo rare(int width, int height) {
        return new TestVideo("avi", avcodec.AV_CODEC_ID_ASV1, avutil.AV_PIX_FMT_YUV420P, width, height);
    }

    /** An animated image of 256 colours. */
    public static TestVideo gif(int width, int height) {
        return new TestVideo("gif", avcodec.AV_CODEC_ID_GIF, avutil.AV_PIX_FMT_RGB8, width, height);
    }

    /** FFV1: keeps every pixel. */
    public static TestVideo lossless(String format, int pixelFormat, int width, int height) {
        return new TestVideo(format, avcodec.AV_CODEC_ID_FFV1, pixelFormat, width, height);
    }

    public TestVideo keyEvery(int frames) {
        keyEvery = frames;
        return this;
    }

    /** Other images, by the index of the frame. */
    public TestVideo showing(IntFunction<RgbImage> shown) {
        images = shown;
        return this;
    }

    public TestVideo bitrate(int bitsPerSecond) {
        bitrate = bitsPerSecond;
        return this;
    }

    public TestVideo perSecond(double frames) {
        rate = frames;
        return this;
    }

    /** Frames are then stored in another order than they are shown. */
    public TestVideo withBFrames() {
        bFrames = 2;
        return this;
    }

    /** Width over height of a pixel. */
    public TestVideo pixelAspect(double ratio) {
        pixelAspect = ratio;
        return this;
    }

    /** Time stamps of the frames in microseconds, instead of 25 frames a second. */
    public TestVideo at(long... microseconds) {
        timestamps = microseconds;
        return this;
    }

    public Path write(Path file, int frames) throws Exception {
        avutil.av_log_set_level(avutil.AV_LOG_QUIET);
        try (FFmpegFrameRecorder recorder = new FFmpegFrameRecorder(file.toFile(), width, height)) {
            recorder.setFormat(format);
            recorder.setVideoCodec(codec);
            recorder.setPixelFormat(pixelFormat);
            recorder.setFrameRate(timestamps.length == 0 ? rate : 1000);
            recorder.setMaxBFrames(bFrames);
            recorder.setAspectRatio(pixelAspect);
            recorder.setGopSize(keyEvery);
            recorder.setVideoBitrate(bitrate);
            recorder.start();
            for (int k = 0; k < frames; k++) {
                if (timestamps.length > 0) {
                    recorder.setTimestamp(timestamps[k]);
                }
                recorder.record(frame(images.apply(k)), avutil.AV_PIX_FMT_RGB24);
            }
            recorder.stop();
        }
        return file;
    }

    private static Frame frame(RgbImage image) {
        Frame frame = new Frame(image.width(), image.height(), Frame.DEPTH_UBYTE, 3);
        ByteBuffer buffer = (ByteBuffer) frame.image[0];
        for (int row = 0; row < image.height(); row++) {
            buffer.position(row * frame.imageStride);
            buffer.put(image.pixels(), row * 3 * image.width(), 3 * image.width());
        }
        buffer.position(0);
        return frame;
    }

    /** Mean absolute difference of two images, in levels. */
    public static double difference(RgbImage a, RgbImage b) {
        double sum = 0;
        for (int i = 0; i < a.pixels().length; i++) {
            sum += Math.abs((a.pixels()[i] & 0xff) - (b.pixels()[i] & 0xff));
        }
        return sum / a.pixels().length;
    }
}
