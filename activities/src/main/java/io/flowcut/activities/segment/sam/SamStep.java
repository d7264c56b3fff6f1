package io.flowcut.activities.segment.sam;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.flow.DisFlow;
import io.flowcut.activities.flow.FlowEstimator;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.track.TrackBuilder;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.VideoMatching;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.config.FlowConfig;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/**
 * The masks of a window of a video: SAM 2.1 proposes and tracks the objects in those of the conditional random field, shot by shot.
 *
 * @param refined masks from the first frame of the window on, as are the tokens and the motion; all stay open
 */
public record SamStep(
        VideoInfo video,
        FrameSource source,
        ChunkedRecords refined,
        ChunkedRecords tokens,
        VideoMotion motion,
        TrackingRules rules) {
    /** To be raised whenever the same masks and frames give another result. */
    private static final int VERSION = 7;

    /** Pixels that images are reduced to, for all those of a shot are in memory. */
    private static final double MOST_PIXELS = 1024 * 576;

    /** Memory for the crops and memories that SAM keeps, and for the flow of a span. */
    private static final long KEPT_BYTES = SamSegmenter.KEPT_BYTES + (100L << 20);

    /** Not the user's: other settings of the matching are not to ask SAM again. */
    private static final MatchingConfig MATCHING = MatchingConfig.DEFAULT;

    private static final FrameObjectsCodec CODEC = new FrameObjectsCodec();

    /** @param read keys of the shots of the video, and of the refined masks */
    public static StepKey key(List<StepKey> read, FrameRange window, ModelFolder sam) {
        StepKey key = StepKey.of("outline", VERSION).frames(window);
        try (FlowEstimator flow = new DisFlow(FlowConfig.DEFAULT)) {
            key = key.input(sam.identity() + "-" + flow.identity()).input("tracks " + VideoMatching.VERSION);
        }
        for (StepKey input : read) {
            key = key.input(input.hex());
        }
        return key;
    }

    /** Memory that a window takes while it is in work. */
    public static long bytes(VideoInfo video, FrameRange window) {
        return KEPT_BYTES + 3L * window.size() * (long) Math.min(MOST_PIXELS, (double) video.width() * video.height());
    }

    /**
     * A record for each frame.
     *
     * @param shots the first frame of each shot of the video
     * @param progress told the finished frames, also while their number stays
     */
    public List<byte[]> process(
            FrameRange window, List<Integer> shots, ModelRuntime runtime, String sam, IntConsumer progress) {
        List<byte[]> records = new ArrayList<>();
        Runnable alive = () -> progress.accept(records.size());
        try (Model<Sam> model = SamSegmenter.open(runtime, sam);
                FlowEstimator flow = new DisFlow(FlowConfig.DEFAULT)) {
            while (records.size() < window.size()) {
                int first = window.first() + records.size();
                Shot shot =
                        read(first, shots.stream().filter(cut -> cut > first).reduce(window.end(), Math::min));
                Segmenter segmenter =
                        new SamSegmenter(model, Sam::fastSide, shot.images()::get, SamSegmenter.KEPT_BYTES, alive);
                for (List<FrameObject> masks : new ShotMasks(shot, segmenter, flow).process()) {
                    int frame = window.first() + records.size();
                    records.add(CODEC.encode(resized(frame, masks, video.width(), video.height())));
                }
            }
        }
        return records;
    }

    private Shot read(int first, int end) {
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

    private static FrameObjects resized(int frame, List<FrameObject> masks, int width, int height) {
        List<FrameObject> resized = masks.stream()
                .map(mask -> mask.resized(width, height))
                .filter(mask -> mask.mask().area() > 0)
                .toList();
        return new FrameObjects(frame, width, height, resized);
    }
}
