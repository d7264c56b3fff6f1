package io.flowcut.workflows.video;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RequestedMethod.Step;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.video.ClassActivities.NamingRequest;
import io.flowcut.workflows.video.VideoActivities.ChunkSearch;
import io.flowcut.workflows.video.VideoActivities.ChunksMissing;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoActivities.ObjectsFound;
import io.flowcut.workflows.video.VideoActivities.Planned;
import io.flowcut.workflows.video.VideoPlan.Scope;
import io.flowcut.workflows.video.VideoPlan.Stage;
import io.temporal.failure.ActivityFailure;
import io.temporal.workflow.Workflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Probes a video, asks for its plan, and runs that. */
final class VideoLabelling {
    private final VideoWorkflowImpl workflow;
    private final VideoRequest request;
    private final Optional<Capacity> capacity;
    private final Optional<IntSupplier> share;
    private Optional<VideoPlan> shown = Optional.empty();
    private @Nullable ChunkPass latest;
    private long frames;

    /** The frames that are done where no pass counts them. */
    private long searched;

    VideoLabelling(VideoWorkflowImpl workflow, VideoRequest request) {
        this.workflow = workflow;
        this.request = request;
        capacity = request.videosLeft() > 0 ? Capacity.of(request.config()) : Optional.empty();
        share = capacity.map(workers -> () -> workers.chunks(request.videosLeft()));
    }

    VideoResult label() {
        VideoCheckpoint state = request.resumeFrom()
                .orElseGet(() ->
                        probe(request.ofVideo(), request.ofVideo().method().takesFramesAsTheyAre()));
        workflow.resumeClock(state.startedMillis());
        frames = state.info().view().frames();
        if (state.planned().isEmpty()) {
            state = plan(state);
        }
        frames = state.info().searchedBy(state.config()).view().frames();
        shown = Optional.of(state.plan());
        workflow.stage("chunks");
        // Shots are known once the objects were found.
        if (state.shots().isEmpty()) {
            state = processChunks(state);
            state = inEveryFrameIfMasks(state);
            state = findObjects(state);
            shown = Optional.of(state.plan());
        }
        if (state.inParts()) {
            state = processParts(state);
        }
        state = findTracks(state);
        state = makeMasks(state);
        VideoResult video = match(state);
        return name(video, state).labelledBy(currentPlan());
    }

    private VideoCheckpoint probe(PipelineConfig config, boolean listOnly) {
        workflow.enter("probe");
        VideoSource given = request.video().withListOnly(listOnly);
        FootageConfig footage = config.method().footage(given.settings());
        VideoSource video = footage.equals(given.settings()) ? given : given.with(footage);
        ActivityStubs<VideoActivities> cpu = HostSteps.onCpu(config);
        boolean divided = capacity.filter(workers -> workers.exceeds(request.videosLeft()))
                .isPresent();
        double seconds = divided ? new ProbePass(workflow, cpu, video).run(share.orElseThrow()) : 0;
        VideoInfo info = cpu.to("Decode and check the video").probe(video);
        return VideoCheckpoint.start(info.probedIn(seconds + info.probeSeconds()), workflow.startedMillis());
    }

    private VideoCheckpoint plan(VideoCheckpoint probed) {
        PipelineConfig asked = request.ofVideo();
        workflow.awaitRunning();
        Planned planned = plan(probed.info(), asked);
        if (planned.needsModelCheck()) {
            DetectorConfig checked = HostSteps.stubs(ChunkActivities.class, TaskQueues.GPU, asked)
                    .to("Check the model")
                    .checkModel(
                            ChunkRequest.all(probed.info(), asked),
                            request.job().orElse(Workflow.getInfo().getRunId()));
            planned = plan(probed.info(), Settings.with(asked, Map.of("detector", checked)));
        }
        // The stride of slow motion and the idle frames were chosen for what the settings ask for.
        boolean needsIdleFrames = probed.info().footage().idleFrames() > 0
                && planned.config().detector().seesEveryFrame()
                && !asked.detector().seesEveryFrame();
        FootageConfig footage = probed.info().source().settings();
        boolean again = (probed.info().footage().stride() != 1 || needsIdleFrames)
                && !planned.config().method().footage(footage).equals(footage);
        return (again ? probe(planned.config(), /* listOnly= */ false) : probed).with(planned);
    }

    private static Planned plan(VideoInfo video, PipelineConfig config) {
        return HostSteps.onCpu(config).to("Plan the work").planVideo(ChunkRequest.all(video, config));
    }

    private VideoCheckpoint processChunks(VideoCheckpoint state) {
        List<Stage> stages = state.plan().stages(Scope.CHUNK);
        ChunkPass.Work onHost = (chunk, done) -> new HostSteps(chunk, workflow, done)
                .process(stages, state.plan().hasLongChunks());
        try {
            return stages.isEmpty()
                    ? state
                    : pass(state, Scope.CHUNK, length -> state.config().chunk(), onHost);
        } catch (ActivityFailure e) {
            if (state.info().source().listOnly() && FailureCause.of(e).type().equals(ErrorType.BAD_INPUT.typeName())) {
                // A listed frame is damaged, and only decoding all of them shows which ones are whole.
                workflow.continueAsNew(
                        request, request.config(), Optional.of(probe(request.ofVideo(), /* listOnly= */ false)));
            }
            throw e;
        }
    }

    /** A model in Python that was planned for boxes, since it had found nothing yet, may have given masks by now. */
    private VideoCheckpoint inEveryFrameIfMasks(VideoCheckpoint state) {
        if (!state.planned().orElseThrow().mayYetGiveMasks()) {
            return state;
        }
        VideoCheckpoint again = plan(new VideoCheckpoint(
                state.info(),
                0,
                state.stats(),
                state.startedMillis(),
                List.of(),
                Optional.empty(),
                /* inParts= */ false));
        return again.planned().orElseThrow().givesMasks() ? processChunks(again) : state;
    }

    private VideoCheckpoint findObjects(VideoCheckpoint state) {
        workflow.enter("objects");
        ChunkRequest all = ChunkRequest.all(state.info(), state.config());
        ObjectsFound found = HostSteps.onCpu(state.config())
                .to("Find the shots and their objects")
                .findObjects(all);
        List<StepStats> stats = new ArrayList<>(state.stats());
        stats.add(found.stats());
        VideoPlan plan = runOpenStages(state.plan(), found, new HostSteps(all, workflow, stats::add));
        Optional<Planned> planned = Optional.of(new Planned(plan, state.config()));
        boolean inParts = !plan.stages(Scope.PART).isEmpty();
        return new VideoCheckpoint(state.info(), 0, stats, state.startedMillis(), found.shots(), planned, inParts);
    }

    /** Runs the stages of the whole video whose results are not stored, and returns the plan for its shots. */
    private static VideoPlan runOpenStages(VideoPlan before, ObjectsFound found, HostSteps whole) {
        VideoPlan plan = before.with(found.proposers());
        plan.stages(Scope.VIDEO).stream()
                .map(DeclaredStage::of)
                .filter(found.stages()::contains)
                .forEach(whole::process);
        return plan;
    }

    private VideoCheckpoint processParts(VideoCheckpoint state) {
        List<Stage> stages = state.plan().stages(Scope.PART);
        ChunkPass.Work onHost =
                (part, done) -> new HostSteps(part, workflow, done).process(stages, /* checkpoints= */ false);
        return pass(state, Scope.PART, state.config().method()::parts, onHost).afterParts();
    }

    private VideoCheckpoint findTracks(VideoCheckpoint state) {
        boolean samHasBegun = state.nextChunk() > 0;
        if (state.plan().stage(Step.TRACKS).isEmpty() || samHasBegun) {
            return state;
        }
        workflow.awaitRunning();
        return state.after(HostSteps.onCpu(state.config())
                .to("Make the tracks from which SAM starts")
                .findTracks(ChunkRequest.all(state.info(), state.config())));
    }

    private VideoCheckpoint makeMasks(VideoCheckpoint state) {
        Optional<Stage> masks = state.plan().stage(Step.REFINE);
        if (masks.isEmpty()) {
            return state;
        }
        workflow.stage("masks");
        PipelineConfig config = state.config();
        String queue = masks.get().queue();
        if (queue.equals(TaskQueues.GPU)) {
            // These masks may need SAM, and so begin again when their host is lost.
            ChunkPass.Work bySam = (window, done) -> new HostSteps(window, workflow, done).segment(queue);
            IntFunction<ChunkConfig> windows = state.plan().stage(Step.TRACKS).isPresent()
                    ? length -> config.outline().windows(config.chunk(), length)
                    : length -> config.chunk();
            return pass(state, Scope.WINDOW, windows, bySam);
        }
        ActivityStubs<VideoActivities> refining = HostSteps.stubs(VideoActivities.class, queue, config);
        return pass(state, Scope.WINDOW, length -> config.chunk(), (chunk, done) -> {
            workflow.awaitRunning();
            done.accept(refining.to(HostSteps.summary("Refine masks", chunk)).refineMasks(chunk));
        });
    }

    private VideoResult match(VideoCheckpoint state) {
        searched = frames;
        workflow.enter("matching");
        MatchingResult matching = HostSteps.onCpu(state.config())
                .to("Match masks into tracks")
                .matchMasks(ChunkRequest.all(state.info(), state.config()));
        List<StepStats> stats = new ArrayList<>(state.stats());
        stats.add(matching.stats());
        return matching.of(state.info(), stats, state.shots());
    }

    private VideoResult name(VideoResult video, VideoCheckpoint state) {
        Optional<Stage> classes = state.plan().stage(Step.CLASSES);
        if (classes.isEmpty()) {
            return video;
        }
        workflow.enter("classes");
        PipelineConfig config = state.config();
        // A lost worker costs only the tracks that it had not stored, so the steps are retried as usual.
        ActivityStubs<ClassActivities> cpu =
                HostSteps.stubs(ClassActivities.class, classes.get().queue(), config);
        Stage embeddings = state.plan().stage(Step.EMBEDDINGS).orElseThrow();
        NamingRequest tracks = new NamingRequest(video, config);
        int reused = video.trackCount() > 0 ? video.info().view().frames() : 0;
        StepStats embedded = cpu.to("Look up the embeddings of the tracks").hasEmbeddings(tracks)
                ? new StepStats(embeddings.name(), 0, reused, 0)
                : HostSteps.stubs(ClassActivities.class, embeddings.queue(), config)
                        .to("Embed the tracks and the classes")
                        .embedTracks(tracks);
        workflow.awaitRunning();
        return cpu.to("Name the tracks").nameTracks(new NamingRequest(video.after(embedded), config));
    }

    /** Takes all chunks through the stages of a scope, or continues as new when the history is full. */
    private VideoCheckpoint pass(VideoCheckpoint from, Scope scope, IntFunction<ChunkConfig> cut, ChunkPass.Work work) {
        VideoInfo view = from.info().searchedBy(from.config()).view();
        ChunkPass pass = new ChunkPass(
                workflow, from, view, cut.apply(view.frames()), scope, search -> lookUp(search, from), share);
        latest = pass;
        workflow.show();
        int next = pass.run(work);
        VideoCheckpoint state = new VideoCheckpoint(
                from.info(),
                next,
                pass.stats(),
                workflow.startedMillis(),
                from.shots(),
                from.planned(),
                from.inParts());
        if (next < pass.chunks()) {
            workflow.continueAsNew(request, request.config(), Optional.of(state));
        }
        return state;
    }

    private ChunksMissing lookUp(ChunkSearch search, VideoCheckpoint from) {
        workflow.awaitRunning();
        return HostSteps.onCpu(from.config())
                .to("Look up which of the chunks " + search.first() + " to " + (search.end() - 1) + " are stored")
                .findMissing(search);
    }

    /** Empty until it is made. */
    Optional<VideoPlan> currentPlan() {
        return shown;
    }

    Progress progress() {
        return latest == null ? workflow.progress(0, 0, (double) searched, searched, frames) : latest.progress();
    }
}
