package io.flowcut.activities.label;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.Lending;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.propose.prompts.VideoPrompts;
import io.flowcut.activities.segment.DetectionMasksStep;
import io.flowcut.activities.segment.crf.CrfStep;
import io.flowcut.activities.segment.crf.MaskRefiner;
import io.flowcut.activities.segment.sam.BoxSegmenter;
import io.flowcut.activities.segment.sam.SamRefiner;
import io.flowcut.activities.segment.sam.SamStep;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.track.VideoMotion;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.config.Plan;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.ChunkRequest;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoActivities;
import io.flowcut.workflows.video.VideoActivities.ChunkSearch;
import io.flowcut.workflows.video.VideoActivities.ChunksMissing;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoActivities.ObjectsFound;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Probing, looking up, refining and matching. Thread-safe. */
public final class VideoActivitiesImpl implements VideoActivities {
    private final VideoProber prober;
    private final ArtifactStore store;
    private final Host host;
    private final Networks networks;

    /** Refiners keep what depends on the size of the frames from chunk to chunk. With other settings, those of the last go. */
    private final LoadingCache<CrfConfig, Lending<MaskRefiner>> refiners = Caffeine.newBuilder()
            .maximumSize(1)
            .executor(Runnable::run)
            .build(config -> new Lending<>(() -> new MaskRefiner(config), refiner -> {}));

    public VideoActivitiesImpl(VideoProber prober, Host host, Networks networks) {
        this.prober = prober;
        this.host = host;
        this.networks = networks;
        store = host.store();
    }

    @Override
    public VideoInfo probe(VideoSource source) {
        return ActivityBoundary.call(progress -> {
            try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
                VideoInfo info = prober.probe(source, progress);
                if (source.prompts().isPresent()) {
                    // Prompts that do not fit are refused before any work is done.
                    try (VideoPrompts prompts = new VideoPrompts(info, store, progress)) {
                        prompts.requireSomeIn(info.labelled());
                    }
                }
                return info.probedIn(time.seconds());
            }
        });
    }

    @Override
    public ChunksMissing findMissing(ChunkSearch search) {
        return ActivityBoundary.call(progress -> {
            List<ChunkKeys> all = networks.keys(search.video(), search.config());
            Function<FrameRange, Stream<StepKey>> needed = chunk -> all.stream()
                    .flatMap(keys -> search.refined()
                            ? keys.within(chunk).stream().map(keys::masks)
                            : keys.onHost(chunk).stream());
            List<FrameRange> chunks =
                    search.refined() ? all.get(0).stretches() : all.get(0).chunks();
            // A video that an earlier program began asks for as many stretches as it has chunks.
            int end = Math.min(search.end(), chunks.size());
            // Side by side, for each question may be a call to an object store.
            List<Integer> missing = IntStream.range(search.first(), end)
                    .parallel()
                    .filter(chunk -> !needed.apply(chunks.get(chunk)).allMatch(key -> store.has(key.hex())))
                    .boxed()
                    .toList();
            List<StepStats> steps = search.config().plan().steps().stream()
                    .map(step -> StepStats.timed(step.label(), 0)
                            .with(all.stream()
                                    .flatMap(keys -> keys.models(step).stream())
                                    .distinct()
                                    .toList()))
                    .toList();
            return new ChunksMissing(missing, steps);
        });
    }

    @Override
    public ObjectsFound findObjects(ChunkRequest video) {
        return ActivityBoundary.call(progress -> findObjects(video, progress));
    }

    ObjectsFound findObjects(ChunkRequest video, StepProgress progress) {
        ChunkKeys keys = networks.keys(video.video().view(), video.config(), Step.OBJECTS);
        Shots shots = new Shots(store, keys.shots());
        StepStats stats = shots.find(keys.ofChunks(), progress);
        if (video.config().plan().proposesInWholeVideo()) {
            stats = keys.proposer()
                    .run(Step.OBJECTS, keys, keys.wholeVideo(), host, progress)
                    .plus(StepStats.timed(stats.step(), stats.seconds()));
            Optional<Proposer> crowds = networks.crowds(video.config(), keys.proposer());
            if (crowds.isPresent()) {
                stats = stats.plus(
                        crowds.get().run(Step.OBJECTS, keys.of(crowds.get()), keys.wholeVideo(), host, progress));
            }
        }
        View view = View.of(video.video(), store);
        return new ObjectsFound(shots.starts().stream().map(view::start).toList(), stats, hasPromptsToFollow(video));
    }

    private boolean hasPromptsToFollow(ChunkRequest video) {
        if (!video.config().plan().has(Plan.Proposer.PROMPTS)) {
            return false;
        }
        ChunkKeys keys = networks.keys(video.video().view(), video.config(), Step.PROMPTS);
        return !keys.chunks().parallelStream()
                .allMatch(chunk -> store.has(keys.proposals(chunk).hex()));
    }

    @Override
    public StepStats refineMasks(ChunkRequest chunk) {
        return ActivityBoundary.call(progress -> refineMasks(chunk, progress));
    }

    StepStats refineMasks(ChunkRequest chunk, StepProgress progress) {
        StepStats all = StepStats.timed(Step.CRF.label(), 0);
        for (ChunkKeys keys : networks.keys(chunk.video(), chunk.config())) {
            StepStats own = keys.within(chunk.frames()).stream()
                    .filter(frames -> !isCloserLook(keys)
                            || store.has(keys.proposals(frames).hex()))
                    .map(frames -> keys.proposer().traits().keyFrames()
                            ? segment(keys, frames, progress)
                            : keys.samTracks()
                                    ? outline(chunk, keys, progress)
                                    : refine(chunk.video(), frames, keys, progress))
                    .reduce(StepStats.timed(all.step(), 0), StepStats::plus);
            // Each frame counts once, however many proposers it has.
            all = own.plus(StepStats.timed(all.step(), all.seconds()).with(all.models()));
        }
        return all;
    }

    private StepStats segment(ChunkKeys keys, FrameRange frames, StepProgress progress) {
        Supplier<DetectionMasksStep> segmenting = () -> new DetectionMasksStep(
                keys.video(),
                keys.config().detector().tiles(),
                host.videos().apply(keys.video()),
                Records.open(store, keys.proposals(frames)),
                keys.config()
                        .plan()
                        .sam(keys.proposer().traits())
                        .map(name -> new BoxSegmenter(networks.runtime(), name)));
        return host.runner()
                .run(keys.refined(frames), frames, segmenting, store, progress)
                .with(keys.models(Step.CRF));
    }

    private StepStats refine(VideoInfo video, FrameRange frames, ChunkKeys keys, StepProgress progress) {
        CrfConfig crf = keys.config().plan().crf(keys.proposer().traits());
        Lending<MaskRefiner> lending = refiners.get(crf);
        Supplier<CrfStep> refining = () -> new CrfStep(
                video,
                crf,
                host.videos().apply(video),
                Records.open(store, keys.proposals(frames)),
                (picture, masks) -> lending.with(refiner -> refiner.process(picture, masks)));
        return host.runner().run(keys.refined(frames), frames, refining, store, progress);
    }

    private StepStats outline(ChunkRequest stretch, ChunkKeys keys, StepProgress progress) {
        VideoInfo video = stretch.video();
        FrameRange frames = stretch.frames();
        List<FrameRange> chunks = keys.chunksOf(frames);
        double refining = 0;
        for (FrameRange chunk : chunks) {
            refining += refine(video, chunk, keys, progress).seconds();
        }
        Function<IntConsumer, List<byte[]>> drawing = finished -> {
            List<Integer> shots = new Shots(store, keys.shots()).starts();
            try (FrameSource source = host.videos().apply(video);
                    ChunkedRecords masks =
                            new ChunkedRecords(frames.first(), store, chunks, chunk -> chunk, keys::refined);
                    ChunkedRecords tokens =
                            new ChunkedRecords(frames.first(), store, chunks, chunk -> chunk, keys::tokens);
                    VideoMotion motion = new VideoMotion(
                            new ChunkedRecords(frames.first(), store, chunks, chunk -> chunk, keys::coarseFlow));
                    SamRefiner outliner = networks.sam(stretch.config().outline())) {
                return new SamStep(
                                video,
                                source,
                                masks,
                                tokens,
                                motion,
                                keys.proposer().traits())
                        .process(frames, shots, outliner, finished);
            }
        };
        return host.runner()
                .runWhole(keys.masks(frames), frames, SamStep.bytes(video, frames), drawing, store, progress)
                .as(Step.CRF.label())
                .plus(new StepStats(Step.CRF.label(), 0, 0, refining))
                .with(keys.models(Step.CRF));
    }

    @Override
    public MatchingResult matchMasks(ChunkRequest video) {
        return ActivityBoundary.call(progress -> matchMasks(video, progress));
    }

    MatchingResult matchMasks(ChunkRequest video, StepProgress progress) {
        List<ChunkKeys> all = networks.keys(video.video().view(), video.config());
        all.stream().filter(VideoActivitiesImpl::isCloserLook).forEach(keys -> complete(keys, progress));
        return new ProposerMatching(store, video.video(), progress).process(all);
    }

    private static boolean isCloserLook(ChunkKeys keys) {
        return keys.proposer() instanceof CrowdProposer;
    }

    /**
     * Workers of 0.1.0 leave the closer look out of the steps that they take. Beginning the video again would not help, since they may get the
     * same steps each time.
     */
    private void complete(ChunkKeys keys, StepProgress progress) {
        keys.proposer().run(Step.OBJECTS, keys, keys.wholeVideo(), host, progress);
        StepProgress checked = progress.tally("chunks checked");
        for (FrameRange chunk : keys.chunks()) {
            if (!store.has(keys.refined(chunk).hex())) {
                segment(keys, chunk, progress);
            }
            checked.finished(0);
        }
    }
}
