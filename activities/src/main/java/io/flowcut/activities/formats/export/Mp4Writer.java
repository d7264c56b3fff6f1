package io.flowcut.activities.formats.export;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.workflows.error.FlowCutException;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.awt.image.DataBufferByte;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.commons.lang3.function.FailableRunnable;
import org.bytedeco.ffmpeg.global.avcodec;
import org.bytedeco.ffmpeg.global.avutil;
import org.bytedeco.javacv.FFmpegFrameRecorder;
import org.bytedeco.javacv.Frame;
import org.bytedeco.javacv.FrameRecorder;

/** Writes an MP4 file that any browser plays: H.264, whose sides are even; an odd one loses a pixel. */
final class Mp4Writer implements AutoCloseable {
    /** A sharp image of moderate size. */
    private static final double BITS_PER_PIXEL = 0.2;

    private final Path file;
    private final FFmpegFrameRecorder recorder;
    private final BufferedImage image;

    Mp4Writer(Path file, int width, int height, double framesPerSecond, double pixelAspect) {
        NativeLibraries.loadVideo();
        avutil.av_log_set_level(avutil.AV_LOG_QUIET);
        this.file = file;
        image = new BufferedImage(width / 2 * 2, height / 2 * 2, BufferedImage.TYPE_3BYTE_BGR);
        recorder = new FFmpegFrameRecorder(file.toFile(), image.getWidth(), image.getHeight());
        recorder.setFormat("mp4");
        recorder.setVideoCodec(avcodec.AV_CODEC_ID_H264);
        recorder.setPixelFormat(avutil.AV_PIX_FMT_YUV420P);
        recorder.setFrameRate(framesPerSecond);
        recorder.setAspectRatio(pixelAspect);
        recorder.setVideoBitrate((int) Math.min(50e6, BITS_PER_PIXEL * width * height * framesPerSecond));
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

    void add(BufferedImage frame) {
        Graphics2D graphics = image.createGraphics();
        graphics.drawImage(frame, 0, 0, null);
        graphics.dispose();
        ByteBuffer pixels = ByteBuffer.wrap(((DataBufferByte) image.getRaster().getDataBuffer()).getData());
        int width = image.getWidth();
        call(() -> recorder.recordImage(
                width, image.getHeight(), Frame.DEPTH_UBYTE, 3, 3 * width, avutil.AV_PIX_FMT_BGR24, pixels));
    }

    @Override
    public void close() {
        call(recorder::close);
        checkRoom();
    }
}
