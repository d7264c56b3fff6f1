package io.flowcut.activities.propose.motion;

import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Unsupervised;
import io.flowcut.activities.segment.CrfSegmenter;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import java.util.Optional;

/** The traits of {@link MotionProposer}, the default. */
public record MotionFactory() implements Proposer.Factory {
    @Override
    public String name() {
        return "motion";
    }

    @Override
    public boolean isRequested(PipelineConfig config) {
        return config.method().has(RequestedMethod.Proposer.MOTION);
    }

    @Override
    public String label(PipelineConfig config) {
        return config.features().name();
    }

    @Override
    public Provenance.Source source() {
        return Provenance.Source.VIDEO_ALONE;
    }

    @Override
    public Finds finds() {
        return Finds.ALL_THAT_MOVES;
    }

    @Override
    public String limit() {
        return Unsupervised.LIMIT;
    }

    @Override
    public Optional<String> whyFewMasks(PipelineConfig config) {
        return Optional.of(Unsupervised.WHY_FEW_MASKS);
    }

    @Override
    public Optional<Remedies> remedies() {
        return Optional.of(Unsupervised.REMEDIES);
    }

    @Override
    public Proposer create(PipelineConfig config, Networks networks) {
        return new MotionProposer(config, networks.fusion(), CrfSegmenter.of(config, CrfSegmenter.Grid.FINE));
    }

    @Override
    public Optional<String> checkModel(PipelineConfig config, Networks networks) {
        return config.method().usesObjectness()
                ? Optional.of("objectness and fusion: on " + networks.runtime().describe(Engines.ONNX_RUNTIME))
                : Optional.empty();
    }
}
