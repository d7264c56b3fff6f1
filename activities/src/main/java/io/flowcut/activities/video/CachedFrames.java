package io.flowcut.activities.video;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Frames that are mostly found elsewhere, so that their video is opened only when it is needed. */
abstract class CachedFrames implements FrameSource {
    private final Supplier<FrameSource> video;
    private @Nullable FrameSource opened;

    CachedFrames(Supplier<FrameSource> video) {
        this.video = video;
    }

    FrameSource source() {
        if (opened == null) {
            opened = video.get();
        }
        return opened;
    }

    @Override
    public String name(int index) {
        return source().name(index);
    }

    @Override
    public void close() {
        if (opened != null) {
            opened.close();
        }
    }
}
