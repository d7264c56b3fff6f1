package io.flowcut.activities.segment;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.segment.sam.RefinedTrack;
import io.flowcut.activities.segment.sam.SamQuality;
import io.flowcut.activities.segment.sam.Shot;
import io.flowcut.activities.segment.sam.ShotMasks;
import io.flowcut.activities.segment.sam.ShotTracks;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets SAM 2.1 refine the finished tracks of a video, whichever proposers have found them. The tracks are stored window by window, so that each window
 * is an activity of its own. Thread-safe.
 *
 * @param found the model, which is looked for at its first use
 */
public record SamRefiner(OutlineConfig outline, Supplier<ModelFolder> found, ModelRuntime runtime) {
    /** To be raised whenever the same tracks and frames give another result. */
    private static final int VERSION = 13;

    /** Pixels that images are reduced to. */
    private static final double MOST_PIXELS = 1920 * 1080;

    public static SamRefiner of(OutlineConfig outline, ModelRuntime runtime) {
        return new SamRefiner(outline, KeyFrameSegmenter.lazily(runtime, outline.model()), runtime);
    }

    /** @param tracks the stored {@link ShotTracks} of the window. Other settings that lead to the same tracks do not ask SAM again */
    public StepKey key(VideoKeys keys, FrameRange window, ArtifactRef tracks) {
        return StepKey.of("outline", VERSION)
                .input(tracks)
                .input(keys.tokens(window).hex())
                .input(found.get().identity())
                .input(SamQuality.of(outline).name());
    }

    /** Refines the tracks of a window, unless that is stored. */
    public StepStats run(VideoKeys keys, FrameRange window, ArtifactRef tracks, Host host, StepProgress progress) {
        FrameSize size = new FrameSize(keys.video().width(), keys.video().height()).withinPixels(MOST_PIXELS);
        long bytes = ShotMasks.bytes(runtime.device(Engines.PYTORCH)) + ShotImages.bytes(size, window.size());
        Function<IntConsumer, List<byte[]>> refining = finished -> {
            List<RefinedShot> refined = new ArrayList<>();
            for (ShotTracks shot : StoredJson.readOrLost(host.store(), tracks, ShotTracks[].class)) {
                Runnable alive = () -> finished.accept(shot.frames().first() - window.first());
                refined.add(new RefinedShot(shot.frames(), refine(keys, shot, size, host, alive)));
            }
            return List.of(Json.bytes(refined));
        };
        return host.runner()
                .runWhole(
                        key(keys, window, tracks),
                        window,
                        bytes,
                        "calls of the network",
                        refining,
                        host.store(),
                        progress)
                .as(Step.REFINE.label())
                .with(List.of(found.get().use()));
    }

    /** What {@link #run} has stored. */
    public static List<RefinedShot> read(ArtifactStore store, StepKey key) {
        try (Records records = Records.open(store, key)) {
            return List.of(Json.own(records.next(), RefinedShot[].class));
        }
    }

    private List<RefinedTrack> refine(VideoKeys keys, ShotTracks given, FrameSize size, Host host, Runnable alive) {
        if (given.tracks().isEmpty()) {
            return List.of();
        }
        ShotImages images = new ShotImages();
        try (FrameSource source = host.videos().apply(keys.video())) {
            source.passThrough();
            for (int frame = given.frames().first(); frame < given.frames().end(); frame++) {
                images.add(source.read(frame).resized(size.width(), size.height()));
                alive.run();
            }
        }
        Shot shot = new Shot(
                given,
                size,
                motions(keys, given.frames(), host.store()),
                objectness(keys, given.frames(), host.store()));
        try (Model<Sam> model = Architectures.open(runtime, outline.model(), ModelCard.Kind.OUTLINE, Sam.class)) {
            return ShotMasks.of(shot, images::get, model, SamQuality.of(outline), alive);
        }
    }

    private static List<Motion> motions(VideoKeys keys, FrameRange frames, ArtifactStore store) {
        try (VideoMotion motion =
                new VideoMotion(keys.hasFlow() ? keys.records(store, frames.first(), keys::coarseFlow) : null)) {
            return Stream.generate(motion::next).limit(frames.size()).toList();
        }
    }

    private static Map<Integer, FrameTokens> objectness(VideoKeys keys, FrameRange frames, ArtifactStore store) {
        Map<Integer, FrameTokens> known = new TreeMap<>();
        if (keys.objectness().isEmpty()) {
            return known;
        }
        try (ChunkedRecords records = keys.records(store, frames.first(), keys::tokens)) {
            for (int frame = 0; frame < frames.size(); frame++) {
                FrameTokens tokens = FrameTokens.decode(records.next());
                if (tokens.objectness().length > 0) {
                    known.put(frame, tokens);
                }
            }
        }
        return known;
    }
}
