package io.flowcut.worker.service;

import io.flowcut.workflows.TaskQueues;
import io.grpc.StatusRuntimeException;
import io.temporal.api.enums.v1.TaskQueueType;
import io.temporal.api.taskqueue.v1.PollerInfo;
import io.temporal.api.taskqueue.v1.TaskQueue;
import io.temporal.api.workflowservice.v1.DescribeTaskQueueRequest;
import io.temporal.client.WorkflowClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the workers that poll a queue from the commands that do, which take only the steps of their own jobs. */
public final class Pollers {
    private static final Logger LOG = LoggerFactory.getLogger(Pollers.class);
    private static final String COMMAND = " (command)";

    /** A poll lasts a minute at most, and a worker always has one open for workflow tasks. */
    private static final Duration LONGEST_POLL = Duration.ofSeconds(70);

    private Pollers() {}

    /** The name under which a command polls. */
    static String ofCommand(String identity) {
        return identity + COMMAND;
    }

    /** False also where the service does not tell, so that a command then does its job itself. */
    public static boolean hasWorker(WorkflowClient client, String queue) {
        // A worker whose slots are all taken polls for no activities. Temporal then still names it for five minutes.
        boolean runsWorkflows = queue.equals(TaskQueues.CPU);
        long oldest = runsWorkflows ? Instant.now().minus(LONGEST_POLL).getEpochSecond() : 0;
        try {
            return of(client, queue).stream()
                    .anyMatch(poller -> !poller.getIdentity().contains(COMMAND)
                            && poller.getLastAccessTime().getSeconds() >= oldest);
        } catch (StatusRuntimeException e) {
            LOG.debug("Temporal does not list the workers of {}: {}", queue, e.getMessage());
            return false;
        }
    }

    /** The pollers of the last minutes. For the queue {@code cpu} they are those of its workflow tasks. */
    static List<PollerInfo> of(WorkflowClient client, String queue) {
        DescribeTaskQueueRequest question = DescribeTaskQueueRequest.newBuilder()
                .setNamespace(client.getOptions().getNamespace())
                .setTaskQueue(TaskQueue.newBuilder().setName(queue))
                .setTaskQueueType(
                        queue.equals(TaskQueues.CPU)
                                ? TaskQueueType.TASK_QUEUE_TYPE_WORKFLOW
                                : TaskQueueType.TASK_QUEUE_TYPE_ACTIVITY)
                .build();
        return client.getWorkflowServiceStubs()
                .blockingStub()
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .describeTaskQueue(question)
                .getPollersList();
    }
}
