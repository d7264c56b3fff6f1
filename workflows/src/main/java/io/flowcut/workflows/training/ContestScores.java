package io.flowcut.workflows.training;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.flowcut.workflows.upgrade.Added;

/**
 * The AP of a new model and of the champion on the same validation segments, each in [0, 1].
 *
 * @param championVersion the number of the champion in the registry
 * @param loss names the classes and groups that the new model clearly loses, which keep it from becoming the champion; else empty
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ContestScores(
        double ap,
        double championAp,
        String championVersion,
        int segments,
        @Added String loss) {
    public ContestScores {
        loss = loss == null ? "" : loss;
    }

    /** Scores without a loss. */
    public ContestScores(double ap, double championAp, String championVersion, int segments) {
        this(ap, championAp, championVersion, segments, "");
    }
}
