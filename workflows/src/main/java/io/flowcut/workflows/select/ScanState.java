package io.flowcut.workflows.select;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.dataset.FailureReport;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;

/**
 * How far a {@link ScanWindow} is. One run of the workflow hands it to the next.
 *
 * @param startedMillis the start of the first run, moved on by the length of every pause
 * @param pages the manifest, page by page
 * @param opened the number of videos that were opened
 * @param waiting the parts of these videos that are left
 * @param parts the number of parts of these videos
 * @param reused how many of these parts needed no scan, since the store had them or their video had failed
 * @param recorded all failures, in the store
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ScanState(
        long startedMillis,
        ArtifactRef pages,
        int opened,
        List<Parts> waiting,
        long parts,
        long reused,
        FailureReport failures,
        Optional<ArtifactRef> recorded) {

    /** The parts of a video from {@code first} to before {@code end}. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Parts(VideoSource video, int first, int end) {
        int size() {
            return end - first;
        }
    }
}
