package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.PipelineConfig;
import io.temporal.activity.ActivityInterface;

/** The steps that give tracks their classes. */
@ActivityInterface
public interface ClassActivities {

    /** @param video with its tracks as they were matched */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record NamingRequest(VideoResult video, PipelineConfig config) {}

    /**
     * @param outcomes of all videos, after {@link #nameTracks}
     * @param output the URI of the job's output
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record ClusterRequest(ArtifactRef outcomes, PipelineConfig config, String output) {}

    /** Whether all that {@link #embedTracks} computes is stored. It runs no network. */
    boolean hasEmbeddings(NamingRequest request);

    /** Embeds the tracks, and the phrases or examples of the classes. What is stored is not computed again. */
    StepStats embedTracks(NamingRequest request);

    /** The video with a class for each track, and without the tracks that have none. It runs no network. */
    VideoResult nameTracks(NamingRequest request);

    /** Clusters the tracks of all videos together; returns the outcomes with each track named after its cluster. */
    ArtifactRef clusterTracks(ClusterRequest request);
}
