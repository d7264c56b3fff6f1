package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.upgrade.AddedFields;
import io.temporal.common.converter.DataConverter;
import io.temporal.common.converter.DefaultDataConverter;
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
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> job) {
    public VideoEnd {
        // Earlier releases wrote none.
        job = job == null ? Optional.empty() : job;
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

    /**
     * The two arguments of the signal. Temporal drops a signal that a worker cannot decode, and the job would never hear of the video.
     * So a report with added fields is the second argument, as untyped JSON. A worker that does not know them then fails in the
     * handler, which leaves the signal to a newer one; releases that know one argument fail on its null.
     */
    Object[] asSignal() {
        return AddedFields.inUse(this) ? new Object[] {null, convert(this, Object.class)} : new Object[] {this};
    }

    /** Reads the second argument of the signal. */
    public static VideoEnd fromJson(Object json) {
        return convert(json, VideoEnd.class);
    }

    private static <T> T convert(Object value, Class<T> type) {
        DataConverter json = DefaultDataConverter.STANDARD_INSTANCE;
        return json.fromPayload(json.toPayload(value).orElseThrow(), type, type);
    }
}
