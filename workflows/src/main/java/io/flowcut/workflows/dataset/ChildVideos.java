package io.flowcut.workflows.dataset;

import io.flowcut.workflows.GpuUse;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.dataset.DatasetActivities.PlacedVideo;
import io.flowcut.workflows.dataset.DatasetCheckpoint.CarriedVideo;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FailureCause;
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
 * The child workflows of a dataset's videos: how each is started, told something, heard of and cancelled.
 *
 * <p>A job that was terminated leaves its videos running, under the ids that the next job of the same id needs. They are
 * never adopted: even where the request is the same, the file may have changed since they read it. They are told to give way,
 * and the new workflows find in the store what was finished for the same content and settings.
 */
final class ChildVideos {
    /** How long a cancelled video may take to end. */
    private static final Duration CANCELLATION = Duration.ofHours(1);

    /** First pause before a video is started again whose id is taken; each further one is twice as long. */
    private static final Duration GIVING_WAY = Duration.ofSeconds(2);

    static final FailureCause TERMINATED = new FailureCause("Terminated", "somebody terminated its workflow");

    private static final Logger LOG = Workflow.getLogger(ChildVideos.class);

    private final DatasetRequest request;
    private final Map<String, VideoEnd> ends;

    /** Whether this run was begun by a release that adopted any video under the id that it needed. */
    private final boolean adopts =
            Workflow.getVersion("no adoption", Workflow.DEFAULT_VERSION, 1) == Workflow.DEFAULT_VERSION;

    /** @param ends what videos have reported, by their ids */
    ChildVideos(DatasetRequest request, Map<String, VideoEnd> ends) {
        this.request = request;
        this.ends = ends;
    }

    /** Tells this job, in all of its runs, from other jobs under the same workflow id. */
    static Optional<String> job() {
        return Optional.of(Workflow.getInfo().getFirstExecutionRunId());
    }

    /** A video whose workflow is yet to be started. */
    Video next(PlacedVideo entry) {
        return new Video(entry);
    }

    /** A video whose workflow an earlier run has started. */
    Video carriedOver(CarriedVideo carried) {
        carried.end().ifPresent(end -> ends.put(end.videoId(), end));
        Video video = new Video(carried.entry());
        video.started = true;
        return video;
    }

    final class Video {
        final PlacedVideo entry;
        final RunningVideo names;
        boolean started;
        private boolean paused;

        /** What its report must say of the job; empty where any report is its own. */
        private Optional<String> owner = Optional.empty();

        private Video(PlacedVideo entry) {
            this.entry = entry;
            String videoId = entry.video().videoId();
            names = new RunningVideo(
                    videoId, WorkflowIds.video(Workflow.getInfo().getWorkflowId(), videoId));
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
            return Optional.ofNullable(ends.get(names.videoId()))
                    .filter(end -> owner.isEmpty() || owner.equals(end.job()));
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

        void start() {
            paused = false;
            owner = adopts ? Optional.empty() : job();
            for (Duration pause = GIVING_WAY; !startChild(); pause = pause.multipliedBy(2)) {
                if (adopts) {
                    askToReport();
                    break;
                }
                if (pause.compareTo(CANCELLATION) > 0) {
                    fail(new FailureCause(
                            ErrorType.CONFIG.typeName(),
                            "another workflow has the id " + names.workflowId() + " and does not end"));
                    break;
                }
                // A signal, and no cancellation: a workflow of the user's that happens to have this id takes no harm.
                reach(VideoWorkflow::giveWay);
                Workflow.sleep(pause);
            }
            started = true;
        }

        /** Starts its workflow; returns false when a running one has its id. */
        private boolean startChild() {
            ends.remove(names.videoId());
            VideoRequest labelling = new VideoRequest(
                    entry.video(),
                    request.config(),
                    Optional.of(request.name()),
                    request.searchAttributes(),
                    Optional.empty(),
                    0,
                    Optional.of(Workflow.getInfo().getWorkflowId()),
                    owner);
            VideoWorkflow workflow = Workflow.newChildWorkflowStub(
                    VideoWorkflow.class,
                    ChildWorkflowOptions.newBuilder()
                            .setWorkflowId(names.workflowId())
                            .setStaticSummary("Label the video " + Markdown.code(names.videoId()))
                            .setStaticDetails(
                                    "Source: " + Markdown.longCode(entry.video().uri()))
                            .setParentClosePolicy(ParentClosePolicy.PARENT_CLOSE_POLICY_ABANDON)
                            .setMemo(Map.of(
                                    "dataset",
                                    request.name(),
                                    "video",
                                    entry.video().uri()))
                            .build());
            try {
                // Detached, since a video is cancelled in one way, whichever run started it.
                Workflow.newDetachedCancellationScope(() -> {
                            Async.function(workflow::labelVideo, labelling).handle((result, reportedAnyway) -> result);
                            Workflow.getWorkflowExecution(workflow).get();
                        })
                        .run();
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
                if (!Workflow.await(CANCELLATION, () -> end().isPresent())) {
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
            String videoId = names.videoId();
            if (end().isEmpty()) {
                ends.put(videoId, VideoEnd.failed(videoId, cause, GpuUse.NONE).of(owner));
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
}
