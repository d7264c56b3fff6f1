package io.flowcut.workflows.request;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.training.TrackingActivities;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.upgrade.Added;
import io.temporal.activity.ActivityInterface;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a self-training does between its stages. */
@ActivityInterface
public interface SelfTrainActivities {
    /**
     * A request that was understood. The stages get what was made of it here, so that the defaults of the worker that runs a stage do
     * not change it.
     *
     * @param output URI of the output folder
     * @param job key of the MLflow run: the id by which that folder is known as that of this request, and then a digest of its inputs
     * @param settings those that differ from the defaults
     * @param prediction the settings with which the model labels the videos
     * @param learning where the model learns from a few frames: the videos that it labels, and the folder for that. The first labels are then those frames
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
            PipelineConfig prediction,
            @Added Optional<OpenedLabels> learning) {

        public Stages {
            learning = learning == null ? Optional.empty() : learning;
        }

        /** The URI of the output folder of a stage. */
        public String folder(SelfTrainStage stage) {
            return switch (stage) {
                case LABEL -> labels.output();
                case ASSEMBLE -> assembly.output();
                case TRAIN -> training.output();
                case PREDICT ->
                    learning.map(OpenedLabels::output)
                            .orElse(output + (output.endsWith("/") ? "" : "/") + stage.folder() + "/");
            };
        }
    }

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
    Stages openSelfTraining(Object request);

    /** The training of a model that learns from a few frames. Where these have changed since an earlier model learned, it starts from that. */
    TrainingRequest openLearning(Stages stages, AssembleResult dataset);

    /**
     * Chooses the parts of the videos that a round labels, which include those of the rounds before.
     *
     * @param round from 1
     * @param unlike the videos that get a part first
     */
    OpenedLabels openSample(Stages stages, int round, List<String> unlike);

    /** Says how the mirrored copies of some videos are labelled. */
    OpenedLabels openCopy(Stages stages, OpenedLabels first);

    /** Says what the model is to label. */
    OpenedLabels openPrediction(Stages stages);

    /** Compares the labels of the model with the first ones, and writes comparison.json. */
    Comparison compareLabels(Stages stages);

    /** Brings the parent run in MLflow up to date; it does not fail when the server is away. */
    Tracked trackSelfTraining(StagesReached reached);
}
