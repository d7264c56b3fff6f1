package io.flowcut.activities.propose.cuts;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Proposer.Needs;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.propose.cuts.features.FeaturesStep;
import io.flowcut.activities.propose.cuts.features.NetworkFeatures;
import io.flowcut.activities.propose.cuts.ncut.NcutStep;
import io.flowcut.activities.propose.cuts.ncut.NormalizedCut;
import io.flowcut.activities.propose.foreground.MovingTokens;
import io.flowcut.activities.segment.CrfSegmenter;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Proposes the normalised cuts of each frame, on the features of a network, as the paper does.
 *
 * @param network the identity of the features
 * @param cuts MaskCut's for the paper's features of the flow's image, and recursive ones for velocities
 */
public record CutProposer(
        PipelineConfig config,
        ModelRuntime runtime,
        Segmenter segmenter,
        String network,
        List<ModelUse> models,
        boolean asksWhatMoves,
        NormalizedCut cuts)
        implements Proposer {
    /** To be raised when records change although the network and the settings do not. */
    private static final int FEATURES_VERSION = 2;
    /** To be raised whenever the same features give other masks. */
    private static final int NCUT_VERSION = 5;

    private static final TrackingRules TRACKING = TrackingRules.EVERY_FRAME.joiningParts();

    static CutProposer of(PipelineConfig config, Networks networks) {
        ModelRuntime runtime = networks.runtime();
        Segmenter crf = CrfSegmenter.of(config, CrfSegmenter.Grid.TOKENS);
        try (NetworkFeatures features = new NetworkFeatures(config.features(), runtime)) {
            List<ModelUse> models = features.model().stream().toList();
            boolean asksWhatMoves = features.asksWhatMoves();
            return new CutProposer(
                    config,
                    runtime,
                    crf,
                    features.identity(),
                    models,
                    asksWhatMoves,
                    new NormalizedCut(config.ncut(), asksWhatMoves));
        }
    }

    @Override
    public Factory traits() {
        return new CutFactory();
    }

    @Override
    public List<Stage> stages() {
        return List.of(
                Stage.of(Step.FEATURES, Scope.CHUNK, config, (keys, chunk) -> List.of(), this::extract)
                        .after(Step.FLOW, Step.TOKENS)
                        .reading(config.features())
                        .using(models),
                Stage.of(Step.NCUT, Scope.CHUNK, config, (keys, chunk) -> List.of(key(keys, chunk)), this::cut)
                        .after(Step.FEATURES)
                        .reading(config.ncut()));
    }

    @Override
    public Needs needs() {
        return asksWhatMoves ? Needs.TWO_WAY_FLOW : Needs.FLOW;
    }

    @Override
    public TrackingRules tracking() {
        return TRACKING;
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange chunk) {
        return StepKey.of("ncut", NCUT_VERSION)
                .input(features(keys, chunk).hex())
                .config(config.ncut());
    }

    @Override
    public Optional<byte[]> illustrate(VideoKeys keys, Storage storage) {
        FrameRange chunk = keys.chunks().get(0);
        if (chunk.size() < 2 || !(segmenter instanceof CrfSegmenter)) {
            return Optional.empty();
        }
        try (FrameSource frames = VideoIndex.open(keys.video(), storage);
                Records flow = Records.open(storage.scratch(), keys.flow(chunk));
                Records features = Records.open(storage.scratch(), features(keys, chunk));
                Records cuts = Records.open(storage.artifacts(), key(keys, chunk));
                Records masks = Records.open(storage.artifacts(), segmenter.key(proposals(keys), chunk))) {
            return Optional.of(new CutStages(frames, flow, features, cuts, masks).png(config.matching()));
        }
    }

    private StepKey features(VideoKeys keys, FrameRange chunk) {
        StepKey motion = asksWhatMoves ? keys.tokens(chunk) : keys.flow(chunk);
        return StepKey.of("features", FEATURES_VERSION)
                .input(motion.hex())
                .input(network)
                .config(config.features().withoutModel());
    }

    private StepStats cut(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        Supplier<NcutStep> cutting = () -> new NcutStep(Records.open(host.scratch(), features(keys, frames)), cuts);
        return host.runner().run(key(keys, frames), frames, cutting, host.store(), progress);
    }

    private StepStats extract(VideoKeys keys, FrameRange frames, Host host, StepProgress progress) {
        Supplier<FeaturesStep> extracting = () -> new FeaturesStep(
                keys.video(),
                host.videos().apply(keys.video()),
                Records.open(host.scratch(), keys.flow(frames)),
                moving(keys, frames, host.store()).iterator(),
                new NetworkFeatures(config.features(), runtime));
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
