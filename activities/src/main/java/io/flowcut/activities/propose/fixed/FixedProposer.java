package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Role;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.ObjectCount;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan.Scope;
import io.flowcut.workflows.video.Warning;
import java.util.List;
import java.util.Optional;

/** Proposes what differs from the background of a fixed camera: in the shots that {@link FixedCamera} finds suitable, or in all if the user says so. */
public record FixedProposer(PipelineConfig config, InstanceNetwork network) implements Proposer {
    @Override
    public Factory traits() {
        return new FixedFactory();
    }

    @Override
    public List<Stage> stages() {
        Stage.Results results = (keys, part) -> List.of(key(keys, part));
        Stage.Work find = (keys, part, host, progress) ->
                new FixedFinder(host, keys, network).process(key(keys, part), part, progress);
        Stage subtraction = Stage.of(FixedFinder.STEP, Scope.PART, TaskQueues.CPU, results, find)
                .reading(config.fixed());
        Stage sampling =
                Stage.of(RequestedMethod.Step.OBJECTS, Scope.VIDEO, config, (keys, chunk) -> List.of(), this::sample);
        // Where it chooses its shots, that has stored their scenes.
        return config.fixed().forced() ? List.of(sampling, subtraction) : List.of(subtraction);
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange part) {
        FixedConfig fixed = config.fixed();
        return StepKey.of(FixedFinder.STEP, FixedFinder.VERSION)
                .input(keys.video().digest())
                .input(keys.hasShots() ? keys.shots().hex() + keys.objectness() : "one shot")
                .input("scene " + FixedCamera.VERSION)
                .input(config.instances().movingOnly() + " " + fixed.forced())
                .input(ObjectCount.identity(fixed.count(), keys.video()))
                .frames(part);
    }

    @Override
    public Segmenter segmenter() {
        return FinalMasks.BY_PART;
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.BLOBS.counting(config.fixed().count());
    }

    @Override
    public Needs needs() {
        return config.fixed().forced() ? Needs.NOTHING : Needs.SHOTS;
    }

    /** Optical flow spreads the motion of small objects over the ground around them. */
    @Override
    public Role role() {
        return config.fixed().forced()
                ? new Role.Leads()
                : new Role.TakesShots(
                        (keys, host, progress) -> new FixedCamera(keys, host, network, progress).chosen(), this::alone);
    }

    /** Prompts need flow, so a video that has some is decided shot by shot. */
    private Optional<PipelineConfig> alone(VideoKeys keys, Host host, StepProgress progress) {
        FixedCamera camera = new FixedCamera(keys, host, network, progress);
        boolean suits = !config.prompts().given()
                && camera.periods(keys.wholeVideo()).stream().allMatch(camera::suits);
        return suits ? Optional.of(config.with(FixedConfig.WHOLE_VIDEO)) : Optional.empty();
    }

    @Override
    public VideoInfo describe(VideoInfo video, ArtifactRef tracks, VideoKeys keys, Host host, StepProgress progress) {
        FixedCamera camera = new FixedCamera(keys, host, network, progress);
        List<FrameRange> shots = camera.chosen();
        VideoInfo described = video.withFixedCamera(Shots.inWholeVideo(shots, video, host.store()));
        if (shots.stream().allMatch(shot -> camera.verdict(shot).isSteady() || camera.suits(shot))) {
            return described;
        }
        return described.withWarning(
                Warning.OTHER,
                "background subtraction finds no objects in front of a static background. If the camera moves"
                        + " or the video has cuts,"
                        + " leave out --count and fixed.camera; if the background moves, exclude it with --region or --ignore");
    }

    @Override
    public Optional<String> advice(VideoKeys keys, Host host, StepProgress progress) {
        return !config.fixed().forced() && new FixedCamera(keys, host, network, progress).nearlySuits(keys.wholeVideo())
                ? Optional.of(
                        "Background subtraction was nearly chosen, so if the camera is fixed, begin with --set fixed.camera=always")
                : Optional.empty();
    }

    /** Stores the scenes before the parts begin, each of which would else sample its whole shot. */
    private StepStats sample(VideoKeys keys, FrameRange video, Host host, StepProgress progress) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            FixedCamera camera = new FixedCamera(keys, host, network, progress);
            camera.chosen().forEach(camera::scene);
            return StepStats.timed(Shots.STEP, time.seconds());
        }
    }
}
