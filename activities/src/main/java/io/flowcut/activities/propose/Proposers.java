package io.flowcut.activities.propose;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.crowd.CrowdProposer;
import io.flowcut.activities.propose.cuts.CutProposer;
import io.flowcut.activities.propose.detector.DetectorProposer;
import io.flowcut.activities.propose.fixed.FixedProposer;
import io.flowcut.activities.propose.model.ModelProposer;
import io.flowcut.activities.propose.motion.MotionProposer;
import io.flowcut.activities.propose.prompts.GivenProposer;
import io.flowcut.activities.propose.prompts.PromptProposer;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;

/** The registry of proposers. */
public final class Proposers {
    /** The strongest first. A weaker one adds only what the stronger ones lack. */
    private static final List<Proposer.Factory> ALL = List.of(
            PromptProposer::of,
            DetectorProposer::of,
            ModelProposer::of,
            CutProposer::of,
            FixedProposer::of,
            CrowdProposer.beside(MotionProposer::of),
            MotionProposer::of);

    private Proposers() {}

    /** Those that the settings ask for, the strongest first. */
    public static List<Proposer> of(PipelineConfig config, Networks networks) {
        return ALL.stream().flatMap(one -> one.of(config, networks).stream()).toList();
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
