package io.flowcut.workflows.select;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.video.VideoSource;
import io.temporal.activity.ActivityInterface;
import java.util.List;
import java.util.Optional;

/** Fills the store with the scans of videos. */
@ActivityInterface
public interface ScanActivities {
    /**
     * What is left to do for a video: the parts from {@code first} to before {@code end}.
     *
     * @param parts all that it has
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record OpenedVideo(int parts, int first, int end) {
        /** @param missing the numbers of the parts that the store lacks, ascending */
        public static OpenedVideo lacking(int parts, int[] missing) {
            return missing.length == 0
                    ? new OpenedVideo(parts, 0, 0)
                    : new OpenedVideo(parts, missing[0], missing[missing.length - 1] + 1);
        }
    }

    /** Divides a video into parts, and looks which of these the store lacks. A video of one part is scanned at once. */
    OpenedVideo openScan(VideoSource video);

    /** Scans a part of a video, unless the store has it. */
    void scanPart(VideoSource video, int part);

    /** Adds failures to the list in the store, and returns the new list. */
    ArtifactRef recordScanFailures(Optional<ArtifactRef> previous, List<FailedVideo> failures);
}
