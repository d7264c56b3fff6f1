package io.flowcut.activities.label;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.propose.Proposers;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.video.ChunkRequest;
import io.flowcut.workflows.video.DeclaredStage;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Probing, looking up, refining and matching. Thread-safe. */
public final class VideoActivitiesImpl implements VideoActivities {
    private final VideoProber prober;
    private final ArtifactStore store;
    private final Host host;
    private final Networks networks;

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
                Proposers.check(info, store, progress);
                return info.probedIn(time.seconds());
            }
        });
    }

    @Override
    public ChunksMissing findMissing(ChunkSearch search) {
        return ActivityBoundary.call(progress -> {
            VideoWork work = VideoWork.of(search.video(), search.config(), networks);
            Function<FrameRange, Stream<StepKey>> needed =
                    search.refined() ? work.asFound(store)::masks : work::ofFirstPass;
            List<FrameRange> chunks =
                    search.refined() ? work.keys().windows() : work.keys().chunks();
            // A video that an earlier program began asks for as many windows as it has chunks.
            int end = Math.min(search.end(), chunks.size());
            // Side by side, for each question may be a call to an object store.
            List<Integer> missing = IntStream.range(search.first(), end)
                    .parallel()
                    .filter(chunk -> !needed.apply(chunks.get(chunk)).allMatch(key -> store.has(key.hex())))
                    .boxed()
                    .toList();
            Optional<PipelineConfig> better = search.refined() || search.first() > 0
                    ? Optional.empty()
                    : work.proposers().stream()
                            .flatMap(proposer -> proposer.takeOver(work.keys(), host, progress).stream())
                            .findFirst();
            return new ChunksMissing(
                    missing,
                    work.emptyStats(),
                    declared(work.stages().stream().filter(stage -> stage.scope() == Stage.Scope.CHUNK)),
                    better);
        });
    }

    @Override
    public ObjectsFound findObjects(ChunkRequest video) {
        return ActivityBoundary.call(progress -> findObjects(video, progress));
    }

    ObjectsFound findObjects(ChunkRequest video, StepProgress progress) {
        VideoWork work = VideoWork.of(video.video().view(), video.config(), networks);
        VideoKeys keys = work.keys();
        Shots shots = new Shots(store, keys);
        StepStats stats = shots.find(host.videos(), progress);
        if (work.stages().stream().anyMatch(stage -> stage.is(Step.OBJECTS))) {
            stats = work.run(Step.OBJECTS.label(), keys.wholeVideo(), host, progress)
                    .plus(StepStats.timed(stats.step(), stats.seconds()));
        }
        ReleasedWork.of(work).forEach(released -> released.shareObjects(store, progress));
        List<Stage> open = work.applicable(host, progress).stages().stream()
                .filter(stage ->
                        stage.scope() == Stage.Scope.VIDEO && !stage.is(Step.OBJECTS) && !isStored(stage, keys))
                .toList();
        View view = View.of(video.video(), store);
        return new ObjectsFound(
                shots.starts().stream().map(view::start).toList(),
                stats,
                open.stream().anyMatch(stage -> stage.is(Step.PROMPTS)),
                declared(open.stream()));
    }

    private boolean isStored(Stage stage, VideoKeys keys) {
        return keys.chunks().parallelStream()
                .allMatch(chunk -> stage.lastResult(keys, chunk)
                        .filter(key -> store.has(key.hex()))
                        .isPresent());
    }

    /** Those that a workflow does not know from its plan. */
    private static List<DeclaredStage> declared(Stream<Stage> stages) {
        return stages.filter(stage -> !stage.isReleased())
                .map(stage -> new DeclaredStage(stage.name(), stage.queue()))
                .toList();
    }

    @Override
    public StepStats refineMasks(ChunkRequest chunk) {
        return ActivityBoundary.call(progress -> refineMasks(chunk, progress));
    }

    StepStats refineMasks(ChunkRequest chunk, StepProgress progress) {
        StepStats all = StepStats.timed(Step.CRF.label(), 0);
        VideoWork work = VideoWork.of(chunk.video(), chunk.config(), networks).asFound(store);
        VideoKeys keys = work.keys();
        for (Proposer proposer : work.proposers()) {
            Segmenter segmenter = proposer.segmenter();
            StepStats own = segmenter.units(keys, chunk.frames()).stream()
                    .filter(unit -> !proposer.mayBeSkipped()
                            || store.has(proposer.key(keys, unit).hex()))
                    .map(unit -> segmenter
                            .run(proposer.proposals(keys), unit, host, progress)
                            .with(segmenter.models()))
                    .reduce(StepStats.timed(all.step(), 0), StepStats::plus);
            // Each frame counts once, however many proposers it has.
            all = own.plus(StepStats.timed(all.step(), all.seconds()).with(all.models()));
        }
        ReleasedWork.of(work).forEach(released -> released.shareMasks(List.of(chunk.frames()), host, progress));
        return all;
    }

    @Override
    public MatchingResult matchMasks(ChunkRequest video) {
        return ActivityBoundary.call(progress -> matchMasks(video, progress));
    }

    MatchingResult matchMasks(ChunkRequest video, StepProgress progress) {
        VideoWork work = VideoWork.of(video.video().view(), video.config(), networks)
                .asFound(store)
                .applicable(host, progress);
        ReleasedWork.of(work)
                .forEach(released -> released.shareMasks(work.keys().windows(), host, progress));
        work.proposers().stream()
                .filter(Proposer::mayBeSkipped)
                .forEach(proposer -> catchUp(proposer, work.keys(), progress));
        MatchingResult matched = new ProposerMatching(host, video.video(), work, progress).process();
        VideoInfo described = video.video();
        for (Proposer proposer : work.proposers()) {
            described = proposer.describe(described, work.keys(), host, progress);
        }
        if (work.proposers().stream().anyMatch(Proposer::explainsChange)) {
            described = new UnexplainedChange(host, described, progress)
                    .warning(matched.tracks())
                    .map(described::withWarning)
                    .orElse(described);
        }
        return described.equals(video.video()) ? matched : matched.with(described);
    }

    /** Does what older workers have left out. Beginning the video again would not help, since they may get the same steps each time. */
    private void catchUp(Proposer proposer, VideoKeys keys, StepProgress progress) {
        proposer.stages().forEach(stage -> stage.run(keys, keys.wholeVideo(), host, progress));
        StepProgress checked = progress.tally("chunks checked");
        for (FrameRange unit : proposer.segmenter().units(keys)) {
            proposer.segmenter().run(proposer.proposals(keys), unit, host, progress);
            checked.finished(0);
        }
    }
}
