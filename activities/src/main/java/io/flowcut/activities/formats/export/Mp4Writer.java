package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.commons.lang3.function.FailableRunnable;
import org.bytedeco.ffmpeg.global.avcodec;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.javacv.FFmpegFrameRecorder;
import org.bytedeco.javacv.Frame;
import org.bytedeco.javacv.FrameRecorder;
import org.bytedeco.opencv.global.opencv_imgproc;
import org.bytedeco.opencv.opencv_core.Mat;
import org.bytedeco.opencv.opencv_core.Rect;

/** Writes an MP4 file that any browser plays: H.264, whose sides are even; an odd one loses a pixel. */
final class Mp4Writer implements AutoCloseable {
    /**
     * The quantiser of every frame, which gives about the PSNR of x264's default quality. OpenH264's rate control needs twice the bytes for that, and
     * more time.
     */
    private static final String QUANTISER = "22";

    /** A player that seeks decodes from the last key frame. */
    private static final int KEY_FRAME_INTERVAL = 250;

    /** OpenH264 encodes the slices of a frame side by side, on at most four threads. */
    private static final int MOST_SLICES = 4;

    private static final int ROWS_OF_A_SLICE = 180;

    private final Path file;
    private final FFmpegFrameRecorder recorder;
    private final int width;
    private final int height;

    Mp4Writer(Path file, int width, int height, double framesPerSecond, double pixelAspect) {
        NativeLibraries.loadVideo();
        avutil.av_log_set_level(avutil.AV_LOG_QUIET);
        this.file = file;
        this.width = width / 2 * 2;
        this.height = height / 2 * 2;
        recorder = new FFmpegFrameRecorder(file.toFile(), this.width, this.height);
        recorder.setFormat("mp4");
        recorder.setVideoCodec(avcodec.AV_CODEC_ID_H264);
        recorder.setPixelFormat(avutil.AV_PIX_FMT_YUV420P);
        // OpenCV converts by BT.601. Without this tag, players take a large video for BT.709.
        recorder.setVideoOption("colorspace", "smpte170m");
        recorder.setVideoOption("color_range", "tv");
        String slices = String.valueOf(Math.max(1, Math.min(MOST_SLICES, height / ROWS_OF_A_SLICE)));
        recorder.setVideoOption("slices", slices);
        recorder.setVideoOption("threads", slices);
        recorder.setFrameRate(framesPerSecond);
        recorder.setAspectRatio(pixelAspect);
        recorder.setVideoOption("qmin", QUANTISER);
        recorder.setVideoOption("qmax", QUANTISER);
        // Deblocking takes an eighth of the encoder's time, and gains only 0.3 dB at this quantiser.
        recorder.setVideoOption("loopfilter", "0");
        recorder.setGopSize(KEY_FRAME_INTERVAL);
        recorder.setOption("movflags", "+faststart");
        call(recorder::start);
    }

    private void call(FailableRunnable<FrameRecorder.Exception> step) {
        try {
            step.run();
        } catch (FrameRecorder.Exception e) {
            checkRoom();
            throw FlowCutException.storage(file, "the video cannot be written: " + e.getMessage(), e);
        }
    }

    /** The recorder gives a full disk as a number, and does not tell of it at all while it ends the file. */
    private void checkRoom() {
        if (file.toFile().getTotalSpace() > 0 && file.toFile().getUsableSpace() == 0) {
            throw FlowCutException.storage(file, "no space left on the disk", null);
        }
    }

    /** Converts a frame of the video's size for {@link #add}. Any thread may call it. The result stays in native memory, which saves two copies. */
    Mat planes(RgbImage frame) {
        try (Mat pixels = PlaneFilter.mat(frame.pixels(), frame.width(), frame.height(), 3);
                Rect even = new Rect(0, 0, width, height);
                Mat cut = new Mat(pixels, even)) {
            Mat planes = new Mat();
            opencv_imgproc.cvtColor(cut, planes, opencv_imgproc.COLOR_RGB2YUV_I420);
            return planes;
        }
    }

    /** @param planes are closed here */
    void add(Mat planes) {
        try (planes) {
            ByteBuffer bytes = planes.data().capacity(planes.total()).asByteBuffer();
            call(() ->
                    recorder.recordImage(width, height, Frame.DEPTH_UBYTE, 1, width, avutil.AV_PIX_FMT_YUV420P, bytes));
        }
    }

    @Override
    public void close() {
        call(recorder::close);
        checkRoom();
    }
}
