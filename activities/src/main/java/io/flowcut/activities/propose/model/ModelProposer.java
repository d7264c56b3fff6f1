package io.flowcut.activities.propose.model;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.classes.ClassDefinitions;
import io.flowcut.activities.classes.DetectorClasses;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.propose.api.DetectStep;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.propose.api.TrainedDetector;
import io.flowcut.activities.segment.CrfSegmenter;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.Blob;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Supplier;

/** Proposes the instances that a model finds which FlowCut trained: in key frames, or else in all frames, for the CRF. */
public final class ModelProposer implements Proposer {
    /** Key frames a second, unless the settings name a rate. */
    private static final double RATE = 8;

    private final PipelineConfig all;
    private final PredictionConfig config;
    private final TrainedModels.Resolved model;
    private final InstanceModel.Summary summary;
    private final boolean inKeyFrames;
    private final Segmenter segmenter;

    ModelProposer(PipelineConfig all, Networks networks) {
        this.all = all;
        config = all.prediction();
        model = networks.trained().find(config.model());
        summary = model.summary();
        inKeyFrames = summary.seesSingleFrames() && (summary.finalMasks() || config.rate() > 0);
        CrfSegmenter.Grid grid = summary.seesSingleFrames() ? CrfSegmenter.Grid.FINE : CrfSegmenter.Grid.TOKENS;
        if (findsIndividuals() || summary.staged()) {
            segmenter = FinalMasks.BY_CHUNK;
        } else if (!inKeyFrames) {
            segmenter = CrfSegmenter.of(all, grid);
        } else if (summary.ofScene()) {
            segmenter = KeyFrameSegmenter.ofMasks(networks.runtime());
        } else {
            segmenter = KeyFrameSegmenter.refining(all.crf(), networks.runtime());
        }
    }

    @Override
    public Factory traits() {
        return new ModelFactory();
    }

    @Override
    public List<Stage> stages() {
        return List.of(
                Stage.of(Step.PREDICT, Scope.CHUNK, all, (keys, chunk) -> List.of(key(keys, chunk)), this::predict)
                        .reading(summary.staged() ? new Record[] {config, all.crf()} : new Record[] {config}));
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        String identity = summary.digest()
                + (findsIndividuals() ? " with colours" : "")
                + (summary.staged() ? " in stages " + StagedPrediction.VERSION : "")
                + (isGuided() ? " guided" : "");
        StepKey key = PredictStep.key(keys.video(), chunk, config, identity);
        return inKeyFrames
                ? key.input(DetectStep.key(keys.video(), chunk, keyFrames(), "").hex())
                : key;
    }

    @Override
    public Segmenter segmenter() {
        return segmenter;
    }

    /** A trained model has learned what belongs to one object, so two of its instances are never parts. */
    @Override
    public TrackingRules tracking() {
        TrackingRules rules;
        if (findsIndividuals()) {
            rules = TrackingRules.INDIVIDUALS.dividing();
        } else if (summary.staged()) {
            rules = TrackingRules.PROPAGATED;
        } else {
            rules = inKeyFrames ? TrackingRules.DETECTED_MASKS : TrackingRules.EVERY_FRAME;
        }
        return rules.keepingDetections(summary.confident(config.minScore()))
                .counting(all.fixed().count());
    }

    @Override
    public Needs needs() {
        if (findsIndividuals() || ownFlow().isPresent()) {
            return Needs.SHOTS;
        }
        return summary.seesSingleFrames() ? Needs.COARSE_FLOW : Needs.FLOW;
    }

    /** A user who has changed the settings of the flow gets the usual stage. */
    @Override
    public Optional<String> ownFlow() {
        return Optional.of("of the model " + summary.digest() + " " + StagedPrediction.VERSION)
                .filter(any -> summary.staged() && all.flow().equals(FlowConfig.DEFAULT));
    }

    @Override
    public boolean knows(List<ClassDefinitions.Definition> classes) {
        return !summary.classes().equals(List.of(ClassNames.NONE))
                && DetectorClasses.unknown(classes, summary.classes(), name()).isEmpty();
    }

    @Override
    public Classes classes(ArtifactStore store) {
        return summary.classes().equals(List.of(ClassNames.NONE))
                ? Classes.NONE
                : new Classes(PipelineConfig.MODEL, summary.classes());
    }

    /** The model of a scene sees every frame, unless the settings name a rate. */
    private boolean findsIndividuals() {
        return inKeyFrames && keyFrames().rate() == 0;
    }

    /** In a staged model, a guided filter takes the place of the CRF, which would be too slow for every frame. */
    private boolean isGuided() {
        return summary.staged() && all.crf().enabled();
    }

    private DetectorConfig keyFrames() {
        return new DetectorConfig("", 0, config.rate() > 0 || summary.ofScene() ? config.rate() : RATE, 1, false);
    }

    /** Makes the final masks at once, since to decode every frame again would take half as long as such a small model. */
    private static FrameObjects withEmbeddings(FrameObjects found, RgbImage image, VideoInfo video) {
        List<FrameObject> objects = found.objects().stream()
                .map(object -> object.with(
                        null, object.category(), Blob.of(object.mask(), image).appearance()))
                .map(object -> object.resized(video.width(), video.height()))
                .toList();
        return new FrameObjects(found.frame(), video.width(), video.height(), objects);
    }

    private StepStats predict(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        VideoInfo video = keys.video();
        if (summary.staged()) {
            return predictInStages(keys, frames, host, progress);
        }
        if (inKeyFrames) {
            Supplier<DetectStep> detecting = () -> {
                Detector detector = new TrainedDetector(model.open(), config.minScore(), object -> object);
                DetectStep step = DetectStep.of(video, keyFrames(), host, detector);
                return findsIndividuals()
                        ? step.finishing((found, image) -> withEmbeddings(found, image, video))
                        : step;
            };
            return host.runner().run(key(keys, frames), frames, detecting, host.store(), progress);
        }
        return host.runner()
                .run(
                        key(keys, frames),
                        frames,
                        () -> PredictStep.of(
                                model.open(), video, config, host.videos().apply(video)),
                        host.store(),
                        progress);
    }

    private StepStats predictInStages(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        VideoInfo video = keys.video();
        boolean storesMotion = ownFlow().equals(Optional.of(keys.estimator()));
        ChunkWithMotion withMotion = new ChunkWithMotion(host.store(), keys, frames);
        Supplier<StagedPrediction> predicting = () -> {
            NavigableSet<Integer> keyFrames = StagedPrediction.keyFrames(
                    frames,
                    video.frames(),
                    VideoIndex.seconds(video, host.store()),
                    keyFrames().rate());
            return new StagedPrediction(
                    model.open(),
                    host.videos().apply(video),
                    video,
                    config.rate() > 0
                            ? StagedPrediction.KeyFrames.exactly(keyFrames)
                            : StagedPrediction.KeyFrames.atMost(keyFrames),
                    new InstanceModel.Reading(config.minScore(), isGuided()),
                    storesMotion ? withMotion : (frame, image, flow) -> {});
        };
        return host.runner()
                .run(key(keys, frames), frames, predicting, storesMotion ? withMotion : host.store(), progress);
    }
}
