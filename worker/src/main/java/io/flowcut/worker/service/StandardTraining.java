package io.flowcut.worker.service;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Devices;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.output.DatasetFolder;
import io.flowcut.activities.output.Split;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.DatasetClips;
import io.flowcut.activities.training.rounds.LabelSelector;
import io.flowcut.activities.training.rounds.ModelValidation;
import io.flowcut.activities.training.rounds.NextLabels;
import io.flowcut.activities.training.rounds.NextLabels.RoundDataset;
import io.flowcut.activities.training.run.TrainingBackend;
import io.flowcut.activities.training.session.DjlTrainingSession;
import io.flowcut.activities.training.session.TrainingSession;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.config.ModelsConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.training.Validation;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Training as this program has it: assembled datasets, and the video mask model by DJL's PyTorch engine.
 *
 * @param models where weights to start from lie, and how many threads a network may use
 */
record StandardTraining(Storage storage, ModelsConfig models, Networks shipped, Host host, Engines engines)
        implements TrainingBackend {
    private static final String DEVICE_KEY = "training.device";

    @Override
    public ClipSource clips(String dataset, TrainingConfig config) {
        return DatasetClips.open(dataset, config, storage, shipped.objectness());
    }

    @Override
    public TrainingSession session(TrainingConfig config, ClipSource clips) {
        ComputeDevice device = new Devices(DEVICE_KEY, device(config), engines).of(Engines.PYTORCH);
        Learner learner = Architectures.trainable(config.network()).learner(config, clips, runtime(config), storage);
        return DjlTrainingSession.open(engines, config.loop(), learner, device);
    }

    /** A worker that was told to use a GPU does not fall back to the CPU for a training either. */
    private String device(TrainingConfig config) {
        String asked = config.loop().device();
        return asked.equals("auto") && models.device().startsWith("gpu") ? models.device() : asked;
    }

    @Override
    public Optional<String> digestOfWeights(NetworkConfig network) {
        return Optional.of(network.weights())
                .filter(weights -> !weights.isEmpty())
                .map(weights ->
                        Architectures.trainable(network).digestOfWeights(network, models.open(), storage.files()));
    }

    private ModelRuntime runtime(TrainingConfig config) {
        return new ModelRuntime(models.open(), DEVICE_KEY, device(config), models.threads());
    }

    @Override
    public void recordVideos(Path model, String dataset, NetworkConfig network) {
        try (AssembledDataset data = AssembledDataset.open(dataset, storage)) {
            List<String> digests = data.videos(Split.TRAIN).stream()
                    .map(AssembledDataset.DatasetVideo::digest)
                    .toList();
            videosOf(network.weights()).plus(digests).write(model);
        }
    }

    private TrainingVideos videosOf(String model) {
        return TrainingVideos.of(model, models.open(), storage.files());
    }

    @Override
    public Validation validate(Path model, String dataset, TrainingConfig config, Runnable alive) {
        try (ModelRuntime runtime = runtime(config);
                Lease<InstanceModel> loaded =
                        networks(runtime).trained().find(model.toString()).open();
                AssembledDataset data = AssembledDataset.open(dataset, storage)) {
            return new ModelValidation(data, storage, videosOf(config.network().weights()), alive)
                    .validate(loaded.model(), predictor(model, runtime));
        }
    }

    @Override
    public Contest compare(Path model, Contest contest, String dataset, TrainingConfig config, Runnable alive) {
        try (ModelRuntime runtime = runtime(config);
                AssembledDataset data = AssembledDataset.open(dataset, storage)) {
            TrainedModels trained = networks(runtime).trained();
            return new ModelValidation(data, storage, videosOf(config.network().weights()), alive)
                    .compare(
                            trained.find(model.toString()),
                            trained.find(contest.folder()),
                            videosOf(contest.folder()),
                            contest);
        }
    }

    @Override
    public TrainingData nextLabels(
            Path model, TrainingData dataset, TrainingConfig config, String output, Runnable alive) {
        try (ModelRuntime runtime = runtime(config);
                AssembledDataset data = AssembledDataset.open(dataset.uri(), storage)) {
            LabelSelector selector = new LabelSelector(predictor(model, runtime), storage, config.rounds());
            RoundDataset written = new DatasetFolder(storage.files(), Location.of(output))
                    .publish(draft -> new NextLabels(storage).write(data, selector, draft, alive));
            if (!written.written()) {
                String why = written.unsure() + " tracks are below rounds.minConfidence";
                throw FlowCutException.badInput(dataset.uri(), "no prediction becomes a label: " + why);
            }
            long validated = dataset.validationSegments();
            String validation = dataset.validationDigest();
            return new TrainingData(
                    output, written.digest(), dataset.name(), written.segments(), validated, validation);
        }
    }

    private VideoPredictor predictor(Path model, ModelRuntime runtime) {
        PredictionConfig defaults = PredictionConfig.DEFAULT;
        PredictionConfig prediction = new PredictionConfig(model.toString(), defaults.batch(), defaults.minScore(), 0);
        return new VideoPredictor(host, networks(runtime), new VideoProber(storage), prediction);
    }

    /** The worker's networks, but trained models run on the device of the training. */
    private Networks networks(ModelRuntime runtime) {
        TrainedModels trained =
                new TrainedModels(runtime, Architectures.TRAINABLE, shipped.objectness(), storage.files());
        return new Networks(
                runtime,
                shipped.objectness(),
                shipped.fusion(),
                shipped.instances(),
                shipped.davis(),
                trained,
                shipped.python());
    }
}
