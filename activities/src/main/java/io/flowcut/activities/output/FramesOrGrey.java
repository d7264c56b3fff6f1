package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.decode.CodecNotAllowed;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The frames of a video for people to look at. Where it has expired or changed, they are grey, so that its masks can still be shown. Not thread-safe. */
public final class FramesOrGrey implements FrameSource {
    private static final byte GREY = 96;

    private final FrameSize size;
    private final Supplier<FrameSource> opener;
    private final Runnable missed;
    private @Nullable FrameSource frames;
    private @Nullable RgbImage grey;

    /**
     * @param longest pixels of the longer side of a grey frame
     * @param missed is run when the video turns out to be missing
     */
    public FramesOrGrey(VideoInfo video, int longest, Supplier<FrameSource> opener, Runnable missed) {
        size = new FrameSize(video.width(), video.height()).within(longest);
        this.opener = opener;
        this.missed = missed;
    }

    /**
     * Whether a failure to read a labelled video means that it is no longer there. For a person who looks at labels,
     * one that they may not read is not there either.
     */
    public static boolean isMissing(FlowCutException failure) {
        return isUnreadable(failure) && !(failure instanceof CodecNotAllowed);
    }

    /** Whether a video is missing, or has a codec that this process may not decode. Its frames are grey in both cases. */
    public static boolean isUnreadable(FlowCutException failure) {
        return failure.type() == ErrorType.BAD_INPUT || FileSystem.isDenied(failure);
    }

    @Override
    public RgbImage read(int index) {
        return ofVideo(source -> source.read(index)).orElseGet(() -> Objects.requireNonNull(grey));
    }

    @Override
    public String name(int index) {
        return ofVideo(source -> source.name(index)).orElse(FrameSource.numbered(index));
    }

    private <T> Optional<T> ofVideo(Function<FrameSource, T> reader) {
        if (grey == null) {
            try {
                frames = frames == null ? opener.get() : frames;
                return Optional.of(reader.apply(frames));
            } catch (FlowCutException e) {
                if (!isUnreadable(e)) {
                    throw e;
                }
                byte[] pixels = new byte[3 * size.width() * size.height()];
                Arrays.fill(pixels, GREY);
                grey = new RgbImage(size.width(), size.height(), pixels);
                missed.run();
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        if (frames != null) {
            frames.close();
        }
    }
}
