package io.flowcut.activities.label;

import io.flowcut.activities.base.step.DerivedProgress;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.CoarseFlow;
import io.flowcut.activities.flow.FlowStep;
import io.flowcut.activities.flow.FramePairing;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.shots.TokensStep;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.ChunkActivities;
import io.flowcut.workflows.video.ChunkActivities.FlowDone;
import io.flowcut.workflows.video.ChunkRequest;
import io.flowcut.workflows.video.DeclaredStage;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Optional;
import java.util.function.Supplier;

/** Optical flow, and the stages that proposers declare. Thread-safe. */
public record ChunkActivitiesImpl(Host host, Networks networks) implements ChunkActivities {

    @Override
    public FlowDone estimateFlowAndObjectness(ChunkRequest chunk) {
        return VideoSteps.call(chunk.video(), progress -> estimateFlowAndObjectness(chunk, progress));
    }

    FlowDone estimateFlowAndObjectness(ChunkRequest chunk, StepProgress progress) {
        VideoInfo video = chunk.video();
        FrameRange frames = chunk.frames();
        RequestedMethod method = chunk.config().method();
        VideoWork work = VideoWork.of(video, chunk.config(), networks);
        VideoKeys keys = work.keys();
        String queue = TaskQueues.scratch(host.scratch().id());
        StepKey flow = keys.flow(frames);
        FramePairing pairing = keys.pairing();
        Supplier<FlowStep> estimating = () -> new FlowStep(
                video,
                frames,
                pairing,
                host.videos().apply(video),
                () -> work.planner().estimator(networks));
        Supplier<CoarseFlow> reducing = () -> new CoarseFlow(Records.open(host.scratch(), flow), pairing);
        Optional<ObjectnessNetwork> objectness =
                method.usesObjectness() ? Optional.of(networks.objectness()) : Optional.empty();
        Supplier<TokensStep> describing = () -> new TokensStep(
                video, frames, pairing, host.videos().apply(video), Records.open(host.scratch(), flow), objectness);
        StepStats stats = host.runner().run(flow, frames, estimating, host.scratch(), progress);
        StepProgress afterFlow = new DerivedProgress(progress, stats);
        StepStats coarse = host.runner().run(keys.coarseFlow(frames), frames, reducing, host.store(), afterFlow);
        StepStats tokens = host.runner().run(keys.tokens(frames), frames, describing, host.store(), afterFlow);
        return new FlowDone(
                stats.plus(StepStats.timed(stats.step(), coarse.seconds())).with(work.flowModels()),
                queue,
                Optional.of(tokens));
    }

    @Override
    public StepStats extractFeatures(ChunkRequest chunk) {
        return propose(Step.FEATURES, chunk);
    }

    @Override
    public StepStats cutFrames(ChunkRequest chunk) {
        return propose(Step.NCUT, chunk);
    }

    @Override
    public StepStats predictMasks(ChunkRequest chunk) {
        return propose(Step.PREDICT, chunk);
    }

    @Override
    public DetectorConfig checkModel(ChunkRequest video, String job) {
        return VideoSteps.call(
                video.video(),
                progress -> PythonModelCheck.of(video.config().detector(), networks.python())
                        .orElseThrow()
                        .process(video.video().view(), job, host, progress));
    }

    @Override
    public StepStats detectObjects(ChunkRequest chunk) {
        return propose(Step.DETECT, chunk);
    }

    @Override
    public StepStats followPrompts(ChunkRequest video) {
        return propose(Step.PROMPTS, video.ofView());
    }

    @Override
    public StepStats runStage(DeclaredStage stage, ChunkRequest frames) {
        return VideoSteps.call(frames.video(), progress -> run(stage.name(), frames, progress));
    }

    private StepStats propose(Step step, ChunkRequest chunk) {
        return VideoSteps.call(chunk.video(), progress -> run(step.label(), chunk, progress));
    }

    StepStats run(String stage, ChunkRequest chunk, StepProgress progress) {
        return VideoWork.of(chunk.video(), chunk.config(), networks).run(stage, chunk.frames(), host, progress);
    }
}
