package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.propose.crowd.CrowdFinder;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.BitSet;

/** Proposes what the shipped instance network finds where the objects of a {@link MotionProposer} are small or many. */
record CrowdProposer(MotionProposer motion, InstanceNetwork network) implements Proposer {

    @Override
    public Plan.Traits traits() {
        return new Plan.Traits(true, false, 1, false, Plan.Output.KEY_FRAME_MASKS);
    }

    @Override
    public StepKey key(ChunkKeys keys, FrameRange chunk) {
        return CrowdFinder.key(motion.key(keys, chunk));
    }

    @Override
    public boolean isIdle(ChunkKeys keys, ArtifactStore store) {
        return !CrowdFinder.foundAny(store, keys.ofChunks());
    }

    /** Optical flow spreads the motion of tiny objects over the floor around them. */
    @Override
    public BitSet exclusiveFrames(ChunkKeys keys, ArtifactStore store) {
        return CrowdFinder.tinyFrames(store, keys.ofChunks());
    }

    /** To be called after that of motion. */
    @Override
    public StepStats run(Step step, ChunkKeys keys, FrameRange frames, Host host, StepProgress progress) {
        VideoInfo video = keys.video();
        ArtifactStore store = host.store();
        return new CrowdFinder(
                        store,
                        host.runner(),
                        network,
                        video,
                        VideoIndex.seconds(video, store),
                        keys.config().instances().movingOnly())
                .process(
                        keys.ofChunks(),
                        keys.of(motion).ofChunks(),
                        new Shots(store, keys.shots()).starts(),
                        () -> host.videos().apply(video),
                        progress);
    }
}
