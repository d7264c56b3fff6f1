package io.flowcut.activities.training.session;

import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import io.flowcut.activities.models.mask2former.Mask2FormerLearner;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import java.util.Optional;

/** Trainings that a test has time for. */
final class TinyTraining {
    static final int HEIGHT = 64;
    static final int WIDTH = 96;

    private TinyTraining() {}

    /** The preset tiny at a small size, with so many steps, clips and batches a step. */
    static TrainingConfig config(int steps, int batch, int accumulation, int queries, int channels) {
        return config(steps, batch, accumulation, queries, channels, HEIGHT, WIDTH);
    }

    /** The preset tiny for clips of another size. */
    static TrainingConfig config(
            int steps, int batch, int accumulation, int queries, int channels, int height, int width) {
        TrainingLoopConfig loop = TrainingLoopConfig.DEFAULT;
        return new TrainingConfig(
                new NetworkConfig(
                        "tiny",
                        "",
                        height,
                        width,
                        channels,
                        4,
                        queries,
                        3,
                        64,
                        false,
                        2,
                        true,
                        false,
                        true,
                        "",
                        0,
                        /* published= */ false,
                        /* open= */ false),
                new TrainingLoopConfig(
                        steps,
                        batch,
                        accumulation,
                        1e-3,
                        1,
                        loop.weightDecay(),
                        5,
                        "constant",
                        loop.clipNorm(),
                        "auto",
                        "cpu",
                        3,
                        2,
                        100,
                        0,
                        0,
                        loop.logSteps(),
                        256,
                        0),
                TrainingConfig.DEFAULT.augmentation(),
                TrainingConfig.DEFAULT.rounds());
    }

    static DjlTrainingSession open(TrainingConfig config, ClipSource clips) {
        return open(config, clips, manager(), DataType.FLOAT32);
    }

    /** In half precision, as on a GPU; for each core is slow at it, and slower with threads that wait for each other. */
    static DjlTrainingSession openHalf(TrainingConfig config, ClipSource clips) {
        return open(config, clips, manager(), DataType.FLOAT16);
    }

    static NDManager manager() {
        return new Engines(1).load(Engines.PYTORCH).newBaseManager(ComputeDevice.CPU.djl());
    }

    /** @param manager closed with the session */
    static DjlTrainingSession open(TrainingConfig config, ClipSource clips, NDManager manager, DataType type) {
        Learner learner = new Mask2FormerLearner(config, clips, Optional.empty());
        return new DjlTrainingSession(config.loop(), learner, manager, type);
    }
}
