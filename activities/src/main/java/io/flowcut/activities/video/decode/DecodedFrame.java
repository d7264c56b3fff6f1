package io.flowcut.activities.video.decode;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.Orientation;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.bytedeco.ffmpeg.avutil.AVFrame;
import org.bytedeco.ffmpeg.global.avutil;
import org.jspecify.annotations.Nullable;

/** A frame as its decoder made it, most often at half of the size of its RGB image. It holds native memory until it is closed. */
public final class DecodedFrame implements AutoCloseable {
    private final AVFrame frame;
    private final Orientation orientation;

    private DecodedFrame(@Nullable AVFrame frame, Orientation orientation) {
        if (frame == null) {
            throw new OutOfMemoryError("no native memory for a frame");
        }
        this.frame = frame;
        this.orientation = orientation;
    }

    /** The frame that a decoder holds, in the decoder's own buffer. */
    public static DecodedFrame of(VideoDecoder decoder) {
        return new DecodedFrame(avutil.av_frame_clone(decoder.frame()), decoder.orientation());
    }

    /** A copy to keep. A decoder frees none of its buffers while it is open, so it must get them back soon. */
    public static DecodedFrame copyOf(VideoDecoder decoder) {
        DecodedFrame copy = of(decoder);
        // The decoder shares the buffer, so this copies it.
        if (avutil.av_frame_make_writable(copy.frame) < 0) {
            copy.close();
            throw new OutOfMemoryError("no native memory for a frame");
        }
        return copy;
    }

    public static long bytes(VideoDecoder decoder) {
        AVFrame frame = decoder.frame();
        return avutil.av_image_get_buffer_size(frame.format(), frame.width(), frame.height(), 1);
    }

    /** Shares the pixels with another owner. */
    public DecodedFrame shared() {
        return new DecodedFrame(avutil.av_frame_clone(frame), orientation);
    }

    /**
     * The frame as players show it.
     *
     * @param size what it is scaled to, upright
     * @param file what messages call its video
     */
    public RgbImage image(FrameConverter converter, FrameSize size, boolean toneMapped, String file) {
        return orientation.apply(converted(file, () -> converter.convert(frame, size.turned(orientation), toneMapped)));
    }

    /** Nearly its {@link #image}, several times as fast; empty for a frame that has no fast conversion. */
    public Optional<RgbImage> quickImage(FrameConverter converter, FrameSize size, IntFunction<byte[]> arrays) {
        return converter.convertQuickly(frame, size.turned(orientation), arrays).map(orientation::apply);
    }

    /** The green channel of its {@link #image}. */
    public Plane green(FrameConverter converter, FrameSize size, boolean toneMapped, String file) {
        FrameSize stored = size.turned(orientation);
        Plane green = converted(file, () -> converter.green(frame, stored, toneMapped));
        return new Plane(size.width(), size.height(), orientation.apply(green.values(), stored, 1));
    }

    private static <T> T converted(String file, Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (IllegalStateException e) {
            throw new FlowCutException(ErrorType.BAD_INPUT, file + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        avutil.av_frame_free(frame);
    }
}
