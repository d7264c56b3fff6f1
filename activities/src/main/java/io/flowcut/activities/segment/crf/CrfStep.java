package io.flowcut.activities.segment.crf;

import io.flowcut.activities.base.step.FrameStep;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Masks of each frame at its own size, refined from its token masks. Frames without masks are not even decoded. */
public final class CrfStep implements FrameStep<CrfStep.Input> {
    /** To be raised whenever the same token masks and frames give other masks. */
    private static final int VERSION = 9;

    private final VideoInfo video;
    private final FrameSource source;
    private final Records tokenMasks;
    private final BiFunction<RgbImage, List<FrameObject>, List<FrameObject>> refiner;
    private final long bytes;
    private final FrameObjectsCodec codec = new FrameObjectsCodec();

    public record Input(int frame, List<FrameObject> masks, Optional<RgbImage> image) {}

    /**
     * @param source closed with this
     * @param tokenMasks token masks of the chunk; closed with this
     * @param refiner is called by several threads
     */
    public CrfStep(
            VideoInfo video,
            CrfConfig config,
            FrameSource source,
            Records tokenMasks,
            BiFunction<RgbImage, List<FrameObject>, List<FrameObject>> refiner) {
        this.video = video;
        this.source = source;
        this.tokenMasks = tokenMasks;
        this.refiner = refiner;
        VideoInfo worked = WorkingFrames.of(video);
        bytes = MaskRefiner.bytes(config, worked.width(), worked.height());
    }

    /**
     * The key of the masks of a chunk.
     *
     * @param tokenMasks key of its token masks
     */
    public static StepKey key(StepKey tokenMasks, CrfConfig config) {
        return StepKey.of("crf", VERSION).input(tokenMasks.hex()).config(config);
    }

    @Override
    public Input read(int frame) {
        List<FrameObject> masks = ProposalCodec.decode(tokenMasks.next());
        return new Input(frame, masks, masks.isEmpty() ? Optional.empty() : Optional.of(source.read(frame)));
    }

    @Override
    public List<byte[]> compute(List<Input> inputs) {
        return inputs.stream().map(this::refine).map(codec::encode).toList();
    }

    private FrameObjects refine(Input input) {
        List<FrameObject> masks = input.image().stream()
                .flatMap(image -> refiner.apply(image, input.masks()).stream())
                .map(mask -> mask.resized(video.width(), video.height()))
                .toList();
        return new FrameObjects(input.frame(), video.width(), video.height(), masks);
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public int place() {
        return 3;
    }

    @Override
    public void close() {
        tokenMasks.close();
        source.close();
    }
}
