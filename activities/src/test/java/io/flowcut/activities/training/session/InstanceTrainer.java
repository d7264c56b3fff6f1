package io.flowcut.activities.training.session;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.solo.FrozenBackbone;
import io.flowcut.activities.models.solo.SoloLearner;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.training.input.DatasetClips;
import io.flowcut.workflows.config.AugmentationConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Trains the shipped instance network for {@code tools/models/make_shipped.py}. It is the default model from random weights, but without the
 * augmentation of {@code flowcut train}, which would paste the half-hidden objects of the composites as whole ones.
 */
public final class InstanceTrainer {
    private static final AugmentationConfig COLOURS_ALONE = new AugmentationConfig(0, 1, 1, 0, 0.15);

    /** Room for the encoded images that are shown again. */
    private static final long SCRATCH_BYTES = 2L << 30;

    private InstanceTrainer() {}

    /** @param arguments a dataset, the height and the width of its images, the number of steps, and the folder to write into */
    public static void main(String[] arguments) {
        TrainingConfig config =
                config(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]), Integer.parseInt(arguments[3]));
        Path out = Path.of(arguments[4]);
        ModelRuntime runtime = new ModelRuntime(Runtimes.CPU.cache(), "cpu", 0);
        StorageOptions options = new StorageOptions(
                out.resolve("artifacts").toString(),
                "",
                "",
                false,
                "",
                0,
                out.resolve("scratch"),
                SCRATCH_BYTES,
                Set.of());
        try (Storage storage = new Storage(options);
                ClipSource clips = DatasetClips.open(arguments[0], config, storage, Runtimes.OBJECTNESS);
                DjlTrainingSession session = DjlTrainingSession.open(
                        runtime.engines(),
                        config.loop(),
                        new SoloLearner(
                                config, clips, FrozenBackbone.shipped(), Optional.empty(), runtime, storage.scratch()),
                        ComputeDevice.CPU)) {
            while (session.step() < config.loop().steps()) {
                session.advance();
            }
            session.exportModel(out.resolve("model"));
        }
    }

    /** The first recipe has dropout, without which the head would learn the few pasted objects by heart. */
    private static TrainingConfig config(int height, int width, int steps) {
        TrainingConfig usual = TrainingConfig.DEFAULT;
        return new TrainingConfig(
                Settings.with(usual.network().sized(height, width), Map.of("head", "random")),
                Settings.with(usual.loop(), Map.of("steps", steps, "batch", 8, "recipe", 0)),
                COLOURS_ALONE,
                usual.rounds());
    }
}
