package io.flowcut.workflows.video;

import io.flowcut.workflows.Progress;
import io.temporal.workflow.QueryMethod;
import io.temporal.workflow.SignalMethod;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;
import java.util.Optional;

/**
 * Labels one video. First come the steps of its chunks that run on one host each, then the objects of the whole video, then the
 * refined masks of each chunk, and last the tracks.
 */
@WorkflowInterface
public interface VideoWorkflow {
    /** Signal with a {@link VideoEnd} to the workflow that {@link VideoRequest#reportTo} or {@link #reportTo} names. */
    String ENDED_SIGNAL = "videoEnded";

    @WorkflowMethod
    VideoResult labelVideo(VideoRequest request);

    @QueryMethod
    Progress progress();

    /** Empty until it is made. */
    @QueryMethod
    Optional<VideoPlan> plan();

    /** Starts no further step until {@link #resume()}. */
    @SignalMethod
    void pause();

    @SignalMethod
    void resume();

    /**
     * Asks to be told by {@link #ENDED_SIGNAL} how this video ends, just before it does. The service tells that only to
     * the run of a workflow that started this one, and not to the runs that follow it.
     *
     * @param workflowId the workflow to tell; whichever of its runs is at work then
     */
    @SignalMethod
    void reportTo(String workflowId);

    /** Stops this video without a report, because a later job needs its workflow id. What is finished stays in the store. */
    @SignalMethod
    void giveWay();
}
