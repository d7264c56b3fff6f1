package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.method.Provenance;
import io.flowcut.activities.method.Remedies;
import io.flowcut.activities.method.Remedy;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Unsupervised;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import java.util.List;
import java.util.Optional;

/** The traits of {@link FixedProposer}. */
public record FixedFactory() implements Proposer.Factory {
    private static final String LABEL = "background subtraction";
    /** Counted individuals are always found by subtraction. */
    private static final Remedy MOTION = new Remedy(
            "--set fixed.camera=never", (video, config) -> config.fixed().count() > 0);

    private static final Remedy LEARNING = new Remedy("--learn-from");
    private static final Remedy ARENA = new Remedy("--region around the arena", Remedy.REGION.inUse());

    @Override
    public String name() {
        return "fixed";
    }

    @Override
    public boolean isRequested(PipelineConfig config) {
        return config.method().has(RequestedMethod.Proposer.FIXED);
    }

    @Override
    public boolean helps(PipelineConfig config) {
        return config.method().choosesForEachShot();
    }

    @Override
    public String label(PipelineConfig config) {
        return LABEL;
    }

    @Override
    public boolean isCalled(String label) {
        return label.equals(LABEL);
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
        return Optional.of(new Remedies(
                List.of(MOTION, Remedy.REGION, Remedy.PROMPTS),
                List.of(MOTION, Remedy.COUNT, LEARNING),
                List.of(MOTION, ARENA, Remedy.COUNT, LEARNING)));
    }

    @Override
    public Proposer create(PipelineConfig config, Networks networks) {
        return new FixedProposer(config, networks.instances());
    }
}
