package io.flowcut.activities.segment;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.segment.sam.Shot;
import io.flowcut.activities.segment.sam.ShotMasks;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackBuilder;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.VideoMatching;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Lets SAM 2.1 track objects through windows of frames, shot by shot, prompted with the masks of the CRF.
 *
 * @param found the model of this name, which is looked for at its first use
 */
record SamTrackingSegmenter(
        CrfSegmenter crf, String name, Supplier<ModelFolder> found, TrackingRules tracking, ModelRuntime runtime)
        implements Segmenter {
    /** To be raised whenever the same masks and frames give another result. */
    private static final int VERSION = 7;

    /** Pixels that images are reduced to, for all those of a shot are in memory. */
    private static final double MOST_PIXELS = 1024 * 576;

    /** Memory for the crops and memories that SAM keeps, and for the flow of a span. */
    private static final long KEPT_BYTES = ShotMasks.KEPT_BYTES + (100L << 20);

    /** Not the user's: other settings of the matching are not to ask SAM again. */
    private static final MatchingConfig MATCHING = MatchingConfig.DEFAULT;

    private static final FrameObjectsCodec CODEC = new FrameObjectsCodec();

    @Override
    public boolean getsFineMasks() {
        return crf.getsFineMasks();
    }

    @Override
    public Optional<String> sam() {
        return Optional.of(name);
    }

    @Override
    public List<ModelUse> models() {
        return List.of(found.get().use());
    }

    @Override
    public List<Record> settings() {
        return crf.settings();
    }

    @Override
    public boolean storesChunks() {
        return false;
    }

    @Override
    public StepKey keyOfChunk(Proposals proposals, FrameRange chunk) {
        return crf.key(proposals, chunk);
    }

    @Override
    public StepKey key(Proposals proposals, FrameRange window) {
        StepKey key = StepKey.of("outline", VERSION).frames(window);
        try (FlowEstimator flow = new DisFlow(FlowConfig.DEFAULT)) {
            key = key.input(found.get().identity() + "-" + flow.identity());
        }
        key = key.input("tracks " + VideoMatching.VERSION)
                .input(proposals.keys().shots().hex());
        for (FrameRange chunk : proposals.keys().chunksOf(window)) {
            key = key.input(crf.key(proposals, chunk).hex());
        }
        return key;
    }

    @Override
    public StepStats run(Proposals proposals, FrameRange window, Host host, StepProgress progress) {
        VideoInfo video = proposals.keys().video();
        double refining = 0;
        for (FrameRange chunk : proposals.keys().chunksOf(window)) {
            refining += crf.run(proposals, chunk, host, progress).seconds();
        }
        long pixels = (long) Math.min(MOST_PIXELS, (double) video.width() * video.height());
        long bytes = KEPT_BYTES + 3L * window.size() * pixels;
        Function<IntConsumer, List<byte[]>> segmenting = finished -> segment(proposals, window, host, finished);
        return host.runner()
                .runWhole(
                        key(proposals, window),
                        window,
                        bytes,
                        "calls of the network",
                        segmenting,
                        host.store(),
                        progress)
                .as(Step.CRF.label())
                .plus(StepStats.timed(Step.CRF.label(), refining));
    }

    /** @param progress told the finished frames, also while their number stays */
    private List<byte[]> segment(Proposals proposals, FrameRange window, Host host, IntConsumer progress) {
        VideoKeys keys = proposals.keys();
        VideoInfo video = keys.video();
        ArtifactStore store = host.store();
        List<Integer> cuts = new Shots(store, keys).starts();
        List<byte[]> records = new ArrayList<>();
        try (FrameSource source = host.videos().apply(video);
                ChunkedRecords refined = keys.records(store, window.first(), chunk -> crf.key(proposals, chunk));
                ChunkedRecords tokens = keys.records(store, window.first(), keys::tokens);
                VideoMotion motion = new VideoMotion(keys.records(store, window.first(), keys::coarseFlow));
                Model<Sam> model = Architectures.open(runtime, name, ModelCard.Kind.OUTLINE, Sam.class);
                FlowEstimator flow = new DisFlow(FlowConfig.DEFAULT)) {
            ShotReader reader = new ShotReader(video, source, refined, tokens, motion);
            while (records.size() < window.size()) {
                int first = window.first() + records.size();
                int end = cuts.stream().filter(cut -> cut > first).reduce(window.end(), Math::min);
                Shot shot = reader.read(first, end, tracking);
                for (List<FrameObject> masks : ShotMasks.of(shot, model, flow, () -> progress.accept(records.size()))) {
                    int frame = window.first() + records.size();
                    records.add(CODEC.encode(resized(frame, masks, video.width(), video.height())));
                }
            }
        }
        return records;
    }

    /** Reads the shots of a window in their order. */
    private record ShotReader(
            VideoInfo video, FrameSource source, ChunkedRecords refined, ChunkedRecords tokens, VideoMotion motion) {
        Shot read(int first, int end, TrackingRules rules) {
            FrameSize size = new FrameSize(video.width(), video.height()).withinPixels(MOST_PIXELS);
            List<RgbImage> images = new ArrayList<>();
            List<List<FrameObject>> masks = new ArrayList<>();
            TrackBuilder tracks = new TrackBuilder(MATCHING, rules, MaskSpill.temporary());
            Map<Integer, FrameTokens> withObjectness = new TreeMap<>();
            for (int frame = first; frame < end; frame++) {
                images.add(source.read(frame).resized(size.width(), size.height()));
                FrameObjects found =
                        resized(frame - first, CODEC.decode(refined.next()).objects(), size.width(), size.height());
                masks.add(found.objects());
                tracks.add(found.from(MATCHING.minMaskScore()), motion.next());
                FrameTokens seen = FrameTokens.decode(tokens.next());
                if (seen.objectness().length > 0) {
                    withObjectness.put(frame - first, seen);
                }
            }
            return new Shot(first, images, masks, tracks.finish(), withObjectness);
        }
    }

    private static FrameObjects resized(int frame, List<FrameObject> masks, int width, int height) {
        List<FrameObject> resized = masks.stream()
                .map(mask -> mask.resized(width, height))
                .filter(mask -> mask.mask().area() > 0)
                .toList();
        return new FrameObjects(frame, width, height, resized);
    }
}
