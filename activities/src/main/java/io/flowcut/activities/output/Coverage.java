package io.flowcut.activities.output;

import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The frames and pixels of a video that the user had labelled. What lies elsewhere was not looked at, so it is neither object nor background.
 * Bars and overlays do not count: they hide the scene, and show no object.
 *
 * @param ignored the pixels outside the region, and those that were to be ignored; null where all were looked at
 */
public record Coverage(LabelledFrames frames, @Nullable Rle ignored) {

    public static Coverage all(int frames) {
        return new Coverage(LabelledFrames.all(frames), null);
    }

    public static Coverage of(VideoInfo video, ArtifactStore store) {
        return new Coverage(
                video.labelled(),
                isWhole(video) ? null : View.of(video, store).leftOut().orElse(null));
    }

    /** The range of the frames that were labelled. */
    public FrameRange span() {
        return new FrameRange(frames.first(), frames.end());
    }

    /** The labelled frames within a range, ascending. */
    public IntStream framesIn(FrameRange range) {
        return frames.frames().filter(frame -> range.first() <= frame && frame < range.end());
    }

    /** What {@link #of} reads from the store. */
    public static List<ArtifactRef> reads(VideoInfo video) {
        return isWhole(video) ? List.of() : List.of(video.view().index());
    }

    private static boolean isWhole(VideoInfo video) {
        FootageConfig settings = video.source().settings();
        return (settings.region() + settings.ignore()).isEmpty();
    }

    /** Whether a track comes into it: one of its masks lies within the range, and mostly on pixels that were looked at. */
    public boolean meets(List<TrackMask> track) {
        return track.stream()
                .filter(mask -> frames.first() <= mask.frame() && mask.frame() < frames.end())
                .anyMatch(mask -> ignored == null || !mask.mask().liesMostlyIn(ignored));
    }
}
