package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.error.FailureCause;
import java.util.Optional;

/**
 * How a {@link VideoWorkflow} ended: exactly one of the two is present.
 *
 * @param gpu what it has taken of the GPU queue's workers
 * @param job as in its {@link VideoRequest}
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record VideoEnd(
        String videoId,
        Optional<VideoResult> result,
        Optional<FailureCause> failure,
        GpuUse gpu,
        Optional<String> job) {
    public VideoEnd {
        if (result.isPresent() == failure.isPresent()) {
            throw new IllegalArgumentException("a video either has a result or failed");
        }
    }

    public static VideoEnd labelled(VideoResult result, GpuUse gpu) {
        return new VideoEnd(result.videoId(), Optional.of(result), Optional.empty(), gpu, Optional.empty());
    }

    /** A video that failed or was cancelled. */
    public static VideoEnd failed(String videoId, FailureCause failure, GpuUse gpu) {
        return new VideoEnd(videoId, Optional.empty(), Optional.of(failure), gpu, Optional.empty());
    }

    /** This report as the answer to a job. */
    public VideoEnd of(Optional<String> asking) {
        return new VideoEnd(videoId, result, failure, gpu, asking);
    }
}
