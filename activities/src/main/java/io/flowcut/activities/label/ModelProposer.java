package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.propose.DetectStep;
import io.flowcut.activities.propose.model.PredictStep;
import io.flowcut.activities.propose.model.TrainedModels;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.function.Supplier;

/** Proposes the instances that a model finds which FlowCut trained: in key frames, or else in all frames, for the CRF and SAM. */
record ModelProposer(Plan plan, TrainedModels.Found model) implements Proposer {
    /** Key frames a second, unless the settings name a rate. */
    private static final double RATE = 8;

    private InstanceModel.Summary summary() {
        return model.summary();
    }

    private PredictionConfig config() {
        return plan.config().prediction();
    }

    private boolean inKeyFrames() {
        return summary().seesSingleFrames() && (summary().finalMasks() || config().rate() > 0) && !plan.samTracks();
    }

    private DetectorConfig keyFrames() {
        return new DetectorConfig("", 0, config().rate() > 0 ? config().rate() : RATE, 1, false);
    }

    @Override
    public Plan.Traits traits() {
        return inKeyFrames()
                ? new Plan.Traits(true, true, 1, false, Plan.Output.KEY_FRAME_MASKS)
                : PredictStep.traits(summary());
    }

    @Override
    public List<String> classes(ArtifactStore store) {
        return summary().classes().equals(List.of(ClassNames.NONE))
                ? List.of()
                : summary().classes();
    }

    @Override
    public StepKey key(ChunkKeys keys, FrameRange chunk) {
        StepKey key = PredictStep.key(keys.video(), chunk, config(), summary().digest());
        return inKeyFrames()
                ? key.input(DetectStep.key(keys.video(), chunk, keyFrames(), "").hex())
                : key;
    }

    @Override
    public StepStats run(Step step, ChunkKeys keys, FrameRange frames, Host host, StepProgress progress) {
        VideoInfo video = keys.video();
        if (inKeyFrames()) {
            Supplier<DetectStep> detecting = () -> new DetectStep(
                    video,
                    keyFrames(),
                    VideoIndex.seconds(video, host.store()),
                    host.videos().apply(video),
                    new KeyFrameModel(model.open(), config().minScore()));
            return host.runner().run(key(keys, frames), frames, detecting, host.store(), progress);
        }
        return host.runner()
                .run(
                        key(keys, frames),
                        frames,
                        () -> PredictStep.of(
                                model.open(), video, config(), host.videos().apply(video)),
                        host.store(),
                        progress);
    }

    private record KeyFrameModel(Lease<InstanceModel> lease, double minScore) implements Detector {
        @Override
        public List<FrameObject> detect(RgbImage image) {
            return lease.model().detect(image, minScore);
        }

        @Override
        public void close() {
            lease.close();
        }
    }
}
