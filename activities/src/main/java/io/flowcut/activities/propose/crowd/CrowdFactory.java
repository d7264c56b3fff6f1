package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Unsupervised;
import io.flowcut.activities.segment.KeyFrameSegmenter;
import io.flowcut.workflows.config.PipelineConfig;
import java.util.Optional;

/** The traits of {@link CrowdProposer}, which helps the default method. */
public record CrowdFactory() implements Proposer.Factory {
    @Override
    public String name() {
        return "crowd";
    }

    @Override
    public boolean isRequested(PipelineConfig config) {
        return false;
    }

    @Override
    public boolean helps(PipelineConfig config) {
        return config.method().usesInstanceNetwork();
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
        return Optional.empty();
    }

    @Override
    public Optional<Remedies> remedies() {
        return Optional.of(Unsupervised.REMEDIES);
    }

    @Override
    public Proposer create(PipelineConfig config, Networks networks) {
        Proposer motion = Proposer.Factory.weakest().create(config, networks);
        return new CrowdProposer(config, motion, networks.instances(), KeyFrameSegmenter.ofMasks(networks.runtime()));
    }
}
