package io.flowcut.workflows.video;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowStatus;
import io.flowcut.workflows.WorkflowStatus.Details;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.Plan.Step;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.video.ClassActivities.NamingRequest;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoActivities.ObjectsFound;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.SignalExternalWorkflowException;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Probe, chunks, matching and naming of one video; continues as new before its history grows long. */
public final class VideoWorkflowImpl implements VideoWorkflow {
    /** How often a video begins again because stored objects were lost; more of that is a store to be mended. */
    private static final int MOST_RESTARTS = 10;

    private static final Logger LOG = Workflow.getLogger(VideoWorkflowImpl.class);

    private final WorkflowStatus status = new WorkflowStatus(this::details);
    private @Nullable ChunkProgress progress;
    private Optional<String> listener = Optional.empty();
    private Optional<CancellationScope> work = Optional.empty();
    private String title = "Labelling a video";
    private boolean replaced;
    private long frames;

    /** The frames that are done where no pass counts them. */
    private long searched;

    @Override
    public VideoResult labelVideo(VideoRequest request) {
        // The signal may have come before the workflow method began.
        listener = listener.or(request::reportTo);
        title = "Labelling the video " + Markdown.code(request.video().videoId()) + " from "
                + Markdown.longCode(request.video().uri());
        try {
            VideoResult result = untilReplaced(request);
            report(VideoEnd.labelled(result, GpuUse.of(result.stats(), request.ofVideo()))
                    .of(request.job()));
            return result;
        } catch (TemporalFailure e) {
            if (replaced) {
                status.end("failed");
                throw ApplicationFailure.newNonRetryableFailure(
                        "a later job has taken over this workflow id", "Replaced");
            }
            report(VideoEnd.failed(request.video().videoId(), FailureCause.of(e), gpu())
                    .of(request.job()));
            throw e;
        }
    }

    /** Labels the video in a scope that {@link #giveWay} cancels. */
    private VideoResult untilReplaced(VideoRequest request) {
        List<VideoResult> result = new ArrayList<>();
        CancellationScope scope = Workflow.newCancellationScope(() -> {
            status.begin(request.dataset(), request.searchAttributes());
            result.add(labelOrStartOver(request));
        });
        work = Optional.of(scope);
        scope.run();
        return result.get(0);
    }

    /** Tells the workflow that wants to know, also when this one is cancelled; again when one asks meanwhile. */
    private void report(VideoEnd end) {
        Workflow.newDetachedCancellationScope(() -> {
                    while (listener.isPresent()) {
                        String workflowId = listener.get();
                        listener = Optional.empty();
                        if (!tell(workflowId, end)) {
                            // It may just be going on as its next run.
                            Workflow.sleep(Duration.ofSeconds(1));
                            tell(workflowId, end);
                        }
                    }
                })
                .run();
    }

    private static boolean tell(String workflowId, VideoEnd end) {
        try {
            Workflow.newUntypedExternalWorkflowStub(workflowId).signal(VideoWorkflow.ENDED_SIGNAL, end.asSignal());
            return true;
        } catch (SignalExternalWorkflowException | ApplicationFailure e) {
            LOG.debug("{} is not there to be told how {} did", workflowId, end.videoId(), e);
            return false;
        }
    }

    private VideoResult labelOrStartOver(VideoRequest request) {
        try {
            VideoResult result = label(request);
            status.end("done");
            return result;
        } catch (TemporalFailure e) {
            // A cancelled workflow ends as cancelled, whichever of its activities said so first.
            CancellationScope.throwCanceled();
            FailureCause cause = FailureCause.of(e);
            if (!cause.type().equals(ErrorType.LOST_ARTIFACT.typeName()) || request.restarts() >= MOST_RESTARTS) {
                status.end("failed");
                throw e;
            }
            LOG.warn("{}; what is lost is computed again", cause.message());
        }
        return continueAsNew(request.startingOver());
    }

    private VideoResult continueAsNew(VideoRequest request) {
        return Workflow.newContinueAsNewStub(VideoWorkflow.class).labelVideo(request.reportingTo(listener));
    }

    private VideoResult label(VideoRequest request) {
        PipelineConfig config = request.ofVideo();
        VideoCheckpoint state = request.resumeFrom().orElseGet(() -> probe(request));
        VideoInfo info = state.info();
        status.resumeClock(state.startedMillis());
        frames = info.view().frames();

        status.stage("chunks");
        ChunkRequest all = new ChunkRequest(info, new FrameRange(0, info.frames()), config);
        if (!state.objectsFound()) {
            if (config.plan().needsFlow()) {
                ChunkPass.Work onHost = (chunk, stages, done) -> new HostRun(chunk, status, done).process(stages);
                state = pass(request, state, config.plan().onHost(), length -> config.chunk(), onHost);
            }
            status.stage("objects");
            status.awaitRunning();
            ObjectsFound found = onCpu(config)
                    .to(config.plan().proposesInWholeVideo() ? "Find the shots and their instances" : "Find the shots")
                    .findObjects(all);
            List<StepStats> followed = new ArrayList<>();
            if (found.promptsToFollow()) {
                new HostRun(all, status, followed::add).followPrompts();
            }
            // An older worker may have passed over them, and matching then catches up.
            if (!found.stages().isEmpty() && Workflow.getVersion("declared stages", Workflow.DEFAULT_VERSION, 1) == 1) {
                found.stages().forEach(new HostRun(all, status, followed::add)::process);
            }
            state = state.with(found, followed);
        }
        if (config.plan().needsFlow()) {
            status.stage("masks");
            state = refine(request, state);
        }

        searched = frames;
        status.stage("matching");
        status.awaitRunning();
        MatchingResult matching = onCpu(config).to("Match masks into tracks").matchMasks(all);
        List<StepStats> stats = new ArrayList<>(state.stats());
        stats.add(matching.stats());
        VideoResult matched = matching.of(info, stats, state.shots());
        return config.plan().steps().contains(Step.CLASSES) ? name(matched, config) : matched;
    }

    private VideoResult name(VideoResult video, PipelineConfig config) {
        status.stage("classes");
        status.awaitRunning();
        // A lost worker costs only the tracks that it had not stored, so the steps are retried as usual.
        ActivityStubs<ClassActivities> cpu =
                stubs(ClassActivities.class, config.plan().queue(Step.CLASSES), config);
        NamingRequest request = new NamingRequest(video, config);
        int reused = video.trackCount() > 0 ? video.info().view().frames() : 0;
        StepStats embedded = cpu.to("Look up the embeddings of the tracks").hasEmbeddings(request)
                ? new StepStats(Step.EMBEDDINGS.label(), 0, reused, 0)
                : stubs(ClassActivities.class, config.plan().queue(Step.EMBEDDINGS), config)
                        .to("Embed the tracks and the classes")
                        .embedTracks(request);
        status.awaitRunning();
        return cpu.to("Name the tracks").nameTracks(new NamingRequest(video.after(embedded), config));
    }

    private VideoCheckpoint refine(VideoRequest request, VideoCheckpoint from) {
        PipelineConfig config = request.ofVideo();
        if (config.plan().queue(Step.CRF).equals(TaskQueues.GPU)
                && Workflow.getVersion("stretches", Workflow.DEFAULT_VERSION, 1) == 1) {
            ChunkPass.Work bySam = (window, stages, done) -> new HostRun(window, status, done).segment();
            return pass(request, from, List.of(Step.CRF), config.plan()::windows, bySam);
        }
        ActivityStubs<VideoActivities> refining = config.outline().byNetwork()
                ? HostRun.anyHost(VideoActivities.class, config.plan().queue(Step.CRF), config)
                : onCpu(config);
        return pass(request, from, List.of(Step.CRF), length -> config.chunk(), (chunk, stages, done) -> {
            status.awaitRunning();
            done.accept(refining.to(HostRun.summary("Refine masks", chunk)).refineMasks(chunk));
        });
    }

    /** Takes all chunks through some of their steps, or continues as new when the history is full. */
    private VideoCheckpoint pass(
            VideoRequest request,
            VideoCheckpoint from,
            List<Step> steps,
            IntFunction<ChunkConfig> cut,
            ChunkPass.Work work) {
        VideoCheckpoint distinct = withoutRepeats(from);
        frames = distinct.info().frames();
        ChunkPass pass = new ChunkPass(
                distinct,
                request.ofVideo(),
                cut.apply(distinct.info().frames()),
                steps,
                onCpu(request.config()),
                status);
        ChunkProgress done = pass.progress();
        progress = done;
        status.show();
        pass.betterSettings().ifPresent(better -> change(request, better, from));
        int next = pass.run(work);
        VideoCheckpoint state =
                new VideoCheckpoint(from.info(), next, done.stats(), status.startedMillis(), from.shots());
        if (next < pass.chunks()) {
            // A pause is not carried over: the next run starts when it is over.
            status.awaitRunning();
            continueAsNew(request.with(request.config(), Optional.of(state)));
        }
        return state;
    }

    /** Goes on as a new run with other settings. These are in its request, so a worker that lacks their method leaves the video to a newer one. */
    private void change(VideoRequest request, PipelineConfig settings, VideoCheckpoint probed) {
        if (Workflow.getVersion("better settings", Workflow.DEFAULT_VERSION, 1) == 1) {
            // The stride of slow motion was chosen for optical flow.
            Optional<VideoCheckpoint> from =
                    Optional.of(probed).filter(state -> state.info().footage().stride() == 1);
            status.awaitRunning();
            continueAsNew(request.with(settings, from));
        }
    }

    /** Chunks are of distinct frames; but a video that an earlier program began goes on with all its frames. */
    private static VideoCheckpoint withoutRepeats(VideoCheckpoint from) {
        VideoInfo info = from.info();
        return info.distinct().isEmpty()
                        || Workflow.getVersion("without repeats", Workflow.DEFAULT_VERSION, 1)
                                == Workflow.DEFAULT_VERSION
                ? from
                : new VideoCheckpoint(info.view(), from.nextChunk(), from.stats(), from.startedMillis(), from.shots());
    }

    private VideoCheckpoint probe(VideoRequest request) {
        status.stage("probe");
        status.awaitRunning();
        VideoSource given = request.video();
        FootageConfig footage = request.ofVideo().plan().footage(given.settings());
        VideoSource video = footage.equals(given.settings()) ? given : given.with(footage);
        return VideoCheckpoint.start(
                onCpu(request.config()).to("Decode and check the video").probe(video), status.startedMillis());
    }

    private static ActivityStubs<VideoActivities> onCpu(PipelineConfig config) {
        return stubs(VideoActivities.class, TaskQueues.CPU, config);
    }

    private static <A> ActivityStubs<A> stubs(Class<A> type, String queue, PipelineConfig config) {
        return ActivityStubs.on(queue, type, Duration.ofSeconds(config.chunk().heartbeatTimeout()));
    }

    @Override
    public Progress progress() {
        ChunkProgress done = progress;
        Progress all = done == null
                ? status.progress(0, 0, (double) searched, searched, frames)
                : status.progress(
                        done.stepsDone(), done.allSteps(), done.framesDone(), (long) done.framesDone(), frames);
        return all.with(gpu());
    }

    private Details details() {
        Progress now = progress();
        return new Details(title, now.frames(), now.totalFrames(), "frame", List.of());
    }

    private GpuUse gpu() {
        return progress == null ? GpuUse.NONE : progress.gpu();
    }

    @Override
    public void pause() {
        status.pause();
    }

    @Override
    public void resume() {
        status.resume();
    }

    @Override
    public void reportTo(String workflowId) {
        listener = Optional.of(workflowId);
    }

    @Override
    public void giveWay() {
        // A signal that comes before the workflow method is sent again.
        work.ifPresent(scope -> {
            replaced = true;
            scope.cancel("a later job needs the workflow id");
        });
    }
}
