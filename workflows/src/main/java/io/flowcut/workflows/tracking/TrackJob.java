package io.flowcut.workflows.tracking;

import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;

/**
 * Runs beside each job on a Temporal service. It is a workflow of its own, because it has to notice a job that is terminated, and because nobody who waits for a job's
 * result should wait for MLflow.
 */
@WorkflowInterface
public interface TrackJob {
    /** The memo with {@link TrackedJob#owed()}, which can be read without a worker. */
    String OWED = "owed";

    @WorkflowMethod
    void trackJob(TrackedJob job);

    static String id(String firstRunOfJob) {
        return "flowcut-tracking-" + firstRunOfJob;
    }
}
