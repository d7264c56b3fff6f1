package io.flowcut.workflows.config;

import io.flowcut.workflows.config.Settings.Section;
import io.flowcut.workflows.config.Settings.Setting;
import io.flowcut.workflows.upgrade.Added;
import io.flowcut.workflows.upgrade.Strict;

/**
 * Optimization: how long, how fast and on what a model is trained. The defaults are the preset dinov2.
 *
 * @param backboneRate factor of the learning rate in the backbone
 * @param weightDecay decoupled weight decay of AdamW
 * @param warmupSteps steps in which the learning rate grows from 0; at most half of a training
 * @param schedule how the learning rate falls after the warmup: "constant" = not at all, "cosine" = as a half cosine to 0,
 *     "step" = to a tenth at 0.9 of the steps, as in the paper
 * @param clipNorm norm that the gradient of all weights is scaled down to; 0 = not
 * @param logSteps steps between two points of the curves of the training
 * @param lossPoints points that a mask is compared on in the loss
 */
@Section("training")
public record TrainingLoopConfig(
        @Setting(value = "optimizer steps per round", min = 1, max = 10_000_000)
        int steps,

        @Setting(value = "clips per batch", min = 1, max = 1024)
        int batch,

        @Setting(value = "batches whose gradients are summed for one optimizer step", min = 1, max = 1024)
        int accumulation,

        @Setting(value = "learning rate of AdamW after the warmup", min = 1e-8, max = 1)
        double learningRate,

        double backboneRate,
        double weightDecay,
        int warmupSteps,
        String schedule,
        double clipNorm,

        @Setting(
                value = "floating-point precision; auto = fp16 on a GPU; a CPU always computes in fp32",
                oneOf = {"auto", "fp32", "fp16"})
        String precision,

        @Setting(
                value = "device that the model is trained on; auto = the first usable GPU, or else the CPU",
                form = Settings.Form.DEVICE)
        String device,

        @Setting(
                value = "random seed of the initial weights, the order of the clips and the augmentation",
                min = 0,
                max = 1e9)
        int seed,

        int clipFrames,

        @Setting(
                value = "steps between two checkpoints; a killed worker loses at most that many",
                min = 1,
                max = 1_000_000)
        int checkpointSteps,

        @Setting(value = "steps between two validations; 0 = only at the end of a round", min = 0, max = 10_000_000)
        int validationSteps,

        @Setting(
                value =
                        "validations without a better AP, or with an unchanged score on held-back tracks, after which a round stops early; 0 = never",
                min = 0,
                max = 1000)
        int patience,

        int logSteps,
        int lossPoints,

        @Setting(
                value =
                        "loss, optimizer and sampling of the default model; 0 = those that the shipped instance network was trained with, for 3000 steps in batches of 8. All other models use 0",
                min = 0,
                max = 1)
        @Added
        int recipe)
        implements Strict {
    public static final TrainingLoopConfig DEFAULT = new TrainingLoopConfig(
            2100, 4, 1, 2e-3, 1, 0.05, 30, "cosine", 1, "auto", "auto", 0, 1, 100, 0, 0, 5, 1024, 1);
}
