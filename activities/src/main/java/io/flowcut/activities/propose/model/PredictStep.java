package io.flowcut.activities.propose.model;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.runtime.Lease;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.InstanceModel.Predictor;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;

/** The objects of each frame by a trained model. */
public final class PredictStep<I> implements FrameStep<I> {

    /** To be raised whenever the same model and frames give other objects. */
    private static final int VERSION = 7;

    private final Lease<InstanceModel> lease;
    private final Predictor<I> predictor;
    private final FrameSource source;
    private final int batch;

    /**
     * @param source closed with this, as is the lease
     * @param batch frames that pass through the model at a time
     */
    public PredictStep(Lease<InstanceModel> lease, Predictor<I> predictor, FrameSource source, int batch) {
        this.lease = lease;
        this.predictor = predictor;
        this.source = source;
        this.batch = batch;
    }

    public static PredictStep<?> of(
            Lease<InstanceModel> lease, VideoInfo video, PredictionConfig config, FrameSource source) {
        return new PredictStep<>(
                lease,
                lease.model().predictor(WorkingFrames.of(video), source::read, config.minScore()),
                source,
                config.batch());
    }

    /**
     * The key of the token masks of a chunk.
     *
     * @param model digest of the model
     */
    public static StepKey key(VideoInfo video, FrameRange chunk, PredictionConfig config, String model) {
        // Not where the model lies, nor how many frames it gets.
        return StepKey.of("predict", VERSION)
                .input(video.digest())
                .frames(chunk)
                .input(model)
                .config(new PredictionConfig("", 1, config.minScore(), 0));
    }

    @Override
    public I read(int frame) {
        return predictor.read(frame);
    }

    @Override
    public List<byte[]> compute(List<I> inputs) {
        return predictor.predict(inputs).stream()
                .map(objects -> ProposalCodec.encode(
                        lease.model().width(), lease.model().height(), objects))
                .toList();
    }

    @Override
    public int batch() {
        return batch;
    }

    @Override
    public long bytes() {
        return predictor.bytes();
    }

    /** A model that sees clips takes the device, or all cores. */
    @Override
    public boolean sideBySide() {
        return lease.model().summary().seesSingleFrames();
    }

    @Override
    public int place() {
        return 2;
    }

    @Override
    public void close() {
        try (lease;
                source) {
            predictor.close();
        }
    }
}
