package io.flowcut.activities.propose.prompts;

import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import java.util.Optional;

/** The traits of {@link PromptProposer}, and of {@link GivenProposer}, which takes its place where a model learns from the labels. */
public record PromptFactory() implements Proposer.Factory {
    @Override
    public String name() {
        return PipelineConfig.PROMPTS;
    }

    @Override
    public boolean isRequested(PipelineConfig config) {
        return config.method().has(RequestedMethod.Proposer.PROMPTS);
    }

    @Override
    public Provenance.Source source() {
        return Provenance.Source.PROMPTS;
    }

    @Override
    public Finds finds() {
        return Finds.KNOWN_OBJECTS;
    }

    @Override
    public String limit() {
        return "they show the objects that were given as prompts, and others may be missing";
    }

    @Override
    public Optional<String> whyFewMasks(PipelineConfig config) {
        return config.prompts().learn()
                ? Optional.empty()
                : Optional.of("the prompts have few objects, or SAM lost them");
    }

    @Override
    public Optional<Remedies> remedies() {
        return Optional.empty();
    }

    @Override
    public Proposer create(PipelineConfig config, Networks networks) {
        ModelRuntime runtime = networks.runtime();
        return config.prompts().learn()
                ? GivenProposer.of(config, runtime)
                : new PromptProposer(config, runtime, KeyFrameSegmenter.ofBoxes(config.outline(), runtime));
    }
}
