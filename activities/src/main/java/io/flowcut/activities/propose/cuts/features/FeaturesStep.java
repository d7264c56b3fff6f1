package io.flowcut.activities.propose.cuts.features;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.flow.FlowCodec;
import io.flowcut.activities.propose.foreground.MovingTokens;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.video.VideoInfo;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Token features of each frame of a chunk, from its image and its flow. It closes what it is given. */
public final class FeaturesStep implements FrameStep<FrameContext> {
    /** Bytes a pixel of a frame in work: images, flow as numbers of four bytes, and the planes of the descriptor. */
    private static final long BYTES_PER_PIXEL = 96;

    private final VideoInfo video;
    private final FrameSource source;
    private final Records flow;
    private final Iterator<MovingTokens> moving;
    private final FeatureExtractor extractor;

    /** @param moving what moves in each frame; empty where the extractor does not {@linkplain NetworkFeatures#asksWhatMoves ask} */
    public FeaturesStep(
            VideoInfo video,
            FrameSource source,
            Records flow,
            Iterator<MovingTokens> moving,
            FeatureExtractor extractor) {
        this.video = WorkingFrames.of(video);
        this.source = source;
        this.flow = flow;
        this.moving = moving;
        this.extractor = extractor;
    }

    @Override
    public FrameContext read(int frame) {
        Optional<MovingTokens> known = moving.hasNext() ? Optional.of(moving.next()) : Optional.empty();
        return new FrameContext(source.read(frame), FlowCodec.decode(flow.next()), known);
    }

    @Override
    public List<byte[]> compute(List<FrameContext> inputs) {
        return extractor.extractAll(inputs).stream().map(FrameFeatures::encode).toList();
    }

    @Override
    public long bytes() {
        return BYTES_PER_PIXEL * video.width() * video.height();
    }

    @Override
    public int batch() {
        return extractor.batch(video.width(), video.height());
    }

    @Override
    public boolean sideBySide() {
        return extractor.sideBySide();
    }

    @Override
    public int place() {
        return 1;
    }

    @Override
    public void close() {
        extractor.close();
        flow.close();
        source.close();
    }
}
