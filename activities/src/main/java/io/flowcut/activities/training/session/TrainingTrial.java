package io.flowcut.activities.training.session;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.trained.ClipFrames;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.TrainedModels;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.training.StepReport;
import org.jspecify.annotations.Nullable;

/** Trains a model on drawn clips and predicts with it, to test a device. For one thread at a time. */
public final class TrainingTrial implements AutoCloseable {
    private final TrainingConfig config;
    private final ModelRuntime runtime;
    private final Storage storage;
    private @Nullable TrainingSession session;

    /**
     * @param runtime on the device that the settings name
     * @param storage its scratch folder must be empty, or a backbone's results on another device would be reused
     */
    public TrainingTrial(TrainingConfig config, ModelRuntime runtime, Storage storage) {
        this.config = config;
        this.runtime = runtime;
        this.storage = storage;
    }

    /** The frames of a step. */
    public int frames() {
        return config.loop().batch()
                * config.loop().accumulation()
                * config.loop().clipFrames();
    }

    /** Takes a step, and returns its loss and the norm of its gradients. The first step adds the best score that its model predicts. */
    public float[] step() {
        if (session == null) {
            ClipSource clips = clips(config.network().width(), config.network().height());
            Learner learner = Architectures.trainable(config.network()).learner(config, clips, runtime, storage);
            session =
                    DjlTrainingSession.open(runtime.engines(), config.loop(), learner, runtime.device(Engines.PYTORCH));
        }
        StepReport report = session.advance();
        double score = report.step() == 1 ? bestScore(session) : 0;
        return new float[] {(float) report.loss(), (float) report.gradientNorm(), (float) score};
    }

    private ClipSource clips(int width, int height) {
        return new DrawnClips(config.loop().clipFrames(), width, height);
    }

    private double bestScore(TrainingSession trained) {
        // A learner may have closed the runtime that it was given.
        try (WorkFolder folder = new WorkFolder();
                ModelRuntime inference = new ModelRuntime(
                        runtime.cache(),
                        config.loop().device(),
                        runtime.engines().threads())) {
            trained.exportModel(folder.path());
            TrainedModels models = new TrainedModels(
                    inference, Architectures.TRAINABLE, new ObjectnessNetwork(inference), storage.files());
            try (Lease<InstanceModel> lease =
                    models.find(folder.path().toString()).open()) {
                InstanceModel model = lease.model();
                ClipFrames clip = clips(model.width(), model.height()).clip(0).images();
                return model.predict(clip, model.width(), model.height(), /* minScore= */ 0).get(0).stream()
                        .mapToDouble(FrameObject::score)
                        .max()
                        .orElse(0);
            }
        }
    }

    @Override
    public void close() {
        if (session != null) {
            session.close();
        }
    }
}
