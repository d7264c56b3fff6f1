package io.flowcut.worker.jobs.tracking;

import io.flowcut.activities.base.step.JobContext;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.tracking.TrackJob;
import io.flowcut.workflows.tracking.TrackedJob;
import io.grpc.StatusRuntimeException;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowException;
import io.temporal.client.WorkflowExecutionAlreadyStarted;
import io.temporal.client.WorkflowOptions;
import io.temporal.common.Priority;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and ends the workflow {@link TrackJob} of a job. */
public record TrackJobClient(WorkflowClient client) {
    private static final Logger LOG = LoggerFactory.getLogger(TrackJobClient.class);

    /**
     * Starts the workflow that follows a job, unless that has been done. Its short steps go before those of jobs.
     *
     * @param context empty where the job was opened by another process
     */
    public void start(TrackedJob job, Optional<JobContext> context) {
        WorkflowOptions options = WorkflowOptions.newBuilder()
                .setWorkflowId(TrackJob.id(job.firstRun()))
                .setTaskQueue(TaskQueues.CPU)
                .setStaticSummary("Track the job " + Markdown.code(job.id()))
                .setPriority(Priority.newBuilder()
                        .setPriorityKey(1)
                        .setFairnessKey("flowcut-tracking")
                        .build())
                .build();
        try {
            new Executions(client).start(TrackJob.class.getSimpleName(), options, context, job);
        } catch (WorkflowExecutionAlreadyStarted e) {
            LOG.debug("job {} is tracked already", job.id());
        } catch (WorkflowException | StatusRuntimeException e) {
            throw Executions.refused("job " + job.id() + " has started, but cannot be tracked", e);
        }
    }

    /** Ends the tracking of a job whose command has done all of it. Without a worker, that workflow would stay open for ever. */
    public void end(String firstRun) {
        try {
            client.newUntypedWorkflowStub(TrackJob.id(firstRun))
                    .terminate("the job's command has finished its tracking");
        } catch (WorkflowException | StatusRuntimeException e) {
            LOG.debug("the tracking of {} has ended, or is left to the next worker", firstRun, e);
        }
    }
}
