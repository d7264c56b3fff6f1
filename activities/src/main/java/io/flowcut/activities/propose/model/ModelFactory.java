package io.flowcut.activities.propose.model;

import io.flowcut.activities.method.ModelNames;
import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.method.Remedy;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import java.util.List;
import java.util.Optional;

/** The traits of {@link ModelProposer}. */
public record ModelFactory() implements Proposer.Factory {
    private static final Remedy TRAINING = new Remedy("training on more frames of such footage");

    @Override
    public String name() {
        return PipelineConfig.MODEL;
    }

    @Override
    public boolean isRequested(PipelineConfig config) {
        return config.method().has(RequestedMethod.Proposer.MODEL);
    }

    @Override
    public String label(PipelineConfig config) {
        return name() + " " + ModelNames.of(config.prediction().model());
    }

    /** Releases up to 0.8.0 did not name the model. */
    @Override
    public boolean isCalled(String label) {
        return label.equals(name()) || label.startsWith(name() + " ");
    }

    @Override
    public Provenance.Source source() {
        return Provenance.Source.TRAINED_MODEL;
    }

    @Override
    public Finds finds() {
        return Finds.KNOWN_OBJECTS;
    }

    @Override
    public String limit() {
        return "they show what a trained model found, and objects unlike those of its dataset may be missing";
    }

    @Override
    public Optional<String> whyFewMasks(PipelineConfig config) {
        return Optional.of("the model does not know such objects, or prediction.minScore is too high");
    }

    @Override
    public Optional<Remedies> remedies() {
        return Optional.of(new Remedies(
                List.of(new Remedy("a lower prediction.minScore"), TRAINING),
                List.of(Remedy.COUNT, new Remedy("a higher prediction.rate")),
                List.of(TRAINING)));
    }

    @Override
    public Proposer create(PipelineConfig config, Networks networks) {
        return new ModelProposer(config, networks);
    }

    @Override
    public Optional<String> checkModel(PipelineConfig config, Networks networks) {
        String name = config.prediction().model();
        return Optional.of("prediction: " + name + " on "
                + networks.runtime().describe(networks.trained().check(name)));
    }
}
