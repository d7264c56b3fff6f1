package io.flowcut.activities.video;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.workflows.video.VideoInfo;

/**
 * The frames that labels are made from. Those of 5K, 8K and larger videos are reduced, since no step needs more; masks are
 * brought back to the size of the video.
 */
public final class WorkingFrames {
    /** Longer side in pixels of the largest frames that are worked on as they are. */
    public static final int LARGEST = 4096;
    /** Longer side that larger frames are reduced to. */
    public static final int REDUCED = 2048;

    private WorkingFrames() {}

    private static boolean isLarge(VideoInfo video) {
        return Math.max(video.width(), video.height()) > LARGEST;
    }

    /** Opens a video as {@link VideoIndex#open} does, with frames of the size that {@link #of} says. */
    public static FrameSource open(VideoInfo video, Storage storage, SharedDecoders decoders) {
        if (isLarge(video)) {
            return new ReducedFrames(video, storage, REDUCED);
        }
        // A small region of a large video needs the same large decoder.
        boolean ofLarge = RecentArtifacts.index(storage.artifacts(), video.index()) instanceof VideoIndex.Distinct view
                && isLarge(view.of(video));
        return ofLarge
                ? new ReducedFrames(video, storage, LARGEST)
                : VideoIndex.open(video, storage, Integer.MAX_VALUE, decoders);
    }

    /** Opens a whole video for a reader that reduces frames to a longer side anyway. They may have that size, which saves time. */
    public static FrameSource toReduce(VideoInfo video, Storage storage, int longest) {
        return isLarge(video) ? new ReducedFrames(video, storage, REDUCED) : VideoIndex.open(video, storage, longest);
    }

    /** The size at which frames of a size are worked on. */
    public static FrameSize size(int width, int height) {
        FrameSize size = new FrameSize(width, height);
        return Math.max(width, height) > LARGEST ? size.within(REDUCED) : size;
    }

    /** The video with the size of the frames that are worked on. */
    public static VideoInfo of(VideoInfo video) {
        if (!isLarge(video)) {
            return video;
        }
        FrameSize size = size(video.width(), video.height());
        int width = size.width();
        int height = size.height();
        return new VideoInfo(
                video.source(), video.digest(), video.frames(), width, height, video.index(), video.warnings());
    }
}
