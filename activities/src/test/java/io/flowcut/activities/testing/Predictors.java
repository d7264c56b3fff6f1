package io.flowcut.activities.testing;

import io.flowcut.activities.base.step.FrameRunner;
import io.flowcut.activities.base.step.FrameWorkers;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.label.VideoPredictor;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.config.Settings;
import java.util.List;
import java.util.Map;

/** The inference of a trained model on the CPU, as a worker has it. */
public final class Predictors {
    private static final FrameWorkers WORKERS = new FrameWorkers(2, 1 << 28);

    private Predictors() {}

    public static VideoPredictor of(
            ModelRuntime runtime, List<Trainable> architectures, Storage storage, PredictionConfig config) {
        Host host = new Host(
                storage.artifacts(),
                storage.scratch(),
                new FrameRunner(WORKERS),
                video -> VideoIndex.open(video, storage));
        return new VideoPredictor(
                host,
                Networks.of(runtime, architectures, storage.files()),
                new VideoProber(storage),
                Settings.with(PipelineConfig.DEFAULT, Map.of("prediction", config)));
    }
}
