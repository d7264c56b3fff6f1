package io.flowcut.activities.propose;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.prompts.GivenProposer;
import io.flowcut.activities.propose.prompts.PromptProposer;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;

/** Makes the proposers of a run. {@link Proposer.Factory#all} lists them. */
public final class Proposers {
    private Proposers() {}

    /** Those that the settings ask for and their helpers, the strongest first. */
    public static List<Proposer> of(PipelineConfig config, Networks networks) {
        return Proposer.Factory.all().stream()
                .filter(one -> one.isRequested(config) || one.helps(config))
                .map(one -> one.create(config, networks))
                .toList();
    }

    /** Refuses what was given with a video and does not fit it, before any work is done. */
    public static void check(VideoInfo video, ArtifactStore store, StepProgress progress) {
        PromptProposer.check(video, store, progress);
    }

    /** The frames of a video in which what was given with it is taken to have all objects. */
    public static List<FrameRange> completeFrames(VideoInfo video, ArtifactStore store, StepProgress progress) {
        return GivenProposer.completeFrames(video, store, progress);
    }
}
