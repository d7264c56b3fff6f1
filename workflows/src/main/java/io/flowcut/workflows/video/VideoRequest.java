package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.PlanVersion;
import java.util.Optional;

/**
 * A video to label.
 *
 * @param dataset name of the dataset that the video belongs to, for search attributes; empty for a video on its own
 * @param searchAttributes whether the service knows our search attributes
 * @param resumeFrom where an earlier run of the same workflow stopped to keep its history short; empty at first
 * @param restarts how often the workflow began from the start again because stored objects were lost
 * @param reportTo id of the workflow that is told how this one ends, if any
 * @param job tells the job that started this workflow from other jobs under the same id; its report repeats it
 * @param videosLeft the unfinished videos of a job that follows the workers, when this one began; 0 in other jobs
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record VideoRequest(
        VideoSource video,
        PipelineConfig config,
        Optional<String> dataset,
        boolean searchAttributes,
        Optional<VideoCheckpoint> resumeFrom,
        int restarts,
        Optional<String> reportTo,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> job,
        @Added int videosLeft) {

    public VideoRequest {
        job = job == null ? Optional.empty() : job;
    }

    /** The settings of the job as they hold for this video, which may have prompts. */
    PipelineConfig ofVideo() {
        return config.with(video.prompts());
    }

    /** This request for workers of this version. */
    VideoRequest ofThisVersion() {
        return new VideoRequest(
                video.withPlanVersion(PlanVersion.CURRENT),
                config,
                dataset,
                searchAttributes,
                resumeFrom,
                restarts,
                reportTo,
                job,
                videosLeft);
    }

    /** The request of the next run of the workflow. */
    VideoRequest next(PipelineConfig other, Optional<VideoCheckpoint> from, int restarted, Optional<String> listener) {
        return new VideoRequest(video, other, dataset, searchAttributes, from, restarted, listener, job, videosLeft);
    }
}
