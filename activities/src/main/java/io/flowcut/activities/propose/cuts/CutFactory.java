package io.flowcut.activities.propose.cuts;

import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Unsupervised;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import java.util.Optional;

/** The traits of {@link CutProposer}. */
public record CutFactory() implements Proposer.Factory {
    @Override
    public String name() {
        return "cuts";
    }

    @Override
    public boolean isRequested(PipelineConfig config) {
        return config.method().has(RequestedMethod.Proposer.CUTS);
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
        return Finds.WHAT_STANDS_OUT;
    }

    @Override
    public String limit() {
        return Unsupervised.LIMIT;
    }

    @Override
    public Optional<String> whyFewMasks(PipelineConfig config) {
        return Optional.of("to the network most tokens are alike (try a higher ncut.tau), or nothing moves");
    }

    @Override
    public Optional<Remedies> remedies() {
        return Optional.of(Unsupervised.REMEDIES);
    }

    @Override
    public Proposer create(PipelineConfig config, Networks networks) {
        return CutProposer.of(config, networks);
    }

    @Override
    public Optional<String> checkModel(PipelineConfig config, Networks networks) {
        String name = config.features().model();
        return Optional.of(
                name.equals(FeaturesConfig.SHIPPED)
                        ? "features: the shipped DINOv2 on "
                                + networks.runtime().describe(Engines.ONNX_RUNTIME)
                        : networks.check(name, ModelCard.Kind.FEATURES));
    }
}
