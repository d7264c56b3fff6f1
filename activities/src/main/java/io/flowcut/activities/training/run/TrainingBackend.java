package io.flowcut.activities.training.run;

import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.training.session.TrainingSession;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.training.Validation;
import java.nio.file.Path;
import java.util.Optional;

/** What a training is done with: clips, model and judgement. A dataset is the URI of the folder of an assembled one. */
public interface TrainingBackend {
    /** @throws FlowCutException of type BadInput when the dataset cannot be read */
    ClipSource clips(String dataset, TrainingConfig config);

    /**
     * The digest of the weights that the settings name to start from; empty where they name none.
     *
     * @throws FlowCutException of type MissingModel when these are not there
     */
    Optional<String> digestOfWeights(NetworkConfig network);

    /**
     * A model in training, at step 0.
     *
     * @param clips is read until the session is closed, and closed by the caller then
     * @throws FlowCutException of type MissingModel when the weights to start from are not there
     */
    TrainingSession session(TrainingConfig config, ClipSource clips);

    /** What runs users' trainers on the device of a training. */
    TrainerRunner trainers(TrainingConfig config);

    /** Notes in the folder of a model which videos it has learned from: those of a dataset, and those of the model that it started from. */
    void recordVideos(Path model, String dataset, NetworkConfig network);

    /**
     * Metrics of a model on the validation side of a dataset. The step and the time are filled in by the caller.
     *
     * @param model folder that {@link TrainingSession#exportModel} or a user's trainer wrote
     * @param alive to be called often; throws when the work shall stop
     */
    Validation validate(Path model, String dataset, TrainingConfig config, Runnable alive);

    /** The contest with the scores of a model and of the champion, or with what prevents them. */
    Contest compare(Path model, Contest contest, String dataset, TrainingConfig config, Runnable alive);

    /**
     * Writes the dataset of the next round: the same videos and validation side, and as labels the predictions of a model
     * that pass the filters of {@code rounds}.
     *
     * @param output URI of the folder that receives it
     * @param alive to be called often; throws when the work shall stop
     * @return what was written; the validation side is that of {@code dataset}
     * @throws FlowCutException of type BadInput when no prediction passes
     */
    TrainingData nextLabels(Path model, TrainingData dataset, TrainingConfig config, String output, Runnable alive);
}
