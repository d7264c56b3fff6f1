package io.flowcut.worker.service;

import io.flowcut.activities.assembly.AssemblyActivitiesImpl;
import io.flowcut.activities.dataset.FrameNames;
import io.flowcut.activities.dataset.LabelFiles;
import io.flowcut.activities.features.FeatureExtractor;
import io.flowcut.activities.features.NetworkFeatures;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.flow.NetworkFlow;
import io.flowcut.activities.foreground.ObjectnessNetwork;
import io.flowcut.activities.instances.sam.SamRefiner;
import io.flowcut.activities.label.ChunkActivitiesImpl;
import io.flowcut.activities.label.ChunkKeys;
import io.flowcut.activities.label.DatasetActivitiesImpl;
import io.flowcut.activities.label.VideoActivitiesImpl;
import io.flowcut.activities.models.mask2former.DjlVideoMaskModel;
import io.flowcut.activities.models.mask2former.VideoMaskModel;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.prediction.TrainedModels;
import io.flowcut.activities.step.FrameRunner;
import io.flowcut.activities.step.FrameWorkers;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.Storage;
import io.flowcut.activities.training.TrainingActivitiesImpl;
import io.flowcut.activities.training.run.DatasetReader;
import io.flowcut.activities.training.run.LegTrainer.LegLength;
import io.flowcut.activities.training.run.TrainingBackend;
import io.flowcut.activities.training.tracking.TrackingActivitiesImpl;
import io.flowcut.activities.training.tracking.TrackingServer;
import io.flowcut.activities.training.tracking.TrainingTracker;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.RecentFrames;
import io.flowcut.activities.video.VideoProber;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelsConfig;
import io.flowcut.worker.report.BuildInfo;
import io.flowcut.worker.report.RunSummary.Versions;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps as this program has them. By default flow is OpenCV's, and objects are found by their motion and their look; a request
 * may name networks for flow and features, or a trained model, in their place.
 */
public class StandardPipeline implements Pipeline {
    /** Bytes of decoded pictures that steps share: 200 frames at 854x480, less in a small heap. */
    private static final long RECENT_FRAMES =
            Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 16);

    private final TrackingServer tracking;

    /** @param environment variables to take the tracking server of trainings and its credentials from */
    public StandardPipeline(Map<String, String> environment) {
        Versions versions = new BuildInfo().versions();
        tracking = new TrackingServer(environment, versions.flowcut(), versions.git());
    }

    /** Loads a model that {@code flowcut train} wrote, on the device that the configuration names. */
    protected VideoMaskModel loadModel(Path folder, ModelsConfig config) {
        ComputeDevice device = ComputeDevice.resolve("models.device", config.device());
        return DjlVideoMaskModel.load(new Engines(config.threads()), folder, device);
    }

    /** What trains models and judges them. */
    protected TrainingBackend trainingBackend(Storage storage, ModelsConfig config) {
        return new StandardTraining(storage, config);
    }

    @Override
    public Steps open(Storage storage, FlowCutConfig config) {
        TrainedModels trained = new TrainedModels(
                folder -> loadModel(folder, config.models()),
                config.models().open().root(),
                storage);
        ModelSteps models = new ModelSteps(config.models());
        FrameWorkers workers = FrameWorkers.of(
                Runtime.getRuntime().availableProcessors(), config.worker().memoryBytes());
        List<Object> activities = new ArrayList<>(activities(storage, models, trained, workers));
        activities.addAll(trainingActivities(storage, trainingBackend(storage, config.models())));
        return new Steps() {
            @Override
            public List<Object> activities() {
                return activities;
            }

            @Override
            public String hostQueue() {
                return TaskQueues.scratch(storage.scratch().id());
            }

            @Override
            public void check(PipelineConfig run) {
                models.check(run);
                if (run.prediction().named()) {
                    trained.check(run.prediction().model());
                }
            }

            @Override
            public void close() {
                workers.close();
                models.close();
                trained.close();
            }
        };
    }

    private static List<Object> activities(
            Storage storage, ModelSteps models, TrainedModels trained, FrameWorkers workers) {
        ArtifactStore store = storage.artifacts();
        FrameRunner runner = new FrameRunner(workers);
        Function<VideoInfo, FrameSource> videos = new RecentFrames(videos(storage), RECENT_FRAMES)::open;
        ChunkKeys.Methods methods = new ChunkKeys.Methods(
                models::flow, models::features, models::outlines, new ObjectnessNetwork(), trained);
        return List.of(
                new ChunkActivitiesImpl(store, storage.scratch(), runner, videos, methods),
                new VideoActivitiesImpl(new VideoProber(storage), store, runner, videos, methods),
                new DatasetActivitiesImpl(store, FrameNames.fromSource(videos), storage.files()),
                new AssemblyActivitiesImpl(store, LabelFiles.of(storage.files()), storage.files()));
    }

    private List<Object> trainingActivities(Storage storage, TrainingBackend backend) {
        ArtifactStore store = storage.artifacts();
        DatasetReader datasets = new DatasetReader(LabelFiles.of(storage.files()));
        return List.of(
                new TrainingActivitiesImpl(store, backend, datasets, storage.files(), LegLength.STANDARD),
                new TrackingActivitiesImpl(new TrainingTracker(tracking, datasets, backend, store)));
    }

    private static Function<VideoInfo, FrameSource> videos(Storage storage) {
        return video -> WorkingFrames.open(video, storage);
    }

    /** Makes the estimators and extractors that requests ask for. Models are touched when the first request asks for one. */
    private static final class ModelSteps implements AutoCloseable {
        private static final Logger log = LoggerFactory.getLogger(StandardPipeline.class);

        private final ModelsConfig config;
        private Optional<ModelRuntime> runtime = Optional.empty();

        /**
         * @throws io.flowcut.workflows.error.FlowCutException of type Config when a GPU is asked for and there is none
         */
        ModelSteps(ModelsConfig config) {
            this.config = config;
            // A GPU is looked for at once; auto waits for the first model, so that runs without one load nothing.
            String device =
                    config.device().startsWith("gpu") ? runtime().device().toString() : config.device();
            log.info("models: device {}, cache {}", device, config.open().root());
        }

        /**
         * Looks whether the models that a run needs are there and logs what will run where.
         *
         * @throws io.flowcut.workflows.error.FlowCutException of type MissingModel when one is not
         */
        void check(PipelineConfig run) {
            if (run.flow().byNetwork()) {
                log.info(runtime().describe(run.flow().model(), ModelCard.Kind.FLOW));
            }
            if (run.features().byNetwork()) {
                log.info(runtime().describe(run.features().model(), ModelCard.Kind.FEATURES));
            }
            if (run.outline().byNetwork()) {
                log.info(runtime().describe(run.outline().model(), ModelCard.Kind.OUTLINE));
            }
        }

        FlowEstimator flow(FlowConfig flow) {
            return flow.byNetwork() ? new NetworkFlow(flow, runtime()) : new DisFlow(flow);
        }

        SamRefiner outlines(OutlineConfig outline) {
            return new SamRefiner(
                    runtime().open(outline.model(), ModelCard.Kind.OUTLINE), new DisFlow(FlowConfig.DEFAULT));
        }

        FeatureExtractor features(FeaturesConfig features) {
            return new NetworkFeatures(features, runtime());
        }

        private synchronized ModelRuntime runtime() {
            if (runtime.isEmpty()) {
                runtime = Optional.of(new ModelRuntime(config.open(), config.device(), config.threads()));
            }
            return runtime.get();
        }

        @Override
        public synchronized void close() {
            runtime.ifPresent(ModelRuntime::close);
            runtime = Optional.empty();
        }
    }
}
