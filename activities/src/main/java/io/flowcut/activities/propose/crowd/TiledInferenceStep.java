package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;

/** The network's instances in each key frame of a part, whose frames it counts from 0. */
final class TiledInferenceStep implements FrameStep<TiledInferenceStep.Input> {
    /** Weaker instances continue no track. */
    static final double WEAKEST = 0.25;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    private final InstanceNetwork network;
    private final VideoInfo video;
    private final TileLayout look;
    private final FrameRange part;
    private final FrameSource source;

    /** @param image the window of a key frame */
    record Input(int frame, Optional<RgbImage> image) {}

    /** @param source closed with this */
    TiledInferenceStep(InstanceNetwork network, VideoInfo video, TileLayout look, FrameRange part, FrameSource source) {
        this.network = network;
        this.video = video;
        this.look = look;
        this.part = part;
        this.source = source;
    }

    @Override
    public Input read(int index) {
        int frame = part.first() + index;
        return new Input(
                frame,
                look.isKeyFrame(index, part.size())
                        ? Optional.of(source.read(frame).cut(look.window()))
                        : Optional.empty());
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        return inputs.stream()
                .map(input -> CODEC.encode(input.image()
                        .map(image ->
                                new FrameObjects(input.frame(), video.width(), video.height(), instances(image)))))
                .toList();
    }

    private List<FrameObject> instances(RgbImage image) {
        Box window = look.window();
        return network.detect(image, look.rows(), look.columns(), WEAKEST).stream()
                .map(one -> one.with(one.mask().placed(window.left(), window.top(), video.width(), video.height())))
                .toList();
    }

    /** One key frame in each, so that they are computed side by side. */
    @Override
    public int batch() {
        return look.step();
    }

    /** The image, its window, the owner of each pixel and the network's buffers, shared among the frames of a step. */
    @Override
    public long bytes() {
        return (14L * video.width() * video.height() + (64 << 20)) / look.step();
    }

    @Override
    public int place() {
        return 2;
    }

    @Override
    public void close() {
        source.close();
    }
}
