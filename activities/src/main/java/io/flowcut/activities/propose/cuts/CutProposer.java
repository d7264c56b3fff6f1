package io.flowcut.activities.propose.cuts;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.FramePairing;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.propose.cuts.features.FeatureExtractor;
import io.flowcut.activities.propose.cuts.features.FeaturesStep;
import io.flowcut.activities.propose.cuts.features.NetworkFeatures;
import io.flowcut.activities.propose.cuts.ncut.NcutStep;
import io.flowcut.activities.propose.motion.foreground.MovingTokens;
import io.flowcut.activities.segment.CrfSegmenter;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Proposes the normalised cuts of each frame, on the features of a network, as the paper does. */
public final class CutProposer implements Proposer {
    private static final TrackingRules TRACKING = TrackingRules.EVERY_FRAME.joiningParts();

    private final PipelineConfig config;
    private final ModelRuntime runtime;
    private final String network;
    private final List<ModelUse> models;
    private final boolean asksWhatMoves;
    private final Segmenter segmenter;

    private CutProposer(PipelineConfig config, ModelRuntime runtime) {
        this.config = config;
        this.runtime = runtime;
        segmenter = CrfSegmenter.of(config, CrfSegmenter.Grid.TOKENS, TRACKING, runtime);
        try (FeatureExtractor extractor = new NetworkFeatures(config.features(), runtime)) {
            network = extractor.identity();
            models = extractor.model().stream().toList();
            // Where flow was estimated to one side, nobody can tell what moves from what cannot be followed.
            asksWhatMoves = extractor.asksWhatMoves() && !FramePairing.isForwardOnly(config);
        }
    }

    public static Optional<Proposer> of(PipelineConfig config, Networks networks) {
        return config.plan().has(Plan.Proposer.CUTS)
                ? Optional.of(new CutProposer(config, networks.runtime()))
                : Optional.empty();
    }

    @Override
    public List<Stage> stages() {
        return List.of(
                Stage.released(config.plan(), Step.FEATURES, (keys, chunk) -> List.of(), this::extract)
                        .reading(config.features())
                        .using(models),
                Stage.released(config.plan(), Step.NCUT, (keys, chunk) -> List.of(key(keys, chunk)), this::cut)
                        .reading(config.ncut()));
    }

    @Override
    public Segmenter segmenter() {
        return segmenter;
    }

    @Override
    public TrackingRules tracking() {
        return TRACKING;
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return NcutStep.key(features(keys, chunk), config.ncut());
    }

    private StepKey features(VideoKeys keys, FrameRange chunk) {
        return FeaturesStep.key(asksWhatMoves ? keys.tokens(chunk) : keys.flow(chunk), config.features(), network);
    }

    private StepStats cut(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        Supplier<NcutStep> cutting =
                () -> new NcutStep(Records.open(host.scratch(), features(keys, frames)), config.ncut());
        return host.runner().run(key(keys, frames), frames, cutting, host.store(), progress);
    }

    private StepStats extract(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        Supplier<FeaturesStep> extracting = () -> new FeaturesStep(
                keys.video(),
                host.videos().apply(keys.video()),
                Records.open(host.scratch(), keys.flow(frames)),
                moving(keys, frames, host.store()),
                () -> new NetworkFeatures(config.features(), runtime));
        return host.runner().run(features(keys, frames), frames, extracting, host.scratch(), progress);
    }

    private List<MovingTokens> moving(VideoKeys keys, FrameRange frames, RecordStore store) {
        // A frame alone says no more than its own flow.
        if (!asksWhatMoves || frames.size() == 1) {
            return List.of();
        }
        try (Records flow = Records.open(store, keys.coarseFlow(frames));
                Records tokens = Records.open(store, keys.tokens(frames))) {
            return MovingTokens.of(flow, tokens, frames.size());
        }
    }
}
