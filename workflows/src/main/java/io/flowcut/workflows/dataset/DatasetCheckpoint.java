package io.flowcut.workflows.dataset;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.video.VideoEnd;
import java.util.List;
import java.util.Optional;

/**
 * What a run of a labelling workflow hands to the next one; as large for 100,000 videos as for one.
 *
 * @param startedMillis workflow time of the first run's start, moved on by the length of every pause, in milliseconds
 *     since 1970
 * @param pages the manifest as {@link DatasetActivities#indexManifest} split it
 * @param outcomes outcomes recorded so far, in the store (see {@link DatasetActivities#recordOutcomes})
 * @param retryOf outcomes whose failed videos are gone over once more; empty in the first pass, over all videos
 * @param next position of the first video that this pass has not begun yet
 * @param left videos that this pass has not finished yet
 * @param carried those of them that are in work, 200 at most
 * @param failedVideos videos whose last outcome is a failure
 * @param frames frames of the videos that were labelled
 * @param gpu what the videos that ended have taken of the GPU queue's workers
 * @param retryRequested whether failed videos are to be run again after this pass
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record DatasetCheckpoint(
        long startedMillis,
        Optional<ArtifactRef> pages,
        Optional<ArtifactRef> outcomes,
        Optional<ArtifactRef> retryOf,
        int next,
        int left,
        List<CarriedVideo> carried,
        int failedVideos,
        long frames,
        GpuUse gpu,
        boolean retryRequested) {
    /**
     * A video whose workflow was started by one run and is heard of by the next.
     *
     * @param end how it ended, when that is known; its masks are not exported yet
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record CarriedVideo(PlacedVideo entry, Optional<VideoEnd> end) {}
}
