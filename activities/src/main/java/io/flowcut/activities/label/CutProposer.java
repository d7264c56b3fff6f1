package io.flowcut.activities.label;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.FramePairing;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.propose.cuts.features.FeatureExtractor;
import io.flowcut.activities.propose.cuts.features.FeaturesStep;
import io.flowcut.activities.propose.cuts.features.NetworkFeatures;
import io.flowcut.activities.propose.cuts.ncut.NcutStep;
import io.flowcut.activities.propose.motion.foreground.MovingTokens;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Proposes the normalised cuts of each frame, on the features of a network, as the paper does. */
final class CutProposer implements Proposer {
    private final PipelineConfig config;
    private final ModelRuntime runtime;
    private final String network;
    private final List<ModelUse> models;
    private final boolean asksWhatMoves;

    CutProposer(PipelineConfig config, ModelRuntime runtime) {
        this.config = config;
        this.runtime = runtime;
        try (FeatureExtractor extractor = new NetworkFeatures(config.features(), runtime)) {
            network = extractor.identity();
            models = extractor.model().stream().toList();
            // Where flow was estimated to one side, nobody can tell what moves from what cannot be followed.
            asksWhatMoves = extractor.asksWhatMoves() && !FramePairing.isForwardOnly(config);
        }
    }

    @Override
    public Plan.Traits traits() {
        return new Plan.Traits(false, false, 1, true);
    }

    @Override
    public Map<Step, List<ModelUse>> models() {
        return Map.of(Step.FEATURES, models);
    }

    @Override
    public StepKey key(ChunkKeys keys, FrameRange chunk) {
        return NcutStep.key(features(keys, chunk), config.ncut());
    }

    private StepKey features(ChunkKeys keys, FrameRange chunk) {
        return FeaturesStep.key(asksWhatMoves ? keys.tokens(chunk) : keys.flow(chunk), config.features(), network);
    }

    @Override
    public StepStats run(Step step, ChunkKeys keys, FrameRange frames, Host host, StepProgress progress) {
        StepKey features = features(keys, frames);
        if (step == Step.NCUT) {
            Supplier<NcutStep> cutting = () -> new NcutStep(Records.open(host.scratch(), features), config.ncut());
            return host.runner().run(key(keys, frames), frames, cutting, host.store(), progress);
        }
        Supplier<FeaturesStep> extracting = () -> new FeaturesStep(
                keys.video(),
                host.videos().apply(keys.video()),
                Records.open(host.scratch(), keys.flow(frames)),
                moving(keys, frames, host.store()),
                () -> new NetworkFeatures(config.features(), runtime));
        return host.runner()
                .run(features, frames, extracting, host.scratch(), progress)
                .with(models);
    }

    private List<MovingTokens> moving(ChunkKeys keys, FrameRange frames, RecordStore store) {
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
