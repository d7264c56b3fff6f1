package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Strict;

/**
 * Self-training: predictions of a trained model become the labels that the next one is trained on.
 *
 * @param minAgreement not used any more; it stays because it is part of job ids, and workers of earlier releases read it
 */
@Section("rounds")
public record RoundsConfig(
        @Setting(
                value = "maximum number of self-training rounds; each round after the first trains on pseudo-labels"
                        + " that the previous model predicts",
                min = 1,
                max = 20)
        int count,

        @Setting(value = "confidence that a predicted track must reach to become a pseudo-label", min = 0, max = 1)
        double minConfidence,

        double minAgreement)
        implements Strict {
    public static final RoundsConfig DEFAULT = new RoundsConfig(1, 0.5, 0.3);
}
