package io.flowcut.activities.label;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.propose.motion.ObjectFinder;
import io.flowcut.activities.shots.Shots;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;

/** Proposes what moves by itself in a whole shot, and by default what looks like an object as well. */
record MotionProposer(Plan plan, FusionNetwork fusion) implements Proposer {
    /** A mask scores its mean foreground probability. Even junk has more than 0.5 of it, so the square is closer to the IoU. */
    static final Plan.Traits TRAITS = new Plan.Traits(true, false, 2, true);

    @Override
    public Plan.Traits traits() {
        return TRAITS;
    }

    @Override
    public StepKey key(ChunkKeys keys, FrameRange chunk) {
        String network = plan.usesObjectness() ? ShippedModel.FUSION.use().sha256() : "";
        return ObjectFinder.key(
                keys.tokens(keys.wholeVideo()), network, plan.config().instances(), chunk);
    }

    @Override
    public StepStats run(Step step, ChunkKeys keys, FrameRange frames, Host host, StepProgress progress) {
        return new ObjectFinder(
                        host.store(), host.runner(), fusion, plan.config().instances())
                .process(
                        keys.ofChunks(),
                        new Shots(host.store(), keys.shots()).starts(),
                        () -> host.videos().apply(keys.video()),
                        progress);
    }
}
