package io.flowcut.workflows.dataset;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.Progress;
import java.util.List;

/** The answers to three queries of {@link LabellingControls} in one, since Temporal Cloud bills each query. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record LabellingOverview(Progress progress, FailureReport failures, List<RunningVideo> running) {
    /** The name of the query. */
    public static final String QUERY = "overview";

    public static LabellingOverview of(LabellingControls job) {
        return new LabellingOverview(job.progress(), job.failures(), job.runningVideos());
    }
}
