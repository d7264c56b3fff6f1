package io.flowcut.worker.service;

import io.flowcut.activities.assembly.AssemblyActivitiesImpl;
import io.flowcut.activities.base.step.FrameRunner;
import io.flowcut.activities.base.step.FrameWorkers;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.ClassFile;
import io.flowcut.activities.label.ChunkActivitiesImpl;
import io.flowcut.activities.label.ClassActivitiesImpl;
import io.flowcut.activities.label.DatasetActivitiesImpl;
import io.flowcut.activities.label.Planner;
import io.flowcut.activities.label.VideoActivitiesImpl;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.encoder.Encoder;
import io.flowcut.activities.models.objectness.ShippedEncoder;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.siglip.Siglip;
import io.flowcut.activities.models.siglip.SiglipEncoder;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.activities.output.FrameNames;
import io.flowcut.activities.output.LabelFiles;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.training.TrainingActivitiesImpl;
import io.flowcut.activities.training.experiments.TrackingActivitiesImpl;
import io.flowcut.activities.training.experiments.TrackingServer;
import io.flowcut.activities.training.experiments.TrainingTracker;
import io.flowcut.activities.training.run.DatasetReader;
import io.flowcut.activities.training.run.IntervalTrainer.IntervalLength;
import io.flowcut.activities.training.run.TrainingBackend;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.RecentFrames;
import io.flowcut.activities.video.SharedDecoders;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelsConfig;
import io.flowcut.worker.report.BuildInfo;
import io.flowcut.worker.report.OutputSummary.Versions;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.ClassesConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * The steps as this program has them. By default flow is OpenCV's, and objects are found by motion and objectness; a request
 * may name networks for flow and features, or a trained model, in their place.
 */
public class StandardPipeline implements Pipeline {
    /** Bytes of decoded frames that chunks share, outside of the heap: 270 frames at 854x480, or two short clips. */
    private static final long DECODED_FRAMES = 160L << 20;

    /** The decoders of two full HD videos stay open between their chunks. */
    private static final long SPARE_PIXELS = 2L * 1920 * 1080;

    /** Bytes of images that the steps of a chunk share: 55 frames at 854x480 in the launcher's heap. */
    private static final long RECENT_FRAMES =
            Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 16);

    private final TrackingServer tracking;

    /** @param environment variables to take the tracking server of trainings and its credentials from */
    public StandardPipeline(Map<String, String> environment) {
        Versions versions = BuildInfo.versions();
        tracking = new TrackingServer(environment, versions.flowcut(), versions.git());
    }

    /** The logger is no constant: that would start logging, for which {@code --help} need not wait. */
    private static void log(String line) {
        LoggerFactory.getLogger(StandardPipeline.class).info(line);
    }

    /** The architectures of the models that {@code flowcut train} wrote. */
    protected List<Trainable> trainable() {
        return Architectures.TRAINABLE;
    }

    /** What trains models and judges them. */
    protected TrainingBackend trainingBackend(Storage storage, FlowCutConfig config, Networks networks, Host host) {
        return new StandardTraining(
                storage, config, networks, host, new Engines(config.models().threads()));
    }

    @Override
    public Steps open(Storage storage, FlowCutConfig config) {
        ModelsConfig models = config.models();
        // A GPU that is asked for is looked for at once; auto waits for the first network.
        ModelRuntime runtime = new ModelRuntime(models.open(), models.device(), models.threads());
        log("models: device " + models.device() + ", cache " + runtime.cache().root());
        Networks networks = Networks.of(
                runtime, trainable(), storage.files(), models.inPython().storingIn(storage));
        FrameWorkers workers = new FrameWorkers(
                Runtime.getRuntime().availableProcessors(), config.worker().memoryBytes());
        Function<ClassesConfig, Encoder> encoders = encoders(runtime);
        SharedDecoders decoders = new SharedDecoders(DECODED_FRAMES, SPARE_PIXELS);
        Function<VideoInfo, FrameSource> videos =
                new RecentFrames(video -> WorkingFrames.open(video, storage, decoders), RECENT_FRAMES)::open;
        Host host = new Host(storage.artifacts(), storage.scratch(), new FrameRunner(workers), videos);
        ArtifactStore store = storage.artifacts();
        TrainingBackend backend = trainingBackend(storage, config, networks, host);
        DatasetReader datasets = new DatasetReader(new LabelFiles(storage.files()));
        TrainingTracker tracker = new TrainingTracker(tracking, datasets, backend, store, storage.files());
        List<Object> activities = List.of(
                new ChunkActivitiesImpl(host, networks),
                new VideoActivitiesImpl(new VideoProber(storage), host, networks),
                new ClassActivitiesImpl(store, storage.files(), videos, encoders),
                new DatasetActivitiesImpl(store, FrameNames.stored(store), storage.files()),
                new AssemblyActivitiesImpl(storage),
                new TrainingActivitiesImpl(store, backend, datasets, storage.files(), IntervalLength.STANDARD, tracker),
                new TrackingActivitiesImpl(tracker));
        Consumer<PipelineConfig> check = run -> {
            Planner planner = Planner.of(run, networks);
            planner.checkModels(networks).forEach(StandardPipeline::log);
            if (planner.namesTracks(() -> run.classes()
                    .definitions()
                    .map(stored -> ClassDefinitions.read(store, stored).classes())
                    .orElseGet(() -> ClassFile.of(storage.files(), run.classes().names())))) {
                checkEncoder(encoders.apply(run.classes()), runtime);
            }
        };
        return new Steps(
                storage.artifacts(),
                activities,
                TaskQueues.scratch(storage.scratch().id()),
                check,
                () -> {
                    workers.close();
                    decoders.close();
                    runtime.close();
                    PythonModels.unloadUnused();
                });
    }

    /** What embeds tracks, to name them. */
    protected Function<ClassesConfig, Encoder> encoders(ModelRuntime runtime) {
        Encoder shipped = new ShippedEncoder(runtime);
        return classes -> classes.byText()
                ? new SiglipEncoder(Architectures.open(runtime, classes.model(), ModelCard.Kind.CLASSES, Siglip.class))
                : shipped;
    }

    /** The digest of its weights takes seconds, and is checked only when they are loaded: stored embeddings need none. */
    private static void checkEncoder(Encoder encoder, ModelRuntime runtime) {
        try (encoder) {
            ModelUse model = encoder.model();
            log("classes: " + model.name() + " on " + runtime.describe(model.engine()));
        }
    }
}
