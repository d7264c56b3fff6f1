package io.flowcut.activities.label;

import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.doubts.DoubtFinder;
import io.flowcut.activities.propose.Proposers;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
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
import io.flowcut.workflows.video.VideoPlan;
import io.flowcut.workflows.video.VideoPlan.Scope;
import io.flowcut.workflows.video.VideoSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Probing, planning, looking up, refining and matching. Thread-safe. */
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
        return VideoSteps.call(source, progress -> {
            try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
                VideoInfo info = prober.probe(source, progress);
                Proposers.check(info, store, progress);
                new PartProbes(prober.storage()).remember(info);
                return info.probedIn(time.seconds());
            }
        });
    }

    @Override
    public int divideProbe(VideoSource source) {
        return VideoSteps.call(source, progress -> prober.divide(source, progress));
    }

    @Override
    public StepStats probePart(VideoSource source, int part) {
        return VideoSteps.call(source, progress -> {
            try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
                prober.probePart(source, part, progress);
                return StepStats.timed(Step.PROBE.label(), time.seconds());
            }
        });
    }

    @Override
    public Planned planVideo(ChunkRequest video) {
        return VideoSteps.call(video.video(), progress -> {
            PipelineConfig config =
                    VideoWork.of(video.video().view(), video.config(), networks).suitedSettings(host, progress);
            boolean needsCheck = PythonModelCheck.of(config.detector(), networks.python())
                    .filter(PythonModelCheck::isNeeded)
                    .isPresent();
            return new Planned(Planner.of(config, networks).plan(store), config, needsCheck);
        });
    }

    @Override
    public ChunksMissing findMissing(ChunkSearch search) {
        return VideoSteps.call(search.video(), progress -> {
            VideoWork work = VideoWork.of(search.video(), search.config(), networks);
            Function<FrameRange, Stream<StepKey>> needed = search.parts()
                    ? part -> work.results(Scope.PART, part)
                    : search.refined() ? window -> work.masks(window, store) : work::ofFirstPass;
            List<FrameRange> chunks = search.parts()
                    ? work.keys().parts()
                    : search.refined() ? work.keys().windows() : work.keys().chunks();
            Set<Integer> missing = new ConcurrentSkipListSet<>();
            store.forEach(IntStream.range(search.first(), search.end()).boxed().toList(), chunk -> {
                if (!needed.apply(chunks.get(chunk)).allMatch(key -> store.has(key.hex()))) {
                    missing.add(chunk);
                }
            });
            return new ChunksMissing(List.copyOf(missing), work.emptyStats(store));
        });
    }

    @Override
    public ObjectsFound findObjects(ChunkRequest video) {
        return VideoSteps.call(video.video(), progress -> findObjects(video, progress));
    }

    ObjectsFound findObjects(ChunkRequest video, StepProgress progress) {
        VideoInfo searched = video.video().searchedBy(video.config());
        VideoWork work = VideoWork.of(searched.view(), video.config(), networks);
        VideoKeys keys = work.keys();
        Shots shots = new Shots(store, keys);
        StepStats stats = shots.find(host.videos(), progress);
        if (work.stages().stream().anyMatch(stage -> stage.is(Step.OBJECTS))) {
            stats = work.run(Step.OBJECTS.label(), keys.wholeVideo(), host, progress)
                    .plus(StepStats.timed(stats.step(), stats.seconds()));
        }
        VideoWork applying = work.applicable(host, progress);
        List<DeclaredStage> open = applying.stages().stream()
                .filter(stage ->
                        stage.scope() == Scope.VIDEO && !stage.is(Step.OBJECTS) && !isStored(stage, keys, progress))
                .map(stage -> new DeclaredStage(stage.name(), stage.queue()))
                .toList();
        List<VideoPlan.Proposer> proposers = applying.proposers().stream()
                .map(proposer -> Planner.planned(
                        proposer,
                        work.chosenShots(proposer, host, progress)
                                .map(chosen -> Shots.inWholeVideo(chosen, searched, store))
                                .orElse(List.of())))
                .toList();
        View view = View.of(searched, store);
        return new ObjectsFound(shots.starts().stream().map(view::start).toList(), stats, open, proposers);
    }

    private boolean isStored(Stage stage, VideoKeys keys, StepProgress progress) {
        List<Optional<StepKey>> results = ComputedList.of(keys.chunks(), chunk -> stage.lastResult(keys, chunk));
        if (results.contains(Optional.empty())) {
            return false;
        }
        List<String> all = ComputedList.of(results, key -> key.orElseThrow().hex());
        return store.countLeading(all, progress.counting("chunks looked up", all.size())::finished) == all.size();
    }

    @Override
    public StepStats findTracks(ChunkRequest video) {
        return VideoSteps.call(video.video(), progress -> findTracks(video, progress));
    }

    StepStats findTracks(ChunkRequest video, StepProgress progress) {
        VideoInfo searched = video.video().searchedBy(video.config());
        VideoWork work = VideoWork.of(searched.view(), video.config(), networks).applicable(host, progress);
        MatchingResult matched = new ProposerMatching(host, searched, work, progress).beforeSam();
        new SamTracks(host, searched, work, progress).divide(matched);
        return matched.stats().as(Step.TRACKS.label());
    }

    @Override
    public StepStats refineMasks(ChunkRequest chunk) {
        return VideoSteps.call(chunk.video(), progress -> refineMasks(chunk, progress));
    }

    StepStats refineMasks(ChunkRequest chunk, StepProgress progress) {
        return VideoWork.of(chunk.video(), chunk.config(), networks).makeMasks(chunk.frames(), host, progress);
    }

    @Override
    public MatchingResult matchMasks(ChunkRequest video) {
        return VideoSteps.call(video.video(), progress -> matchMasks(video, progress));
    }

    MatchingResult matchMasks(ChunkRequest video, StepProgress progress) {
        VideoInfo searched = video.video().searchedBy(video.config());
        VideoWork requested = VideoWork.of(searched.view(), video.config(), networks);
        VideoWork work = requested.applicable(host, progress);

        MatchingResult matched = new ProposerMatching(host, video.video(), work, progress).process();
        VideoInfo described = searched;
        for (Proposer proposer : work.proposers()) {
            described = proposer.describe(described, matched.tracks(), work.keys(), host, progress);
        }
        described = described.withViews(video.video().distinct(), video.video().keyFrames());
        List<String> advice = requested.proposers().stream()
                .filter(proposer -> !work.proposers().contains(proposer))
                .flatMap(proposer -> proposer.advice(work.keys(), host, progress).stream())
                .toList();
        described = new DoubtFinder(
                        host, described, video.config(), work.planner().traits(), advice, progress)
                .describe(matched.tracks(), matched.trackCount());
        return described.equals(video.video()) ? matched : matched.with(described);
    }
}
