package io.flowcut.activities.flow;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.Lending;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Flow of each frame to both sides, or to the later frame alone; then the last frame of the video, which has no later one,
 * gets the flow to the earlier frame.
 */
public final class FlowStep implements FrameStep<FlowStep.Pairs> {
    /** To be raised when records change although estimator and configuration do not. */
    private static final int VERSION = 2;
    /**
     * Bytes a pixel of a frame in work: its image, which its neighbours hold as well, fields to both sides, what DIS
     * holds for them in native memory, and the record.
     */
    private static final long BYTES_PER_PIXEL = 64;

    private final VideoInfo video;
    private final FramePairing pairing;
    private final FrameSource source;
    private final PairFrames<RgbImage> frames;
    private final Lending<FlowEstimator> estimators;

    /** The pairs of one frame whose flow is wanted. */
    public record Pairs(Optional<ImagePair> forward, Optional<ImagePair> backward) {}

    /** The source and the estimators, each of which is used by one thread at a time, are closed with this. */
    public FlowStep(
            VideoInfo video,
            FrameRange chunk,
            FramePairing pairing,
            FrameSource source,
            Supplier<? extends FlowEstimator> estimator) {
        this.video = WorkingFrames.of(video);
        this.source = source;
        this.pairing = pairing;
        frames = new PairFrames<>(source::read, pairing, chunk);
        estimators = new Lending<>(estimator::get, FlowEstimator::close);
    }

    /** @param estimator its {@linkplain FlowEstimator#identity identity} */
    public static StepKey key(
            VideoInfo video, FrameRange chunk, PipelineConfig config, String estimator, boolean forwardOnly) {
        return StepKey.of("flow", VERSION)
                .input(video.digest())
                .frames(chunk)
                .input(estimator)
                .input(forwardOnly ? "forward" : "both sides")
                .config(config.flow().withoutModel());
    }

    @Override
    public Pairs read(int frame) {
        Optional<ImagePair> forward = pair(frame, pairing.next(frame));
        Pairs pairs = new Pairs(forward, pair(frame, pairing.estimatedBack(frame)));
        frames.done(frame);
        return pairs;
    }

    private Optional<ImagePair> pair(int frame, OptionalInt target) {
        return target.isEmpty()
                ? Optional.empty()
                : Optional.of(new ImagePair(frames.get(frame), frames.get(target.getAsInt())));
    }

    /** Estimates all pairs of the frames at a time. */
    @Override
    public List<byte[]> compute(List<Pairs> inputs) {
        List<ImagePair> wanted = inputs.stream()
                .flatMap(input -> Stream.concat(input.forward().stream(), input.backward().stream()))
                .toList();
        Iterator<FlowField> fields =
                estimators.with(one -> one.estimateAll(wanted)).iterator();
        List<byte[]> records = new ArrayList<>(inputs.size());
        for (Pairs input : inputs) {
            Optional<FlowField> forward = input.forward().map(pair -> fields.next());
            Optional<FlowField> backward = input.backward().map(pair -> fields.next());
            records.add(FlowCodec.encode(new FlowPair(forward, backward)));
        }
        return records;
    }

    @Override
    public long bytes() {
        return BYTES_PER_PIXEL * video.width() * video.height();
    }

    @Override
    public int batch() {
        int pairs = estimators.with(one -> one.batch(video.width(), video.height()));
        return Math.max(1, pairs / (pairing.forwardOnly() ? 1 : 2));
    }

    @Override
    public boolean sideBySide() {
        return estimators.with(FlowEstimator::sideBySide);
    }

    @Override
    public void close() {
        estimators.close();
        source.close();
    }
}
