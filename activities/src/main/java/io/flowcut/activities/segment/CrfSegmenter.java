package io.flowcut.activities.segment;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.flowcut.activities.base.step.Lending;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.segment.crf.MaskRefiner;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Refines masks that are given on a grid in every frame, by a dense CRF. */
public record CrfSegmenter(Grid grid, CrfConfig crf, OutlineConfig outline) implements Segmenter {
    /** To be raised whenever the same token masks and frames give other masks. */
    private static final int VERSION = 10;

    private static final FrameObjectsCodec CODEC = new FrameObjectsCodec();

    /** Refiners keep what depends on the size of the frames from chunk to chunk. With other settings, those of the last go. */
    private static final LoadingCache<CrfConfig, Lending<MaskRefiner>> REFINERS = Caffeine.newBuilder()
            .maximumSize(1)
            .executor(Runnable::run)
            .build(config -> new Lending<>(() -> new MaskRefiner(config), refiner -> {}));

    /** The size of the cells of a proposer's masks. */
    public enum Grid {
        TOKENS,
        FINE
    }

    public static CrfSegmenter of(PipelineConfig config, Grid grid) {
        return new CrfSegmenter(grid, grid == Grid.FINE ? narrowed(config.crf()) : config.crf(), config.outline());
    }

    /**
     * The paper's settings are made to move a border by a whole token. Fine masks keep more of their thin parts, in less time, with a
     * bilateral kernel that reaches less far and without the Gaussian one.
     */
    static CrfConfig narrowed(CrfConfig crf) {
        return new CrfConfig(
                crf.enabled(),
                crf.iterations(),
                crf.confidence(),
                crf.gaussianSxy(),
                0,
                0.3 * crf.bilateralSxy(),
                2 * crf.bilateralSrgb(),
                crf.bilateralCompat(),
                crf.minIou(),
                crf.maxSide(),
                crf.minScore());
    }

    @Override
    public boolean getsFineMasks() {
        return grid == Grid.FINE;
    }

    @Override
    public List<Record> settings() {
        return List.of(crf, outline);
    }

    @Override
    public StepKey key(Proposals proposals, FrameRange chunk) {
        return StepKey.of("crf", VERSION)
                .input(proposals.objects().apply(chunk).hex())
                .config(crf);
    }

    @Override
    public StepStats run(Proposals proposals, FrameRange chunk, Host host, StepProgress progress) {
        VideoInfo video = proposals.keys().video();
        VideoInfo worked = WorkingFrames.of(video);
        Supplier<MaskStep> refining = () -> new MaskStep(
                host.videos().apply(video),
                Records.open(host.store(), proposals.objects().apply(chunk)),
                MaskRefiner.bytes(crf, worked.width(), worked.height()),
                masks(
                        video,
                        getsFineMasks()
                                ? MaskRefiner.ofOutlines(crf)::process
                                : (image, masks) -> refine(crf, image, masks)));
        return host.runner().run(key(proposals, chunk), chunk, refining, host.store(), progress);
    }

    /** As {@link MaskRefiner#process}, for any thread. */
    static List<FrameObject> refine(CrfConfig crf, RgbImage image, List<FrameObject> masks) {
        return REFINERS.get(crf).with(refiner -> refiner.process(image, masks));
    }

    /** @param refiner is called by several threads */
    static MaskStep.Masks masks(VideoInfo video, BiFunction<RgbImage, List<FrameObject>, List<FrameObject>> refiner) {
        return (frame, proposals, decoding) -> {
            List<FrameObject> coarse = ProposalCodec.decode(proposals);
            RgbImage image = coarse.isEmpty() ? null : decoding.get();
            return () -> {
                List<FrameObject> masks = new ArrayList<>(image == null ? List.of() : refiner.apply(image, coarse));
                masks.replaceAll(mask -> mask.resized(video.width(), video.height()));
                return CODEC.encode(new FrameObjects(frame, video.width(), video.height(), masks));
            };
        };
    }
}
