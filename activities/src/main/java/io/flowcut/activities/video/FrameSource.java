package io.flowcut.activities.video;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.workflows.error.FlowCutException;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.commons.lang3.StringUtils;

/** Frames of one video by index. Reading forward is cheap; going back may decode again. Not thread-safe. */
public interface FrameSource extends AutoCloseable {
    /** @throws FlowCutException of type BadInput when the frame cannot be decoded or has another size */
    RgbImage read(int index);

    /**
     * Like {@link #readQuickly}, for a reader that has all cores to itself. It does only what has to be done in the order of the frames, and returns the rest of the work.
     * That must be called exactly once, by any thread, and may be called after this source is closed.
     */
    default Supplier<RgbImage> readDeferred(int index) {
        RgbImage image = read(index);
        return () -> image;
    }

    /** The green channel of what {@link #read} gives. A monochrome video file has it without a conversion to RGB. */
    default Plane green(int index) {
        return read(index).green();
    }

    /**
     * The frame as OpenCV and PyAV give it to a model, if that is faster. Its colours may be a few levels off those of {@link #read}.
     *
     * @param arrays gives an array of a length, which the image may use
     */
    default RgbImage readQuickly(int index, IntFunction<byte[]> arrays) {
        return read(index);
    }

    /** Says that no other reader will want the same frames soon, so that none are kept. */
    default void passThrough() {}

    /**
     * Lets decoders that are opened from now on use several cores, for a reader that decodes many frames for each one that it reads. It is only for a video
     * whose probe has decoded every frame, since threads change how unknown damage is concealed.
     */
    default void decodeInParallel() {}

    /** Name of a frame, for mask files: the input's file name without its ending, or the index with five digits. */
    default String name(int index) {
        return numbered(index);
    }

    /** The name of a frame that has none of its own. */
    static String numbered(int index) {
        return StringUtils.leftPad(Integer.toString(index), 5, '0');
    }

    @Override
    default void close() {}
}
