package io.flowcut.workflows.request;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.training.TrackingActivities;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrainingRequest;
import io.temporal.activity.ActivityInterface;
import io.temporal.activity.ActivityMethod;
import java.util.Map;
import java.util.Optional;

/** What a self-training does between its stages. */
@ActivityInterface
public interface SelfTrainActivities {
    /**
     * A request that was understood. The stages get what was made of it here, because an older worker would take a newer setting for a typing
     * error, or use defaults of its own.
     *
     * @param output URI of the output folder
     * @param job id by which that folder and the MLflow run are known as those of this request
     * @param settings those that differ from the defaults
     * @param prediction the settings with which the model labels the videos
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Stages(
            String name,
            String output,
            String job,
            Map<String, Object> settings,
            OpenedLabels labels,
            AssembleRequest assembly,
            TrainingRequest training,
            PipelineConfig prediction) {}

    /**
     * How far a self-training is.
     *
     * @param finished the last stage that has finished, if any
     * @param cause why it ended without a result, in one line; else empty
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record StagesReached(
            Stages stages,
            Optional<SelfTrainStage> finished,
            Optional<Comparison.Counts> changes,
            TrackingActivities.Stage state,
            String cause) {}

    /** Reads a {@link io.flowcut.workflows.api.SelfTrainRequest}, and finds its videos. */
    @ActivityMethod
    Stages openSelfTraining(Object request);

    /** Says what the model is to label: the videos of the first stage, without their prompts. */
    @ActivityMethod
    OpenedLabels openPrediction(Stages stages);

    /** Compares the labels of the model with the first ones, and writes comparison.json. */
    @ActivityMethod
    Comparison compareLabels(Stages stages);

    /** Brings the parent run in MLflow up to date; it does not fail when the server is away. */
    @ActivityMethod
    Tracked trackSelfTraining(StagesReached reached);
}
