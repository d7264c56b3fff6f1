package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;

/**
 * Self-training: predictions of a trained model become the labels that the next one is trained on.
 *
 * @param minAgreement not used any more; it stays because it is part of job ids
 */
@Section("rounds")
public record RoundsConfig(
        @Setting(
                value = "maximum number of self-training rounds; each round after the first trains on pseudo-labels"
                        + " that the previous model predicts",
                min = 1,
                max = 20)
        int count,

        @Setting(value = "minimum confidence for a predicted track to become a pseudo-label", min = 0, max = 1)
        double minConfidence,

        double minAgreement,

        @Setting(
                value = "minimum score on held-back confirmed tracks for a model to pass its check; 0.55 by"
                        + " default for self-train",
                min = 0,
                max = 1)
        @Added
        double minScore,

        @Setting("for self-train: whether a mirrored copy of each video is labelled too, and must agree with a"
                + " pseudo-label to confirm it; true by default for self-train")
        @Added
        boolean mirroredCopy,

        @Setting(
                value = "for self-train: the number of clips that each round labels; 0 = all videos are labelled",
                min = 0,
                max = 10_000)
        @Added
        int sample)
        implements Strict {
    public static final RoundsConfig DEFAULT = new RoundsConfig(1, 0.5, 0.3, 0, /* mirroredCopy= */ false, 0);
}
