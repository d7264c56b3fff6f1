package io.flowcut.activities.propose.motion;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Proposer.Needs;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.CrfSegmenter;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.List;
import java.util.Optional;

/** Proposes what moves by itself in a whole shot, and by default what looks like an object as well. */
public record MotionProposer(PipelineConfig config, FusionNetwork fusion, Segmenter segmenter) implements Proposer {
    /** A mask scores its mean foreground probability. Even junk has more than 0.5 of it, so the square is closer to the IoU. */
    public static final TrackingRules TRACKING =
            TrackingRules.EVERY_FRAME.joiningParts().withScorePower(2);

    private static final int VERSION = 27;

    public static Optional<Proposer> of(PipelineConfig config, Networks networks) {
        if (!config.method().has(RequestedMethod.Proposer.MOTION)) {
            return Optional.empty();
        }
        Segmenter crf = CrfSegmenter.of(config, CrfSegmenter.Grid.FINE);
        return Optional.of(new MotionProposer(config, networks.fusion(), crf));
    }

    @Override
    public String name() {
        return "motion";
    }

    @Override
    public List<Stage> stages() {
        return List.of(
                Stage.of(Step.OBJECTS, Scope.VIDEO, config, (keys, chunk) -> List.of(key(keys, chunk)), this::find)
                        .after(Step.FLOW, Step.TOKENS)
                        .reading(config.features(), config.instances()));
    }

    /** The objects of a chunk depend on the whole video. */
    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        String network =
                config.method().usesObjectness() ? ShippedModel.FUSION.use().sha256() : "";
        return StepKey.of(Shots.STEP, VERSION)
                .input(keys.tokens(keys.wholeVideo()).hex())
                .input(network)
                .config(config.instances().ofMotion())
                .frames(chunk);
    }

    @Override
    public Needs needs() {
        return Needs.FAST_FLOW;
    }

    @Override
    public TrackingRules tracking() {
        return TRACKING;
    }

    private StepStats find(VideoKeys keys, FrameRange video, Host host, StepProgress progress) {
        return new ObjectFinder(host, fusion, config.instances())
                .process(keys, chunk -> key(keys, chunk), new Shots(host.store(), keys).starts(), progress);
    }
}
