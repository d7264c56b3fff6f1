package io.flowcut.activities.label;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.propose.prompts.PromptStep;
import io.flowcut.activities.propose.prompts.StoredPrompts;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.util.List;

/** Proposes the labels that the user has, in their own frames and in key frames between them. */
record PromptProposer(Plan plan, ModelRuntime runtime) implements Proposer {
    @Override
    public Plan.Traits traits() {
        return new Plan.Traits(true, false, 1, false, Plan.Output.PROMPTS);
    }

    @Override
    public List<String> classes(ArtifactStore store) {
        return StoredPrompts.read(store, plan.config().prompts().labels().orElseThrow())
                .classes();
    }

    @Override
    public String name() {
        return PipelineConfig.PROMPTS;
    }

    @Override
    public StepKey key(ChunkKeys keys, FrameRange chunk) {
        return PromptStep.key(PromptStep.key(keys.video(), keys.sam()), keys.shots(), chunk);
    }

    @Override
    public StepStats run(Step step, ChunkKeys keys, FrameRange frames, Host host, StepProgress progress) {
        PromptStep.Tools tools = new PromptStep.Tools(
                host.store(),
                host.runner(),
                () -> host.videos().apply(keys.video()),
                runtime,
                plan.sam(traits()).orElseThrow());
        try (VideoMotion motions =
                new VideoMotion(new ChunkedRecords(0, host.store(), keys.chunks(), chunk -> chunk, keys::coarseFlow))) {
            return new PromptStep(keys.video(), tools)
                    .process(
                            PromptStep.key(keys.video(), keys.sam()),
                            keys::proposals,
                            keys.chunks(),
                            new Shots(host.store(), keys.shots()).starts(),
                            motions,
                            progress);
        }
    }
}
