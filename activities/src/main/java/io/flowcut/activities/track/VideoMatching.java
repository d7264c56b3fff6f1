package io.flowcut.activities.track;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.base.storage.StoredJson;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.DetectionCounts;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;

/** The matching step: segments and tracks of one video from the masks of its chunks. */
public record VideoMatching(ArtifactStore store) {
    private static final String STEP = "matching";
    /** To be raised when segments or tracks change for the same masks. */
    public static final int VERSION = 34;

    /** Added to the key for what was {@link StoredResult}. */
    private static final String RESULT = ".result";

    /** Keys that are looked up at a time. */
    private static final int LOOKED_UP = 256;

    /** How much was found; kept beside the artifacts for when they are reused. */
    private record Counts(int masks, int tracks, int segments) {}

    private record StoredResult(
            ArtifactRef chunks,
            ArtifactRef tracks,
            ArtifactRef segments,
            Counts counts,
            Optional<DetectionCounts> detections) {}

    /**
     * Where the distinct frames of a video are stored.
     *
     * @param coarseFlow empty where no flow was estimated
     * @param kept all that is to be kept with the tracks, so that a run with other settings finds it
     */
    public record Sources(List<Chunk> coarseFlow, List<Chunk> masks, Iterable<StepKey> kept) {}

    /** The records of some frames; those of a list are in the order of the video. */
    public record Chunk(FrameRange frames, StepKey key) {}

    /**
     * Matches the masks of a video, or finds what an earlier run made of the same ones. Masks are of its view, tracks of
     * all.
     *
     * @param shots the first distinct frame of each shot; no segment reaches over it, and no track but that of a counted individual
     * @param progress is told the finished frames
     * @throws FlowCutException of type LostArtifact when masks or flow of a chunk are gone
     */
    public MatchingResult process(
            VideoInfo video,
            Sources sources,
            List<Integer> shots,
            MatchingConfig config,
            TrackingRules rules,
            StepProgress progress) {
        String key = key(video, sources, shots, config, rules).hex();
        Supplier<VideoMotion> motions =
                () -> new VideoMotion(sources.coarseFlow().isEmpty() ? null : records(sources.coarseFlow()));
        return stored(video, key, () -> {
            View view = View.of(video, store);
            if (rules.hasIdentities()) {
                return joinWindows(video, view, sources, shots, config, rules, progress);
            }
            ObjectCount count = ObjectCount.of(rules.count(), video.view(), store);
            IntToDoubleFunction seconds = rules.detections() ? VideoIndex.seconds(video.view(), store) : frame -> 0;
            boolean counted = rules.count() > 0;
            try (MaskSpill spill = MaskSpill.beside(store, progress);
                    JsonLines segments = new JsonLines(store);
                    ShotTracking tracking = new ShotTracking(
                            view, seconds, config, rules, count, spill, records(sources.masks()), motions)) {
                // Counted individuals stay through all cuts, and what is none of them makes no segment.
                List<Track> tracks = counted
                        ? tracking.process(List.of(0), segment -> {}, progress)
                        : tracking.process(shots, segments::write, progress);
                if (counted || rules.keyFrames()) {
                    pair(VideoTracks.of(video, tracks), view, shots, config, segments, progress);
                }
                return commit(kept(sources, progress), tracks, segments, tracking.detections());
            }
        });
    }

    private StoredResult joinWindows(
            VideoInfo video,
            View view,
            Sources sources,
            List<Integer> shots,
            MatchingConfig config,
            TrackingRules rules,
            StepProgress progress) {
        try (MaskSpill spill = MaskSpill.beside(store, progress);
                JsonLines segments = new JsonLines(store)) {
            DetectionTally tally = new DetectionTally();
            List<Track> tracks = new WindowJoining(view, rules, spill, tally).process(sources.masks(), store, progress);
            MatchingConfig limits = rules.limits(config);
            List<Track> kept = TrackBuilder.ranked(tracks.stream()
                    .filter(track ->
                            track.masks().size() >= limits.minTrackFrames() && track.score() >= limits.minTrackScore())
                    .toList());
            pair(VideoTracks.of(video, kept), view, shots, config, segments, progress);
            return commit(kept(sources, progress), kept, segments, Optional.of(tally.counts()));
        }
    }

    public static StepKey key(
            VideoInfo video, Sources sources, List<Integer> shots, MatchingConfig config, TrackingRules rules) {
        return StepKey.of(STEP, VERSION)
                .input(digest(sources.masks()))
                .input(digest(sources.coarseFlow()))
                .input(shots.toString())
                .input(rules.identity())
                .input(video.source().videoId())
                .input(ObjectCount.identity(rules.count(), video))
                .config(config);
    }

    private static String digest(List<Chunk> chunks) {
        Sha256 digest = new Sha256();
        chunks.forEach(chunk -> digest.text(chunk.key().hex()));
        return digest.hex();
    }

    /**
     * Makes one set of tracks of what proposers found, or finds what an earlier run made of the same ones.
     *
     * @param read what else the combination reads, which is kept with its result
     * @param identity tells apart whatever combines them differently
     * @param combination gets the tracks of each proposer
     */
    public MatchingResult combine(
            VideoInfo video,
            List<MatchingResult> parts,
            List<ArtifactRef> read,
            List<Integer> shots,
            MatchingConfig config,
            String identity,
            BiFunction<List<List<Track>>, MaskSpill, List<Track>> combination,
            StepProgress progress) {
        StepKey key = StepKey.of("combination", VERSION)
                .input(identity)
                .input(video.view().digest())
                .config(config);
        for (MatchingResult part : parts) {
            key = key.input(part.tracks()).input(part.chunks());
        }
        if (!read.isEmpty()) {
            Sha256 digests = new Sha256();
            read.forEach(artifact -> digests.text(artifact.sha256()));
            key = key.input(digests.hex());
        }
        MatchingResult all = stored(video, key.hex(), () -> {
            try (MaskSpill spill = MaskSpill.beside(store, progress);
                    JsonLines segments = new JsonLines(store)) {
                List<List<Track>> proposed = new ArrayList<>();
                List<ArtifactRef> kept = new ArrayList<>(read);
                for (MatchingResult part : parts) {
                    proposed.add(VideoTracks.read(store, part.tracks(), spill));
                    kept.addAll(List.of(part.chunks(), part.tracks(), part.segments()));
                }
                List<Track> tracks = combination.apply(proposed, spill);
                pair(VideoTracks.of(video, tracks), View.of(video, store), shots, config, segments, progress);
                return commit(
                        kept,
                        tracks,
                        segments,
                        parts.stream()
                                .flatMap(part -> part.detections().stream())
                                .findFirst());
            }
        });
        double seconds =
                parts.stream().mapToDouble(part -> part.stats().seconds()).sum();
        return all.with(all.stats().plus(StepStats.timed(STEP, seconds)));
    }

    /** What the tracks were made from is kept as long as they are. */
    private Iterable<ArtifactRef> kept(Sources sources, StepProgress progress) {
        StepProgress listed = progress.tally("chunks listed");
        return () -> Streams.stream(Iterables.partition(Iterables.transform(sources.kept(), StepKey::hex), LOOKED_UP))
                .flatMap(keys -> {
                    keys.forEach(key -> listed.finished(0));
                    return keys.stream().map(store.recallLinks(keys)::get).filter(Objects::nonNull);
                })
                .iterator();
    }

    private MatchingResult stored(VideoInfo video, String key, Supplier<StoredResult> compute) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            Optional<StoredResult> known = find(key);
            StoredResult found = known.orElseGet(() -> keep(key, compute.get()));
            int frames = video.view().frames();
            int reused = known.isPresent() ? frames : 0;
            return new MatchingResult(
                    found.chunks(),
                    found.tracks(),
                    found.segments(),
                    found.counts().masks(),
                    found.counts().tracks(),
                    found.counts().segments(),
                    new StepStats(STEP, frames - reused, reused, time.seconds()),
                    Optional.empty(),
                    Optional.empty(),
                    found.detections());
        }
    }

    private Optional<StoredResult> find(String key) {
        return StoredJson.find(store, key + RESULT, StoredResult.class).flatMap(stored -> {
            Optional<ArtifactRef> chunks = store.present(stored.chunks());
            Optional<ArtifactRef> tracks = store.present(stored.tracks());
            Optional<ArtifactRef> segments = store.present(stored.segments());
            return chunks.isEmpty() || tracks.isEmpty() || segments.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new StoredResult(
                            chunks.get(), tracks.get(), segments.get(), stored.counts(), stored.detections()));
        });
    }

    private StoredResult commit(
            Iterable<ArtifactRef> kept, List<Track> tracks, JsonLines segments, Optional<DetectionCounts> detections) {
        Counts counts = new Counts(VideoTracks.countMasks(tracks), tracks.size(), segments.count());
        return new StoredResult(
                StoredJson.write(store, kept), JsonLines.store(store, tracks), segments.commit(), counts, detections);
    }

    private StoredResult keep(String key, StoredResult made) {
        StoredJson.keep(store, key + RESULT, made);
        return made;
    }

    /** Writes the segments of finished tracks, where only these have masks in all frames. */
    private static void pair(
            VideoTracks all,
            View view,
            List<Integer> shots,
            MatchingConfig config,
            JsonLines out,
            StepProgress progress) {
        StepProgress written = progress.tally("segments written");
        SegmentBuilder.build(all, view, shots.stream().map(view::start).toList(), config, segment -> {
            out.write(segment);
            written.finished(0);
        });
    }

    private ChunkedRecords records(List<Chunk> chunks) {
        return new ChunkedRecords(0, store, chunks, Chunk::frames, Chunk::key);
    }
}
