package io.flowcut.workflows.video;

import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Progress;
import io.flowcut.workflows.StagedWorkflow;
import io.flowcut.workflows.Timers;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.upgrade.PlanVersion;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.SignalExternalWorkflowException;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/** The life of a video's workflow: how it reports its end, gives way and begins again. {@link VideoLabelling} does the work. */
public final class VideoWorkflowImpl extends StagedWorkflow implements VideoWorkflow {
    /** How often a video begins again because stored objects were lost; more of that is a store to be fixed. */
    private static final int MOST_RESTARTS = 10;

    private static final Logger LOG = Workflow.getLogger(VideoWorkflowImpl.class);

    private Optional<VideoLabelling> run = Optional.empty();
    private Optional<String> listener = Optional.empty();
    private Optional<CancellationScope> work = Optional.empty();
    private String title = "Labelling a video";
    private boolean replaced;

    @Override
    public VideoResult labelVideo(VideoRequest request) {
        // The signal may have come before the workflow method began.
        listener = listener.or(request::reportTo);
        title = "Labelling the video " + Markdown.code(request.video().videoId()) + " from "
                + Markdown.longCode(request.video().uri());
        VideoLabelling labelling = new VideoLabelling(this, request);
        run = Optional.of(labelling);
        List<VideoResult> results = new ArrayList<>();
        work = Optional.of(Workflow.newCancellationScope(() -> {
            begin(request.dataset(), request.searchAttributes());
            results.add(complete(labelling::label, failure -> beginAgainIfThatHelps(request, failure)));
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
                    Timers.sleep(Duration.ofSeconds(1), "Wait before reporting to the job again");
                    tell(workflowId, end);
                }
            }
        };
        Workflow.newDetachedCancellationScope(reporting).run();
    }

    private static boolean tell(String workflowId, VideoEnd end) {
        try {
            Workflow.newUntypedExternalWorkflowStub(workflowId).signal(VideoWorkflow.ENDED_SIGNAL, end);
            return true;
        } catch (SignalExternalWorkflowException | ApplicationFailure e) {
            LOG.debug("{} is not there to be told how {} did", workflowId, end.videoId(), e);
            return false;
        }
    }

    /** Begins again from the first step, after an upgrade or a loss: what the store has is found, and the rest computed. */
    private void beginAgainIfThatHelps(VideoRequest request, TemporalFailure failure) {
        CancellationScope.throwCanceled();
        FailureCause cause = FailureCause.of(failure);
        if (cause.type().equals(PlanVersion.OUTDATED)) {
            LOG.info("{}", cause.message());
            continueAsNew(request.ofThisVersion(), request.config(), Optional.empty());
        } else if (cause.type().equals(ErrorType.LOST_ARTIFACT.typeName()) && request.restarts() < MOST_RESTARTS) {
            LOG.warn("{}; what is lost is computed again", cause.message());
            Workflow.continueAsNew(
                    request.ofThisVersion().next(request.config(), Optional.empty(), request.restarts() + 1, listener));
        }
    }

    /** A pause is not carried over: the next run starts when it is over. */
    void continueAsNew(VideoRequest request, PipelineConfig config, Optional<VideoCheckpoint> from) {
        awaitRunning();
        Workflow.continueAsNew(request.next(config, from, request.restarts(), listener));
    }

    @Override
    public Progress progress() {
        return run.map(VideoLabelling::progress).orElseGet(() -> progress(0, 0, 0, 0, 0));
    }

    @Override
    public Optional<VideoPlan> plan() {
        return run.flatMap(VideoLabelling::currentPlan);
    }

    @Override
    protected Details details() {
        Progress now = progress();
        List<String> facts =
                plan().stream().map(plan -> "Plan: " + plan.inWords()).toList();
        return new Details(title, now.frames(), now.totalFrames(), "frame", facts);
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
