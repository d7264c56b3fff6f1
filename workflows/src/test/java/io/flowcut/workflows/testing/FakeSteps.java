package io.flowcut.workflows.testing;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.dataset.DatasetActivities;
import io.flowcut.workflows.dataset.DatasetActivities.ExportRequest;
import io.flowcut.workflows.dataset.DatasetActivities.ManifestIndex;
import io.flowcut.workflows.dataset.DatasetActivities.OutcomesRequest;
import io.flowcut.workflows.dataset.DatasetActivities.OutputRequest;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetActivities.VideosRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.dataset.VideoOutcome;
import io.flowcut.workflows.dataset.VideoOutcome.FailedVideo;
import io.flowcut.workflows.upgrade.PlanVersion;
import io.flowcut.workflows.video.ChunkActivities;
import io.flowcut.workflows.video.ChunkActivities.FlowDone;
import io.flowcut.workflows.video.ChunkRequest;
import io.flowcut.workflows.video.DeclaredStage;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoActivities;
import io.flowcut.workflows.video.VideoActivities.ChunkSearch;
import io.flowcut.workflows.video.VideoActivities.ChunksMissing;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoActivities.ObjectsFound;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan;
import io.flowcut.workflows.video.VideoPlan.Scope;
import io.flowcut.workflows.video.VideoPlan.Stage;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import io.temporal.activity.Activity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** All activities, without pixels: keeps what it was asked to do and does what a test wants of it. */
public final class FakeSteps implements ChunkActivities, VideoActivities, DatasetActivities {
    /** Task queue of the host that has the flow, unless a test says another. */
    public static final String HOST = TaskQueues.scratch("one");

    private static final List<VideoPlan.Proposer> PROPOSERS = List.of(new VideoPlan.Proposer("fake", true, List.of()));

    /** Runs at the start of every activity; may wait, heartbeat or throw. */
    public interface Behaviour {
        void begin(Call call);
    }

    /**
     * A call of an activity.
     *
     * @param first first frame of the chunk, or 0
     */
    public record Call(String step, String video, int first, int attempt, String taskQueue) {
        @Override
        public String toString() {
            return step + " " + video + " " + first;
        }
    }

    private final List<String> partStages = new CopyOnWriteArrayList<>();
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final List<Call> finished = new CopyOnWriteArrayList<>();
    private final Set<Integer> moved = ConcurrentHashMap.newKeySet();
    private final Set<Integer> refined = ConcurrentHashMap.newKeySet();
    private final Map<String, Map<Integer, VideoOutcome>> outcomeLists = new ConcurrentHashMap<>();
    private final Map<String, Integer> frames = new ConcurrentHashMap<>();
    private final Map<String, Integer> distinct = new ConcurrentHashMap<>();
    private final AtomicInteger chunkStepsInWork = new AtomicInteger();
    private final AtomicInteger mostChunkStepsInWork = new AtomicInteger();
    private final AtomicInteger names = new AtomicInteger();
    private volatile Behaviour behaviour = call -> {};
    private volatile int probeParts;
    private volatile int lines = Integer.MAX_VALUE;
    private volatile List<DeclaredStage> chunkStages = List.of();
    private volatile List<DeclaredStage> videoStages = List.of();
    private volatile Optional<PipelineConfig> better = Optional.empty();
    private volatile String host = HOST;
    private volatile String folder = "file:/videos/";
    private volatile String content = "1".repeat(64);

    /** A reference to nothing, told apart by its name. */
    public static ArtifactRef ref(String name) {
        return new ArtifactRef("file:/store/" + name, "application/octet-stream", "0".repeat(64), 0);
    }

    /** A video by its id. */
    public static VideoSource video(String id) {
        return new VideoSource(id, "file:/videos/" + id, Optional.empty()).withPlanVersion(PlanVersion.CURRENT);
    }

    /** Sets the number of frames of a video; others have 2. */
    public FakeSteps frames(String video, int count) {
        frames.put(video, count);
        return this;
    }

    /** Sets how many frames of a video do not repeat the one before; of others all. */
    public FakeSteps distinct(String video, int count) {
        distinct.put(video, count);
        return this;
    }

    public FakeSteps behave(Behaviour wanted) {
        behaviour = wanted;
        return this;
    }

    /** Has a proposer that no workflow knows. */
    public FakeSteps declaring(DeclaredStage ofChunk, DeclaredStage ofVideo) {
        chunkStages = List.of(ofChunk);
        videoStages = List.of(ofVideo);
        return this;
    }

    /** Finds that these settings suit every video as a whole. */
    public FakeSteps preferring(PipelineConfig settings) {
        better = Optional.of(settings);
        return this;
    }

    /** Lets the next flow lie on the host with this task queue. */
    public FakeSteps flowOn(String queue) {
        host = queue;
        return this;
    }

    /** Has what is kept of the motion of these chunks, which then need no accelerator. */
    public FakeSteps moved(Integer... chunks) {
        moved.addAll(List.of(chunks));
        return this;
    }

    /** Has the refined masks of these chunks. */
    public FakeSteps refined(Integer... chunks) {
        refined.addAll(List.of(chunks));
        return this;
    }

    /** Lets the videos of the manifest lie in this folder from now on, with content whose digest repeats this digit. */
    public FakeSteps videosIn(String uri, char digit) {
        folder = uri;
        content = String.valueOf(digit).repeat(64);
        return this;
    }

    public FakeSteps probedInParts(int count) {
        probeParts = count;
        return this;
    }

    public FakeSteps inParts(String stage) {
        partStages.add(stage);
        return this;
    }

    /** Ends the manifest after so many lines. */
    public FakeSteps manifestLines(int count) {
        lines = count;
        return this;
    }

    public List<Call> calls() {
        return calls;
    }

    public List<String> calls(String step) {
        return calls.stream()
                .filter(call -> call.step().equals(step))
                .map(Call::toString)
                .toList();
    }

    public List<Call> finished() {
        return finished;
    }

    public int mostChunkStepsInWork() {
        return mostChunkStepsInWork.get();
    }

    public List<VideoOutcome> outcomes(ArtifactRef ref) {
        return List.copyOf(outcomeLists.get(ref.uri()).values());
    }

    private void begin(String step, String video, int first) {
        var info = Activity.getExecutionContext().getInfo();
        Call call = new Call(step, video, first, info.getAttempt(), info.getActivityTaskQueue());
        calls.add(call);
        behaviour.begin(call);
        finished.add(call);
    }

    private StepStats chunkStep(String step, ChunkRequest chunk) {
        mostChunkStepsInWork.accumulateAndGet(chunkStepsInWork.incrementAndGet(), Math::max);
        try {
            begin(step, chunk.video().source().videoId(), chunk.frames().first());
        } finally {
            chunkStepsInWork.decrementAndGet();
        }
        return new StepStats(step, chunk.frames().size(), 0, 0.5);
    }

    @Override
    public int divideProbe(VideoSource source) {
        return probeParts;
    }

    @Override
    public StepStats probePart(VideoSource source, int part) {
        begin("probePart", source.videoId(), part);
        return StepStats.timed("probe", 1);
    }

    @Override
    public VideoInfo probe(VideoSource source) {
        begin("probe", source.videoId(), 0);
        int count = frames.getOrDefault(source.videoId(), 2);
        ArtifactRef index = ref(source.videoId() + "/index");
        return new VideoInfo(
                source,
                content,
                count,
                64,
                48,
                index,
                List.of(),
                Optional.ofNullable(distinct.get(source.videoId()))
                        .map(left -> new VideoInfo.Distinct("2".repeat(64), left, index)),
                Optional.empty(),
                0,
                List.of(),
                List.of(),
                Optional.empty(),
                Map.of());
    }

    @Override
    public Planned planVideo(ChunkRequest video) {
        begin("plan", video.video().source().videoId(), 0);
        PipelineConfig config = better.orElse(video.config());
        return new Planned(
                plan(config),
                config,
                config.detector().python().filter(model -> !model.masks()).isPresent());
    }

    /** One proposer, with the stages that the settings lead to and those that a test has declared. */
    private VideoPlan plan(PipelineConfig config) {
        RequestedMethod asked = config.method();
        List<Stage> stages = new ArrayList<>();
        BiConsumer<Step, Scope> add = (step, scope) -> stages.add(new Stage(
                step.label(),
                scope,
                asked.queue(step),
                step == Step.FEATURES || step == Step.NCUT ? List.of("flow") : List.of(),
                step == Step.OBJECTS && asked.has(RequestedMethod.Proposer.MOTION) ? List.of("fake") : List.of()));
        if (!config.fixed().forced()) {
            add.accept(Step.FLOW, Scope.CHUNK);
            if (asked.has(RequestedMethod.Proposer.CUTS)) {
                List.of(Step.FEATURES, Step.NCUT).forEach(step -> add.accept(step, Scope.CHUNK));
            } else if (asked.has(RequestedMethod.Proposer.MODEL) || asked.has(RequestedMethod.Proposer.DETECTOR)) {
                add.accept(asked.has(RequestedMethod.Proposer.MODEL) ? Step.PREDICT : Step.DETECT, Scope.CHUNK);
            }
            chunkStages.forEach(
                    own -> stages.add(new Stage(own.name(), Scope.CHUNK, own.queue(), List.of(), List.of("fake"))));
        }
        add.accept(Step.OBJECTS, Scope.VIDEO);
        open(config)
                .forEach(
                        own -> stages.add(new Stage(own.name(), Scope.VIDEO, own.queue(), List.of(), List.of("fake"))));
        partStages.forEach(
                name -> stages.add(new Stage(name, Scope.PART, TaskQueues.CPU, List.of("objects"), List.of("fake"))));
        if (!config.fixed().forced()) {
            if (asked.samTracks()) {
                add.accept(Step.TRACKS, Scope.VIDEO);
            }
            add.accept(Step.REFINE, Scope.WINDOW);
        }
        add.accept(Step.MATCHING, Scope.VIDEO);
        if (asked.namesTracks()) {
            List.of(Step.EMBEDDINGS, Step.CLASSES).forEach(step -> add.accept(step, Scope.VIDEO));
        }
        return new VideoPlan(PROPOSERS, stages);
    }

    private List<DeclaredStage> open(PipelineConfig config) {
        return config.prompts().given() ? List.of(new DeclaredStage("prompts", TaskQueues.GPU)) : videoStages;
    }

    @Override
    public ChunksMissing findMissing(ChunkSearch search) {
        begin("look-up", search.video().source().videoId(), search.first());
        return new ChunksMissing(
                missing(search, search.refined() ? refined : moved),
                plan(search.config()).stages().stream()
                        .map(stage -> StepStats.timed(stage.name(), 0))
                        .toList());
    }

    private static List<Integer> missing(ChunkSearch search, Set<Integer> there) {
        return IntStream.range(search.first(), search.end())
                .filter(chunk -> !there.contains(chunk))
                .boxed()
                .toList();
    }

    @Override
    public FlowDone estimateFlowAndObjectness(ChunkRequest chunk) {
        return new FlowDone(chunkStep("flow", chunk), host, Optional.empty());
    }

    @Override
    public StepStats extractFeatures(ChunkRequest chunk) {
        return chunkStep("features", chunk);
    }

    @Override
    public StepStats cutFrames(ChunkRequest chunk) {
        return chunkStep("ncut", chunk);
    }

    @Override
    public StepStats predictMasks(ChunkRequest chunk) {
        return chunkStep("predict", chunk);
    }

    @Override
    public DetectorConfig checkModel(ChunkRequest video, String job) {
        // The model shows its masks only in the detection step.
        DetectorConfig given = video.config().detector();
        Map<String, Boolean> found = Map.of("masks", !calls("detect").isEmpty());
        return Settings.with(given, Map.of("python", given.python().map(model -> Settings.with(model, found))));
    }

    @Override
    public StepStats detectObjects(ChunkRequest chunk) {
        return chunkStep("detect", chunk);
    }

    @Override
    public ObjectsFound findObjects(ChunkRequest video) {
        return new ObjectsFound(List.of(0), chunkStep("objects", video), open(video.config()), PROPOSERS);
    }

    @Override
    public StepStats followPrompts(ChunkRequest video) {
        return chunkStep("prompts", video);
    }

    @Override
    public StepStats runStage(DeclaredStage stage, ChunkRequest frames) {
        return chunkStep(stage.name(), frames);
    }

    @Override
    public StepStats findTracks(ChunkRequest video) {
        begin("tracks", video.video().source().videoId(), 0);
        return new StepStats("tracks", video.video().frames(), 0, 0.25);
    }

    @Override
    public StepStats refineMasks(ChunkRequest chunk) {
        return chunkStep("crf", chunk);
    }

    @Override
    public MatchingResult matchMasks(ChunkRequest video) {
        String id = video.video().source().videoId();
        begin("matching", id, 0);
        int count = video.video().frames();
        StepStats stats = new StepStats("matching", count, 0, 0.25);
        return new MatchingResult(
                ref(id + "/chunks"),
                ref(id + "/tracks"),
                ref(id + "/segments"),
                count,
                1,
                count - 1,
                stats,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Override
    public ManifestIndex indexManifest(ArtifactRef manifest) {
        begin("indexManifest", "", 0);
        return new ManifestIndex(ref("pages"), lines);
    }

    @Override
    public List<PlacedVideo> readVideos(VideosRequest request) {
        begin("readVideos", "", request.first());
        if (request.retryOf().isEmpty()) {
            return IntStream.range(request.first(), request.first() + request.count())
                    .mapToObj(i -> new PlacedVideo(i, new VideoSource("v" + i, folder + "v" + i, Optional.empty())))
                    .toList();
        }
        return outcomes(request.retryOf().get()).stream()
                .filter(outcome -> outcome.failure().isPresent() && outcome.position() >= request.first())
                .limit(request.count())
                .map(outcome -> new PlacedVideo(
                        outcome.position(), video("v" + outcome.position()).withPlanVersion(0)))
                .toList();
    }

    @Override
    public ArtifactRef recordOutcomes(OutcomesRequest request) {
        begin("recordOutcomes", "", 0);
        Map<Integer, VideoOutcome> all = new TreeMap<>();
        request.previous().ifPresent(before -> all.putAll(outcomeLists.get(before.uri())));
        request.outcomes().forEach(outcome -> all.put(outcome.position(), outcome));
        ArtifactRef list = ref("outcomes/" + names.incrementAndGet());
        outcomeLists.put(list.uri(), all);
        return list;
    }

    @Override
    public StepStats exportMasks(ExportRequest request) {
        begin("exportMasks", request.video().info().source().videoId(), 0);
        return StepStats.timed("export", 0.25);
    }

    @Override
    public DatasetResult assemble(OutputRequest request) {
        begin("assemble", "", 0);
        List<VideoOutcome> all = outcomes(request.outcomes());
        List<VideoResult> labelled =
                all.stream().flatMap(outcome -> outcome.result().stream()).toList();
        List<FailedVideo> failures =
                all.stream().flatMap(outcome -> outcome.failure().stream()).toList();
        return new DatasetResult(
                request.outcomes(),
                "2".repeat(64),
                all.size(),
                failures.size(),
                labelled.stream().mapToLong(video -> video.info().frames()).sum(),
                labelled.stream().mapToLong(VideoResult::maskCount).sum(),
                labelled.stream().mapToLong(VideoResult::trackCount).sum(),
                labelled.stream().mapToLong(VideoResult::segmentCount).sum(),
                failures,
                List.of(),
                List.of(),
                Optional.empty());
    }
}
