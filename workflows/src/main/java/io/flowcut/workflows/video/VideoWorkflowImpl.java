package io.flowcut.workflows.video;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.TaskQueues;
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
public final class VideoWorkflowImpl extends StagedWorkflow implements VideoWorkflow {
    /** How often a video begins again because stored objects were lost; more of that is a store to be mended. */
    private static final int MOST_RESTARTS = 10;

    private static final Logger LOG = Workflow.getLogger(VideoWorkflowImpl.class);

    private @Nullable ChunkPass latest;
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
        List<VideoResult> results = new ArrayList<>();
        work = Optional.of(Workflow.newCancellationScope(() -> {
            begin(request.dataset(), request.searchAttributes());
            results.add(complete(() -> label(request), failure -> startOverIfLost(request, failure)));
        }));
        try {
            work.get().run();
            VideoResult result = results.get(0);
            report(request, VideoEnd.labelled(result, GpuUse.of(result.stats(), request.ofVideo())));
            return result;
        } catch (TemporalFailure e) {
            if (replaced) {
                end("failed");
                throw ApplicationFailure.newNonRetryableFailure(
                        "a later job has taken over this workflow id", "Replaced");
            }
            GpuUse used = progress().gpu();
            report(request, VideoEnd.failed(request.video().videoId(), FailureCause.of(e), used));
            throw e;
        }
    }

    /** Tells the workflow that wants to know, also when this one is cancelled; again when one asks meanwhile. */
    private void report(VideoRequest request, VideoEnd how) {
        VideoEnd end = how.of(request.job());
        Runnable reporting = () -> {
            while (listener.isPresent()) {
                String workflowId = listener.get();
                listener = Optional.empty();
                if (!tell(workflowId, end)) {
                    // It may just be going on as its next run.
                    Workflow.sleep(Duration.ofSeconds(1));
                    tell(workflowId, end);
                }
            }
        };
        Workflow.newDetachedCancellationScope(reporting).run();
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

    /** Begins again from the first step where stored objects were lost: what the store still has is found, and the rest computed. */
    private void startOverIfLost(VideoRequest request, TemporalFailure failure) {
        CancellationScope.throwCanceled();
        FailureCause cause = FailureCause.of(failure);
        if (cause.type().equals(ErrorType.LOST_ARTIFACT.typeName()) && request.restarts() < MOST_RESTARTS) {
            LOG.warn("{}; what is lost is computed again", cause.message());
            Workflow.continueAsNew(request.next(request.config(), Optional.empty(), request.restarts() + 1, listener));
        }
    }

    /** A pause is not carried over: the next run starts when it is over. */
    private void continueAsNew(VideoRequest request, PipelineConfig config, Optional<VideoCheckpoint> from) {
        awaitRunning();
        Workflow.continueAsNew(request.next(config, from, request.restarts(), listener));
    }

    private VideoResult label(VideoRequest request) {
        PipelineConfig config = request.ofVideo();
        VideoCheckpoint state = request.resumeFrom().orElseGet(() -> probe(request));
        VideoInfo info = state.info();
        resumeClock(state.startedMillis());
        frames = info.view().frames();

        stage("chunks");
        ChunkRequest all = new ChunkRequest(info, new FrameRange(0, info.frames()), config);
        // Shots are known once the objects were found.
        if (state.shots().isEmpty()) {
            if (config.plan().needsFlow()) {
                ChunkPass.Work onHost = (chunk, stages, done) -> new HostRun(chunk, this, done).process(stages);
                state = pass(request, state, config.plan().onHost(), length -> config.chunk(), onHost);
            }
            enter("objects");
            ObjectsFound found = HostRun.onCpu(config)
                    .to(config.plan().proposesInWholeVideo() ? "Find the shots and their instances" : "Find the shots")
                    .findObjects(all);
            List<StepStats> stats = new ArrayList<>(state.stats());
            stats.add(found.stats());
            HostRun whole = new HostRun(all, this, stats::add);
            if (found.promptsToFollow()) {
                whole.followPrompts();
            }
            // An older worker may have passed over them, and matching then catches up.
            if (!found.stages().isEmpty() && Workflow.getVersion("declared stages", Workflow.DEFAULT_VERSION, 1) == 1) {
                found.stages().forEach(whole::process);
            }
            state = new VideoCheckpoint(info, 0, stats, state.startedMillis(), found.shots());
        }
        if (config.plan().needsFlow()) {
            stage("masks");
            state = refine(request, state);
        }

        searched = frames;
        enter("matching");
        MatchingResult matching =
                HostRun.onCpu(config).to("Match masks into tracks").matchMasks(all);
        List<StepStats> stats = new ArrayList<>(state.stats());
        stats.add(matching.stats());
        VideoResult matched = matching.of(info, stats, state.shots());
        return config.plan().steps().contains(Step.CLASSES) ? name(matched, config) : matched;
    }

    private VideoResult name(VideoResult video, PipelineConfig config) {
        enter("classes");
        // A lost worker costs only the tracks that it had not stored, so the steps are retried as usual.
        ActivityStubs<ClassActivities> cpu =
                HostRun.stubs(ClassActivities.class, config.plan().queue(Step.CLASSES), config);
        NamingRequest request = new NamingRequest(video, config);
        int reused = video.trackCount() > 0 ? video.info().view().frames() : 0;
        StepStats embedded = cpu.to("Look up the embeddings of the tracks").hasEmbeddings(request)
                ? new StepStats(Step.EMBEDDINGS.label(), 0, reused, 0)
                : HostRun.stubs(ClassActivities.class, config.plan().queue(Step.EMBEDDINGS), config)
                        .to("Embed the tracks and the classes")
                        .embedTracks(request);
        awaitRunning();
        return cpu.to("Name the tracks").nameTracks(new NamingRequest(video.after(embedded), config));
    }

    private VideoCheckpoint refine(VideoRequest request, VideoCheckpoint from) {
        PipelineConfig config = request.ofVideo();
        if (config.plan().queue(Step.CRF).equals(TaskQueues.GPU)
                && Workflow.getVersion("stretches", Workflow.DEFAULT_VERSION, 1) == 1) {
            ChunkPass.Work bySam = (window, stages, done) -> new HostRun(window, this, done).segment();
            return pass(request, from, List.of(Step.CRF), config.plan()::windows, bySam);
        }
        ActivityStubs<VideoActivities> refining = config.outline().byNetwork()
                ? HostRun.anyHost(VideoActivities.class, config.plan().queue(Step.CRF), config)
                : HostRun.onCpu(config);
        return pass(request, from, List.of(Step.CRF), length -> config.chunk(), (chunk, stages, done) -> {
            awaitRunning();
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
        ChunkPass pass = new ChunkPass(
                this, distinct, request.ofVideo(), cut.apply(distinct.info().frames()), steps);
        latest = pass;
        show();
        pass.betterSettings().ifPresent(better -> change(request, better, from));
        int next = pass.run(work);
        VideoCheckpoint state = new VideoCheckpoint(from.info(), next, pass.stats(), startedMillis(), from.shots());
        if (next < pass.chunks()) {
            continueAsNew(request, request.config(), Optional.of(state));
        }
        return state;
    }

    /** Goes on as a new run with other settings. These are in its request, so a worker that lacks their method leaves the video to a newer one. */
    private void change(VideoRequest request, PipelineConfig settings, VideoCheckpoint probed) {
        if (Workflow.getVersion("better settings", Workflow.DEFAULT_VERSION, 1) == 1) {
            // The stride of slow motion was chosen for optical flow.
            boolean slowMotion = probed.info().footage().stride() != 1;
            continueAsNew(request, settings, slowMotion ? Optional.empty() : Optional.of(probed));
        }
    }

    /** Chunks are of distinct frames; but a video that an earlier program began goes on with all its frames. */
    private static VideoCheckpoint withoutRepeats(VideoCheckpoint from) {
        VideoInfo info = from.info();
        if (info.distinct().isPresent() && Workflow.getVersion("without repeats", Workflow.DEFAULT_VERSION, 1) == 1) {
            return new VideoCheckpoint(info.view(), from.nextChunk(), from.stats(), from.startedMillis(), from.shots());
        }
        return from;
    }

    private VideoCheckpoint probe(VideoRequest request) {
        enter("probe");
        VideoSource given = request.video();
        FootageConfig footage = request.ofVideo().plan().footage(given.settings());
        VideoSource video = footage.equals(given.settings()) ? given : given.with(footage);
        return VideoCheckpoint.start(
                HostRun.onCpu(request.config()).to("Decode and check the video").probe(video), startedMillis());
    }

    @Override
    public Progress progress() {
        return latest == null ? progress(0, 0, (double) searched, searched, frames) : latest.progress();
    }

    @Override
    protected Details details() {
        Progress now = progress();
        return new Details(title, now.frames(), now.totalFrames(), "frame", List.of());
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
