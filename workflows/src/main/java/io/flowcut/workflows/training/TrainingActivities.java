package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.upgrade.Added;
import io.temporal.activity.ActivityInterface;
import io.temporal.activity.ActivityMethod;
import java.util.List;
import java.util.Optional;

/** The steps of a training. */
@ActivityInterface
public interface TrainingActivities {
    @JsonIgnoreProperties(ignoreUnknown = true)
    record DataRequest(String dataset, TrainingConfig config) {}

    /**
     * A round to begin, or to go on with.
     *
     * @param start its state where the store knows of none
     * @param output for a user's trainer, whose checkpoints belong to one output folder; else empty
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record RoundRequest(
            TrainingData data,
            TrainingConfig config,
            RoundState start,
            @Added String output) {
        public RoundRequest {
            output = output == null ? "" : output;
        }

        public static RoundRequest of(TrainingRequest training, TrainingData data, RoundState start) {
            TrainingConfig config = training.config();
            return new RoundRequest(data, config, start, config.trainer().named() ? training.output() : "");
        }
    }

    /**
     * Steps to take.
     *
     * @param from what came before
     * @param until step after which the interval ends at the latest
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record IntervalRequest(TrainingData data, TrainingConfig config, RoundState from, long until) {}

    /**
     * Steps that were taken.
     *
     * @param state what is kept; less than was done when the loss was not finite
     * @param model the model after the step that the interval was asked to end with; empty when it ended before
     * @param trouble what was not finite, where something was
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record IntervalResult(RoundState state, Optional<ArtifactRef> model, Optional<String> trouble) {}

    /**
     * Details of the heartbeats of {@link #trainInterval}.
     *
     * @param report the last finished step with its losses
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record IntervalHeartbeat(long step, Optional<ArtifactRef> checkpoint, Optional<StepReport> report) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record ValidationRequest(TrainingData data, TrainingConfig config, ArtifactRef model, long step) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record ContestRequest(TrainingData data, TrainingConfig config, ArtifactRef model, Contest contest) {}

    /**
     * Labels of a trained model for the next round.
     *
     * @param round number of the round that they are for
     * @param output URI of the folder that receives them
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record LabelsRequest(TrainingData data, TrainingConfig config, ArtifactRef model, int round, String output) {}

    /** What is to be written into the output folder. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record PublishRequest(
            String name, String workflowId, TrainingConfig config, List<RoundResult> rounds, int best, String output) {
        public PublishRequest {
            rounds = List.copyOf(rounds);
        }
    }

    /** Fails if this worker lacks the weights that a training starts from, or if they do not fit its network. */
    void checkWeights(NetworkConfig network);

    /** Looks whether a dataset can be trained on. */
    TrainingData openData(DataRequest request);

    /** The state of a round: that of its last checkpoint in the store, or its start. */
    RoundState prepareRound(RoundRequest request);

    /**
     * Takes steps, and keeps a checkpoint every {@code training.checkpointSteps} and at the end. Ends before {@code until}
     * after some minutes, and when it is cancelled; then as well with what it has.
     */
    @ActivityMethod(name = "TrainLeg") // The histories of running jobs have this name.
    IntervalResult trainInterval(IntervalRequest request);

    /**
     * Runs a user's trainer from its last checkpoint to its end, and keeps MLflow up to date meanwhile. Its heartbeats are those of {@link #trainInterval}.
     * When it is cancelled, it returns the state that is stored, without a model.
     *
     * @param request {@link TrainingRequest#resumeFrom} names the round
     */
    IntervalResult runTrainer(TrainingRequest request);

    /** Metrics of a model; those of one that was judged before come from the store. */
    Validation validateModel(ValidationRequest request);

    /** Scores a model and the champion on the validation videos that neither has learned from. */
    Contest holdContest(ContestRequest request);

    /** Predicts the labels of the next round, and writes them as a dataset. */
    TrainingData predictLabels(LabelsRequest request);

    /** Writes model, curves and summary into the output folder; returns the URI of the model's folder. */
    String publishModel(PublishRequest request);
}
