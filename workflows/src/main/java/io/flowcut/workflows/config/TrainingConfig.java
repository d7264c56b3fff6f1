package io.flowcut.workflows.config;

import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;

/** Everything that decides what a training computes; it travels in the request. */
public record TrainingConfig(
        NetworkConfig network,
        TrainingLoopConfig loop,
        AugmentationConfig augmentation,
        RoundsConfig rounds,
        @Added TrainerConfig trainer)
        implements Strict {
    /** The input size of a network is a multiple of it. */
    public static final int STRIDE = 32;

    public static final TrainingConfig DEFAULT = new TrainingConfig(
            NetworkConfig.DEFAULT, TrainingLoopConfig.DEFAULT, AugmentationConfig.DEFAULT, RoundsConfig.DEFAULT);

    public TrainingConfig {
        trainer = trainer == null ? TrainerConfig.DEFAULT : trainer;
    }

    /** The settings for one of FlowCut's own models. */
    public TrainingConfig(
            NetworkConfig network, TrainingLoopConfig loop, AugmentationConfig augmentation, RoundsConfig rounds) {
        this(network, loop, augmentation, rounds, TrainerConfig.DEFAULT);
    }

    /**
     * Checks what a range cannot say; called once before a training begins.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type Config that names the key, its value and what is allowed
     */
    public void checkSizes() {
        checkSize("network.height", network.height());
        checkSize("network.width", network.width());
    }

    private static void checkSize(String key, int pixels) {
        if (pixels % STRIDE != 0) {
            throw Settings.invalid(key, pixels, "a multiple of " + STRIDE);
        }
    }
}
