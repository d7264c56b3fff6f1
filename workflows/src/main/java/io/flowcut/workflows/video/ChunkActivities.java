package io.flowcut.workflows.video;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.config.DetectorConfig;
import io.temporal.activity.ActivityInterface;
import io.temporal.activity.ActivityMethod;
import java.util.Optional;

/**
 * The steps of a chunk that run on one host. They hand flow and features to each other in its scratch folder; what is kept
 * of a frame's motion is stored. All but flow are for networks alone.
 */
@ActivityInterface
public interface ChunkActivities {

    /**
     * @param queue task queue of the workers that have the flow
     * @param tokens the statistics of colours, objectness and instance embeddings
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record FlowDone(StepStats stats, String queue, Optional<StepStats> tokens) {}

    /** Flow from each frame to those a stride later and earlier, and then its colours, objectness and instance embeddings. */
    @ActivityMethod(name = "EstimateFlow")
    FlowDone estimateFlowAndObjectness(ChunkRequest chunk);

    /** Features of the image and the flow, for each token of a frame. */
    StepStats extractFeatures(ChunkRequest chunk);

    /** Token masks by normalised cuts. */
    StepStats cutFrames(ChunkRequest chunk);

    /** Token masks by a trained model, in place of features and cuts. */
    StepStats predictMasks(ChunkRequest chunk);

    /**
     * The settings of a detector in Python, with the revision that the workers have, and with whether it gives masks in this video.
     *
     * @param job tells this job from earlier ones with the same id
     */
    DetectorConfig checkModel(ChunkRequest video, String job);

    /** The objects that a detector finds in the key frames. */
    StepStats detectObjects(ChunkRequest chunk);

    /**
     * Carries the prompts of a video into its other key frames.
     *
     * @param video all frames, repeats too
     */
    StepStats followPrompts(ChunkRequest video);

    /**
     * Runs any stage that has no activity of its own.
     *
     * @param frames a chunk of the view, or all of it
     */
    StepStats runStage(DeclaredStage stage, ChunkRequest frames);
}
