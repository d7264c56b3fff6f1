package io.flowcut.worker.service;

import io.flowcut.workflows.tracking.TrackedJob;
import io.grpc.StatusRuntimeException;
import io.temporal.activity.ActivityInfo;
import io.temporal.api.enums.v1.PendingActivityState;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowException;
import io.temporal.client.WorkflowExecutionMetadata;
import io.temporal.client.WorkflowNotFoundException;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The job that a command works at on a Temporal service.
 *
 * @param ids that of the job once it is known, and that of a cancelled job which has to end before it can begin
 */
record OwnJob(WorkflowClient client, Set<String> ids) {
    private static final Logger LOG = LoggerFactory.getLogger(OwnJob.class);

    /** Among so many of a job's workflows, one has a waiting step if the job lacks a worker. */
    private static final int MOST_DESCRIBED = 20;

    /** Whether a step is one of the job, of its stages and videos, or of its tracking. */
    boolean has(ActivityInfo step, Object[] arguments) {
        String workflow = arguments.length > 0 && arguments[0] instanceof TrackedJob tracked
                ? tracked.id()
                : step.getWorkflowId();
        return ids.stream().anyMatch(id -> workflow.equals(id) || workflow.startsWith(id + "/"));
    }

    /** Whether the job would stand still unless this command polls a queue. True where the service does not tell. */
    boolean dependsOnCommand(String queue) {
        try {
            return !Pollers.hasWorker(client, queue) && ids.stream().anyMatch(id -> hasWaitingStep(id, queue));
        } catch (WorkflowException | StatusRuntimeException e) {
            LOG.debug("it is not known whether a step waits in {}: {}", queue, e.getMessage());
            return true;
        }
    }

    private boolean hasWaitingStep(String id, String queue) {
        if (waitsIn(id, queue)) {
            return true;
        }
        // A job does not name the videos that an earlier one of its runs has started.
        String query = "ExecutionStatus = 'Running' AND WorkflowId STARTS_WITH '" + id.replace("'", "") + "/'";
        try (Stream<WorkflowExecutionMetadata> parts = client.listExecutions(query)) {
            return parts.limit(MOST_DESCRIBED)
                    .anyMatch(part -> waitsIn(part.getExecution().getWorkflowId(), queue));
        }
    }

    private boolean waitsIn(String workflow, String queue) {
        try {
            return client
                    .newUntypedWorkflowStub(workflow)
                    .describe()
                    .getRawDescription()
                    .getPendingActivitiesList()
                    .stream()
                    .filter(step -> step.getState() != PendingActivityState.PENDING_ACTIVITY_STATE_STARTED)
                    .map(step -> step.getActivityOptions().getTaskQueue().getName())
                    // Old servers do not name the queue.
                    .anyMatch(named -> named.isEmpty() || named.equals(queue));
        } catch (WorkflowNotFoundException e) {
            // The job has not been started yet.
            return false;
        }
    }
}
