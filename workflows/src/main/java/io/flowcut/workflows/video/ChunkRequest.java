package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.config.PipelineConfig;

/** Some frames of a video to be labelled. All that is made of them is named by what stands here alone. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ChunkRequest(VideoInfo video, FrameRange frames, PipelineConfig config) {
    public static ChunkRequest all(VideoInfo video, PipelineConfig config) {
        return new ChunkRequest(video, new FrameRange(0, video.frames()), config);
    }

    /** All frames of the video's view. */
    public ChunkRequest ofView() {
        return all(video.searchedBy(config).view(), config);
    }
}
