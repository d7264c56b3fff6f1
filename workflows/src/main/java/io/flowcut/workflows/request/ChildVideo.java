package io.flowcut.workflows.request;

import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.Timers;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.RunningVideo;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.upgrade.PlanVersion;
import io.flowcut.workflows.video.VideoEnd;
import io.flowcut.workflows.video.VideoRequest;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.api.enums.v1.ParentClosePolicy;
import io.temporal.client.WorkflowExecutionAlreadyStarted;
import io.temporal.failure.ApplicationFailure;
import io.temporal.failure.CanceledFailure;
import io.temporal.failure.TemporalFailure;
import io.temporal.workflow.Async;
import io.temporal.workflow.CancelExternalWorkflowException;
import io.temporal.workflow.ChildWorkflowOptions;
import io.temporal.workflow.SignalExternalWorkflowException;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * The child workflow of a dataset's video: how it is started, told something, heard of and cancelled.
 *
 * <p>A job that was terminated leaves its videos running, under the ids that the next job of the same id needs. They are
 * never adopted: even where the request is the same, the file may have changed since they read it. They are told to give way,
 * and the new workflows find in the store what was finished for the same content and settings.
 */
final class ChildVideo {
    /** How long a cancelled video may take to end. */
    private static final Duration CANCELLATION = Duration.ofHours(1);

    /** First pause before a video is started again whose id is taken; each further one is twice as long. */
    private static final Duration GIVING_WAY = Duration.ofSeconds(2);

    static final FailureCause TERMINATED = new FailureCause("Terminated", "its workflow was terminated");

    private static final Logger LOG = Workflow.getLogger(ChildVideo.class);

    final PlacedVideo entry;
    final RunningVideo names;
    boolean started;
    private final Map<String, VideoEnd> ends;
    private boolean paused;

    /** @param ends what videos have reported, by their ids */
    ChildVideo(PlacedVideo entry, Map<String, VideoEnd> ends) {
        this.entry = entry;
        this.ends = ends;
        String videoId = entry.video().videoId();
        names = new RunningVideo(videoId, WorkflowIds.video(Workflow.getInfo().getWorkflowId(), videoId));
    }

    /** Tells this job, in all of its runs, from other jobs under the same workflow id. */
    static Optional<String> job() {
        return Optional.of(Workflow.getInfo().getFirstExecutionRunId());
    }

    /** Whether it is running, and does not know that the dataset is paused, or that it is not. */
    boolean mustBeTold(boolean pause) {
        return started && end().isEmpty() && paused != pause;
    }

    void tell(boolean pause) {
        reach(pause ? VideoWorkflow::pause : VideoWorkflow::resume);
        paused = pause;
    }

    Optional<VideoEnd> end() {
        return Optional.ofNullable(ends.get(names.videoId()));
    }

    /** Waits for its report; cancels it when this is cancelled. */
    VideoEnd awaitEnd() {
        try {
            Workflow.await(() -> end().isPresent());
        } catch (CanceledFailure e) {
            Workflow.newDetachedCancellationScope(() -> cancel()).run();
            throw e;
        }
        return end().orElseThrow();
    }

    /** @param videosLeft as in {@link VideoRequest} */
    void start(DatasetRequest request, int videosLeft) {
        paused = false;
        for (Duration pause = GIVING_WAY; !startChild(request, videosLeft); pause = pause.multipliedBy(2)) {
            if (pause.compareTo(CANCELLATION) > 0) {
                String why = "another workflow has the id " + names.workflowId() + " and does not end";
                fail(new FailureCause(ErrorType.CONFIG.typeName(), why));
                break;
            }
            // A signal, and no cancellation: a workflow of the user's that happens to have this id takes no harm.
            reach(VideoWorkflow::giveWay);
            Timers.sleep(pause, "Wait for an earlier workflow of " + Markdown.code(names.videoId()));
        }
        started = true;
    }

    /** Starts its workflow; returns false when a running one has its id. */
    private boolean startChild(DatasetRequest request, int videosLeft) {
        ends.remove(names.videoId());
        Optional<String> dataset = Optional.of(request.name());
        Optional<String> parent = Optional.of(Workflow.getInfo().getWorkflowId());
        boolean attributes = request.searchAttributes();
        VideoRequest labelling = new VideoRequest(
                entry.video().withPlanVersion(PlanVersion.CURRENT),
                request.config(),
                dataset,
                attributes,
                Optional.empty(),
                0,
                parent,
                job(),
                videosLeft);
        String source = entry.video().uri();
        ChildWorkflowOptions options = ChildWorkflowOptions.newBuilder()
                .setWorkflowId(names.workflowId())
                .setStaticSummary("Label the video " + Markdown.code(names.videoId()))
                .setStaticDetails("Source: " + Markdown.longCode(source))
                .setParentClosePolicy(ParentClosePolicy.PARENT_CLOSE_POLICY_ABANDON)
                .setMemo(Map.of("dataset", request.name(), "video", source))
                .build();
        VideoWorkflow workflow = Workflow.newChildWorkflowStub(VideoWorkflow.class, options);
        Runnable start = () -> {
            Async.function(workflow::labelVideo, labelling).handle((result, reportedAnyway) -> result);
            Workflow.getWorkflowExecution(workflow).get();
        };
        try {
            // Detached, since a video is cancelled in one way, whichever run started it.
            Workflow.newDetachedCancellationScope(start).run();
            return true;
        } catch (TemporalFailure e) {
            if (!(e.getCause() instanceof WorkflowExecutionAlreadyStarted)) {
                throw e;
            }
            return false;
        }
    }

    private void cancel() {
        try {
            Workflow.newUntypedExternalWorkflowStub(names.workflowId()).cancel();
            if (!Timers.await(
                    CANCELLATION, "Wait for " + Markdown.code(names.videoId()) + " to stop", () -> end().isPresent())) {
                LOG.warn("{} was told to stop and did not say that it has", names.workflowId());
            }
        } catch (CancelExternalWorkflowException | ApplicationFailure e) {
            LOG.debug("{} ended before it could be cancelled", names.workflowId(), e);
        }
    }

    /** Asks it to report its end to this workflow. One that is gone without a report was terminated. */
    void askToReport() {
        String dataset = Workflow.getInfo().getWorkflowId();
        if (!reach(workflow -> workflow.reportTo(dataset))) {
            fail(TERMINATED);
        }
    }

    /** Reports for a video that cannot do so itself, unless it has. */
    private void fail(FailureCause cause) {
        if (end().isEmpty()) {
            VideoEnd end = VideoEnd.failed(names.videoId(), cause, GpuUse.NONE);
            ends.put(names.videoId(), end.of(job()));
        }
    }

    /** Sends it a signal; returns whether its workflow was there to receive it. */
    private boolean reach(Consumer<VideoWorkflow> signal) {
        try {
            signal.accept(Workflow.newExternalWorkflowStub(VideoWorkflow.class, names.workflowId()));
            return true;
        } catch (SignalExternalWorkflowException | ApplicationFailure e) {
            LOG.debug("{} has ended", names.workflowId(), e);
            return false;
        }
    }
}
