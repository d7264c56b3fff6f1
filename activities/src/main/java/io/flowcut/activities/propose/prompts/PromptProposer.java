package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;

/** Proposes the labels that the user has, in their own frames and in key frames between them. */
public record PromptProposer(PipelineConfig config, ModelRuntime runtime, KeyFrameSegmenter segmenter)
        implements Proposer {

    public static Optional<Proposer> of(PipelineConfig config, Networks networks) {
        if (!config.plan().has(Plan.Proposer.PROMPTS)) {
            return Optional.empty();
        }
        ModelRuntime runtime = networks.runtime();
        return Optional.of(
                config.prompts().learn()
                        ? GivenProposer.of(config, runtime)
                        : new PromptProposer(config, runtime, KeyFrameSegmenter.ofBoxes(config.outline(), runtime)));
    }

    /** Refuses prompts that do not fit their video. */
    public static void check(VideoInfo video, ArtifactStore store, StepProgress progress) {
        if (video.source().prompts().isPresent()) {
            try (VideoPrompts prompts = new VideoPrompts(video, store, progress)) {
                prompts.requireSomeIn(video.labelled());
            }
        }
    }

    @Override
    public List<Stage> stages() {
        return List.of(
                Stage.released(config.plan(), Step.PROMPTS, (keys, chunk) -> List.of(key(keys, chunk)), this::follow)
                        .reading(config.prompts()));
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return PromptStep.key(keys, segmenter.identity(), chunk);
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.PROMPTS;
    }

    @Override
    public List<String> classes(ArtifactStore store) {
        return StoredPrompts.read(store, config.prompts().labels().orElseThrow())
                .classes();
    }

    @Override
    public String name() {
        return PipelineConfig.PROMPTS;
    }

    @Override
    public List<Track> withGivenMasks(
            List<Track> tracks, VideoInfo video, ArtifactStore store, MaskSpill spill, StepProgress progress) {
        StepProgress frames = progress.tally("frames combined");
        try (VideoPrompts prompts = new VideoPrompts(video, store, progress)) {
            return new GivenMasks(prompts, video, store).process(tracks, spill, () -> frames.finished(0));
        }
    }

    private StepStats follow(VideoKeys keys, FrameRange video, Host host, StepProgress progress) {
        return new PromptStep(keys, host, runtime, segmenter).process(progress);
    }
}
