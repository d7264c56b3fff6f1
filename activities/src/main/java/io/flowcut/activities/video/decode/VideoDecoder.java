package io.flowcut.activities.video.decode;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Orientation;
import io.flowcut.workflows.error.FlowCutException;
import org.bytedeco.ffmpeg.avcodec.AVCodec;
import org.bytedeco.ffmpeg.avcodec.AVCodecContext;
import org.bytedeco.ffmpeg.avcodec.AVCodecParameters;
import org.bytedeco.ffmpeg.avcodec.AVPacket;
import org.bytedeco.ffmpeg.avutil.AVDictionary;
import org.bytedeco.ffmpeg.avutil.AVFrame;
import org.bytedeco.ffmpeg.global.avcodec;
import org.bytedeco.ffmpeg.global.avutil;

/**
 * Decodes the video of a file frame by frame by FFmpeg. FFmpeg is used directly, not by JavaCV's grabber,
 * which hides decoding errors and trusts that images keep their size. Damaged packets are counted and passed over. Not
 * thread-safe; native memory is held until {@link #close()}.
 */
public final class VideoDecoder implements AutoCloseable {
    /** More errors than this after the last packet mean that the decoder will never finish. */
    private static final int MAX_ERRORS_AT_END = 1000;

    private final VideoContainer container;
    private final AVPacket packet;
    private final AVFrame frame;
    private AVCodecContext codec;
    private Orientation orientation;
    private boolean begun;
    private boolean flushing;
    private int errorsAtEnd;
    private long damaged;

    /** The highest time stamp of a packet since the last seek. */
    private long latest = Long.MIN_VALUE;

    /**
     * @param file what messages call it
     * @throws FlowCutException of type BadInput when the file is missing, no video, or of a kind that is not known or not allowed;
     *     of type NativeLibrary when FFmpeg does not load on this machine
     */
    public VideoDecoder(VideoBytes bytes, String file, Codecs codecs, int threads) {
        container = new VideoContainer(bytes, file, codecs);
        packet = avcodec.av_packet_alloc();
        frame = avutil.av_frame_alloc();
        codec = new AVCodecContext(null);
        try {
            orientation = container.orientation();
            openCodec(file, codecs, threads);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private void openCodec(String file, Codecs codecs, int threads) {
        AVCodecParameters parameters = container.parameters();
        codecs.check(file, parameters.codec_id());
        new FrameSize(parameters.width(), parameters.height()).check(file);
        AVCodec decoder = avcodec.avcodec_find_decoder(parameters.codec_id());
        codec = avcodec.avcodec_alloc_context3(decoder);
        boolean ready = avcodec.avcodec_parameters_to_context(codec, parameters) >= 0;
        codec.thread_count(Codecs.threads(parameters.codec_id(), threads));
        // Some slack over the largest frame, for codecs that pad it to whole blocks.
        codec.max_pixels(FrameSize.MOST_PIXELS + FrameSize.MOST_PIXELS / 8);
        int[] timeBase = container.timeBase();
        codec.pkt_timebase().num(timeBase[0]).den(timeBase[1]);
        if (!ready || avcodec.avcodec_open2(codec, decoder, (AVDictionary) null) < 0) {
            throw FlowCutException.badInput(file, "the video cannot be decoded");
        }
    }

    /** Frames of a mirrored video were only turned when labels of this reading were made. */
    public VideoDecoder unmirrored() {
        orientation = container.orientation().unmirrored();
        return this;
    }

    /** The number of threads that FFmpeg decodes with. */
    int threads() {
        return codec.thread_count();
    }

    public VideoContainer container() {
        return container;
    }

    /** Decodes the next frame; false at the end. */
    public boolean next() {
        return nextTowards(Long.MIN_VALUE);
    }

    /** Like {@link #next}, but may leave out frames before a time stamp that no other frame depends on. */
    public boolean nextTowards(long wanted) {
        while (true) {
            int result = avcodec.avcodec_receive_frame(codec, frame);
            if (result == 0 || result == avutil.AVERROR_EOF()) {
                return result == 0;
            }
            if (result != avutil.AVERROR_EAGAIN()) {
                damaged++;
            }
            if (!flushing) {
                feed(wanted);
            } else if (++errorsAtEnd > MAX_ERRORS_AT_END) {
                return false;
            }
        }
    }

    /** Gives the decoder the next packet of the stream, or tells it that there is none. */
    private void feed(long wanted) {
        begun = true;
        flushing = !container.read(packet);
        if (flushing) {
            avcodec.avcodec_send_packet(codec, null);
        } else {
            codec.skip_frame(maySkip(packet.pts(), wanted) ? avcodec.AVDISCARD_NONREF : avcodec.AVDISCARD_DEFAULT);
            latest = Math.max(latest, packet.pts());
            if (avcodec.avcodec_send_packet(codec, packet) < 0) {
                damaged++;
            }
        }
        avcodec.av_packet_unref(packet);
    }

    /**
     * Some files stamp their packets in the order of decoding, so only a stamp below an earlier one surely tells when its frame is shown. And only
     * H.264 is known to mark all frames that others depend on: in HEVC, a higher temporal layer may use an unmarked one.
     */
    private boolean maySkip(long timestamp, long wanted) {
        return timestamp != avutil.AV_NOPTS_VALUE
                && timestamp < Math.min(wanted, latest)
                && codec.codec_id() == avcodec.AV_CODEC_ID_H264;
    }

    /** Goes to a key frame at or before a time stamp, in units of the time base; false when that fails. */
    public boolean seek(long timestamp) {
        if (!begun) {
            // Only the first packet names the encoder, by which FFmpeg works around its faults. Without that, 4:4:4
            // video of x264 before build 151 is garbled.
            feed(Long.MIN_VALUE);
        }
        boolean found = container.seek(timestamp);
        avcodec.avcodec_flush_buffers(codec);
        flushing = false;
        errorsAtEnd = 0;
        latest = Long.MIN_VALUE;
        return found;
    }

    /**
     * Time stamp of the decoded frame in units of the time base; {@code Long.MIN_VALUE} when it has none. That of a raw
     * stream is the number of its packet, which tells the frame, but does not rise.
     */
    public long timestamp() {
        long timestamp = container.isRaw() ? frame.pts() : frame.best_effort_timestamp();
        return timestamp == avutil.AV_NOPTS_VALUE ? Long.MIN_VALUE : timestamp;
    }

    /** Whether decoding can start at the decoded frame. */
    public boolean isKeyFrame() {
        return (frame.flags() & AVFrame.AV_FRAME_FLAG_KEY) != 0;
    }

    public FrameSize size() {
        return new FrameSize(frame.width(), frame.height()).turned(orientation);
    }

    public Orientation orientation() {
        return orientation;
    }

    /** Width over height of a pixel, upright; 1 unless the video is anamorphic. */
    public double pixelAspect() {
        double stored = container.pixelAspect(frame);
        return orientation.swapsSides() ? 1 / stored : stored;
    }

    /** The decoded frame as FFmpeg has it, not turned; the next one takes its place. */
    public AVFrame frame() {
        return frame;
    }

    /** Number of packets so far that could not be decoded. */
    public long damaged() {
        return damaged;
    }

    @Override
    public void close() {
        avutil.av_frame_free(frame);
        avcodec.av_packet_free(packet);
        if (!codec.isNull()) {
            avcodec.avcodec_free_context(codec);
        }
        container.close();
    }
}
