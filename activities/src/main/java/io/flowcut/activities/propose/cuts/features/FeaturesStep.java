package io.flowcut.activities.propose.cuts.features;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.Lending;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.FlowCodec;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.propose.motion.foreground.MovingTokens;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Token features of each frame, from its image and its flow. */
public final class FeaturesStep implements FrameStep<FeaturesStep.Input> {
    /** To be raised when records change although extractor and configuration do not. */
    private static final int VERSION = 2;
    /** Bytes a pixel of a frame in work: images, flow as numbers of four bytes, and the planes of the descriptor. */
    private static final long BYTES_PER_PIXEL = 96;

    private final VideoInfo video;
    private final FrameSource source;
    private final Records flow;
    private final Iterator<MovingTokens> moving;
    private final Lending<FeatureExtractor> extractors;

    /** A frame; its flow as the record, which is half as large as the fields; and what moves, where that is known. */
    public record Input(RgbImage frame, byte[] flow, Optional<MovingTokens> moving) {}

    /**
     * @param source closed with this
     * @param flow flow of the chunk; closed with this
     * @param moving what moves in each frame of the chunk; none where the extractor does not {@linkplain
     *     FeatureExtractor#asksWhatMoves ask}
     * @param extractor makes extractors, which are used by one thread at a time and closed with this
     */
    public FeaturesStep(
            VideoInfo video,
            FrameSource source,
            Records flow,
            List<MovingTokens> moving,
            Supplier<? extends FeatureExtractor> extractor) {
        this.video = WorkingFrames.of(video);
        this.source = source;
        this.flow = flow;
        this.moving = moving.iterator();
        extractors = new Lending<>(extractor::get, FeatureExtractor::close);
    }

    /**
     * The key of the features of a chunk.
     *
     * @param motion key of its flow, or of what follows from that and says what moves
     * @param extractor its {@linkplain FeatureExtractor#identity identity}
     */
    public static StepKey key(StepKey motion, FeaturesConfig config, String extractor) {
        return StepKey.of("features", VERSION)
                .input(motion.hex())
                .input(extractor)
                .config(config.withoutModel());
    }

    @Override
    public Input read(int frame) {
        return new Input(
                source.read(frame), flow.next(), moving.hasNext() ? Optional.of(moving.next()) : Optional.empty());
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        List<FrameContext> contexts = inputs.stream()
                .map(input -> new FrameContext(input.frame(), FlowCodec.decode(input.flow()), input.moving()))
                .toList();
        return extractors.with(one -> one.extractAll(contexts)).stream()
                .map(FrameFeatures::encode)
                .toList();
    }

    @Override
    public long bytes() {
        return BYTES_PER_PIXEL * video.width() * video.height();
    }

    @Override
    public int batch() {
        return extractors.with(one -> one.batch(video.width(), video.height()));
    }

    @Override
    public boolean sideBySide() {
        return extractors.with(FeatureExtractor::sideBySide);
    }

    @Override
    public int place() {
        return 1;
    }

    @Override
    public void close() {
        extractors.close();
        flow.close();
        source.close();
    }
}
