package io.flowcut.activities.label;

import io.flowcut.activities.crf.CrfStep;
import io.flowcut.activities.crf.MaskRefiner;
import io.flowcut.activities.crf.RefinerLending;
import io.flowcut.activities.matching.VideoMatching;
import io.flowcut.activities.objects.ObjectFinder;
import io.flowcut.activities.outline.OutlineStep;
import io.flowcut.activities.step.ActivityBoundary;
import io.flowcut.activities.step.FrameRunner;
import io.flowcut.activities.step.Lending;
import io.flowcut.activities.step.Records;
import io.flowcut.activities.storage.ArtifactStore;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Repeats;
import io.flowcut.activities.video.VideoProber;
import io.flowcut.workflows.config.ChunkSteps.Step;
import io.flowcut.workflows.config.OutlineConfig;
import io.flowcut.workflows.video.ChunkRequest;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoActivities;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Probing, looking up, refining and matching. Thread-safe. */
public final class VideoActivitiesImpl implements VideoActivities {
    private final VideoProber prober;
    private final ArtifactStore store;
    private final FrameRunner runner;
    private final Function<VideoInfo, FrameSource> videos;
    private final ChunkKeys.Methods methods;
    private final RefinerLending refiners = new RefinerLending();

    /** @param videos opens a video */
    public VideoActivitiesImpl(
            VideoProber prober,
            ArtifactStore store,
            FrameRunner runner,
            Function<VideoInfo, FrameSource> videos,
            ChunkKeys.Methods methods) {
        this.prober = prober;
        this.store = store;
        this.runner = runner;
        this.videos = videos;
        this.methods = methods;
    }

    @Override
    public VideoInfo probe(VideoSource source) {
        return ActivityBoundary.call(progress -> prober.probe(source, progress::finished));
    }

    @Override
    public ChunksMissing findMissing(ChunkSearch search) {
        return ActivityBoundary.call(progress -> {
            ChunkKeys keys = new ChunkKeys(search.video(), search.config(), methods);
            Function<FrameRange, List<StepKey>> needed =
                    search.refined() ? chunk -> List.of(keys.masks(chunk)) : keys::onHost;
            // Side by side, for each question may be a call to an object store.
            List<Integer> missing = IntStream.range(search.first(), search.end())
                    .parallel()
                    .filter(chunk -> !needed.apply(keys.chunk(chunk)).stream().allMatch(key -> store.has(key.hex())))
                    .boxed()
                    .toList();
            return new ChunksMissing(missing, keys.steps());
        });
    }

    @Override
    public ObjectsFound findObjects(ChunkRequest video) {
        return ActivityBoundary.call(progress -> {
            VideoInfo distinct = video.video().withoutRepeats();
            ChunkKeys keys = new ChunkKeys(distinct, video.config(), methods);
            List<ObjectFinder.Chunk> chunks = keys.chunks()
                    .map(chunk -> new ObjectFinder.Chunk(
                            chunk, keys.coarseFlow(chunk), keys.tokens(chunk), keys.tokenMasks(chunk)))
                    .toList();
            ObjectsFound found = new ObjectFinder(store, runner, keys.shots())
                    .process(
                            chunks,
                            video.config().objectsByNetwork()
                                    ? Optional.empty()
                                    : Optional.of(() -> videos.apply(distinct)),
                            progress);
            Repeats repeats = Repeats.of(video.video(), store);
            return new ObjectsFound(found.shots().stream().map(repeats::first).toList(), found.stats());
        });
    }

    @Override
    public StepStats refineMasks(ChunkRequest chunk) {
        VideoInfo video = chunk.video();
        FrameRange frames = chunk.frames();
        return ActivityBoundary.call(progress -> {
            ChunkKeys keys = new ChunkKeys(video, chunk.config(), methods);
            Lending<MaskRefiner> lending = refiners.of(keys.crf());
            Supplier<CrfStep> refining = () -> new CrfStep(
                    video,
                    keys.crf(),
                    videos.apply(video),
                    Records.open(store, keys.tokenMasks(frames)),
                    (picture, masks) -> lending.with(refiner -> refiner.process(picture, masks)));
            OutlineConfig outline = chunk.config().outline();
            if (!outline.byNetwork()) {
                return runner.run(keys.masks(frames), frames, refining, store, progress);
            }
            Supplier<OutlineStep> outlining = () -> new OutlineStep(
                    frames, refining.get(), () -> methods.outliners().apply(outline));
            return runner.run(keys.masks(frames), frames, outlining, store, progress)
                    .as(Step.CRF.label())
                    .with(keys.models(Step.CRF));
        });
    }

    @Override
    public MatchingResult matchMasks(ChunkRequest video) {
        return ActivityBoundary.call(progress -> {
            ChunkKeys keys = new ChunkKeys(video.video().withoutRepeats(), video.config(), methods);
            List<VideoMatching.Chunk> chunks = keys.chunks()
                    .map(chunk ->
                            new VideoMatching.Chunk(chunk, keys.coarseFlow(chunk), keys.masks(chunk), keys.all(chunk)))
                    .toList();
            return new VideoMatching(store)
                    .process(
                            video.video(),
                            chunks,
                            new ObjectFinder(store, runner, keys.shots()).shots(),
                            video.config(),
                            progress);
        });
    }
}
