package io.flowcut.worker.service;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.python.ModelNotHere;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Devices;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.output.DatasetFolder;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.input.DatasetClips;
import io.flowcut.activities.training.rounds.LabelSelector;
import io.flowcut.activities.training.rounds.ModelValidation;
import io.flowcut.activities.training.rounds.NextLabels;
import io.flowcut.activities.training.rounds.NextLabels.RoundDataset;
import io.flowcut.activities.training.rounds.ScoredModel;
import io.flowcut.activities.training.run.TrainerRunner;
import io.flowcut.activities.training.run.TrainingBackend;
import io.flowcut.activities.training.session.DjlTrainingSession;
import io.flowcut.activities.training.session.TrainingSession;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelPaths;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.TrainingData;
import io.flowcut.workflows.training.Validation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Training as this program has it: assembled datasets, FlowCut's own models by DJL's PyTorch engine, and users' trainers in Python.
 *
 * @param worker says where models are stored, and how this process runs them
 */
record StandardTraining(Storage storage, FlowCutConfig worker, Networks shipped, Host host, Engines engines)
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
        return asked.equals("auto") && worker.models().device().startsWith("gpu")
                ? worker.models().device()
                : asked;
    }

    @Override
    public Optional<String> digestOfWeights(NetworkConfig network) {
        return Optional.of(network.weights())
                .filter(weights -> !weights.isEmpty())
                .map(weights -> Architectures.trainable(network)
                        .digestOfWeights(network, worker.models().open(), storage.files()));
    }

    private ModelRuntime runtime(TrainingConfig config) {
        return new ModelRuntime(
                worker.models().open(),
                DEVICE_KEY,
                device(config),
                worker.models().threads());
    }

    @Override
    public TrainerRunner trainers(TrainingConfig config) {
        // The rest of the grace period is for the upload.
        Duration lastSave = Duration.ofSeconds(worker.worker().gracePeriod())
                .multipliedBy(2)
                .dividedBy(3);
        return new TrainerRunner(storage, python(config), lastSave);
    }

    private PythonModels python(TrainingConfig config) {
        String device = config.loop().device();
        return device.equals("auto") ? shipped.python() : shipped.python().on(device);
    }

    @Override
    public void recordVideos(Path model, String dataset, NetworkConfig network) {
        try (AssembledDataset data = AssembledDataset.open(dataset, storage)) {
            data.trainingVideos(videosOf(network.weights())).write(model);
        }
    }

    private TrainingVideos videosOf(String model) {
        return TrainingVideos.of(model, worker.models().open(), storage.files());
    }

    @Override
    public Validation validate(Path model, String dataset, TrainingConfig config, Runnable alive) {
        try (ModelRuntime runtime = runtime(config);
                AssembledDataset data = AssembledDataset.open(dataset, storage)) {
            VideoPredictor predictor = predictor(model, runtime, config);
            return new ModelValidation(data, storage, videosOf(config.network().weights()), alive)
                    .validate(ScoredModel.of(predictor.config(), predictor.networks()), predictor);
        }
    }

    @Override
    public Contest compare(Path model, Contest contest, String dataset, TrainingConfig config, Runnable alive) {
        try (ModelRuntime runtime = runtime(config);
                AssembledDataset data = AssembledDataset.open(dataset, storage)) {
            Networks networks = networks(runtime, config);
            return new ModelValidation(data, storage, videosOf(config.network().weights()), alive)
                    .compare(
                            ScoredModel.of(labellingWith(model.toString()), networks),
                            ScoredModel.of(labellingWith(contest.folder()), networks),
                            videosOf(contest.folder()),
                            contest);
        } catch (ModelNotHere e) {
            // No worker may have the champion's code any more, so waiting for another one could take for ever.
            return contest.preventedBy("this worker cannot run the code of one of the two: " + e.getMessage());
        }
    }

    @Override
    public TrainingData nextLabels(
            Path model, TrainingData dataset, TrainingConfig config, String output, Runnable alive) {
        try (ModelRuntime runtime = runtime(config);
                AssembledDataset data = AssembledDataset.open(dataset.uri(), storage)) {
            LabelSelector selector = new LabelSelector(predictor(model, runtime, config), storage, config.rounds());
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

    private VideoPredictor predictor(Path model, ModelRuntime runtime, TrainingConfig config) {
        return new VideoPredictor(
                host, networks(runtime, config), new VideoProber(storage), labellingWith(model.toString()));
    }

    private PipelineConfig labellingWith(String model) {
        return ModelPaths.labellingWith(model, worker, storage);
    }

    /** The worker's networks, but trained models run on the device of the training. */
    private Networks networks(ModelRuntime runtime, TrainingConfig config) {
        TrainedModels trained =
                new TrainedModels(runtime, Architectures.TRAINABLE, shipped.objectness(), storage.files());
        return new Networks(
                runtime,
                shipped.objectness(),
                shipped.fusion(),
                shipped.instances(),
                trained,
                python(config),
                storage.files());
    }
}
