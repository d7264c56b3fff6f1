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

/**
 * Masks of each frame at its own size, refined from its token masks. Frames without masks are not even decoded.
 *
 * @param source closed with this
 * @param tokenMasks token masks of the chunk; closed with this
 * @param refiner is called by several threads
 */
public record CrfStep(
        VideoInfo video,
        CrfConfig config,
        FrameSource source,
        Records tokenMasks,
        BiFunction<RgbImage, List<FrameObject>, List<FrameObject>> refiner)
        implements FrameStep<CrfStep.Input> {
    /** To be raised whenever the same token masks and frames give other masks. */
    private static final int VERSION = 9;

    private static final FrameObjectsCodec CODEC = new FrameObjectsCodec();

    public record Input(int frame, List<FrameObject> masks, Optional<RgbImage> image) {}

    /** The key of the masks of a chunk whose token masks have this key. */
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
        return inputs.stream().map(this::refine).map(CODEC::encode).toList();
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
        VideoInfo worked = WorkingFrames.of(video);
        return MaskRefiner.bytes(config, worked.width(), worked.height());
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
