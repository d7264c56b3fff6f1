package io.flowcut.worker.service;

import com.google.common.base.Suppliers;
import io.flowcut.workflows.TaskQueues;
import io.grpc.StatusRuntimeException;
import io.temporal.api.enums.v1.TaskQueueType;
import io.temporal.api.taskqueue.v1.PollerInfo;
import io.temporal.api.taskqueue.v1.TaskQueue;
import io.temporal.api.workflowservice.v1.DescribeTaskQueueRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.serviceclient.WorkflowServiceStubs;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the slots of the larger of the queues {@code cpu} and {@code gpu}. Temporal names the workers that have polled a queue in the last minutes,
 * but not their slots, so each is taken to have as many as this one. Thread-safe.
 */
final class SlotCount implements IntSupplier {

    private static final Logger LOG = LoggerFactory.getLogger(SlotCount.class);

    /** A workflow task waits for both questions, and has ten seconds in all. */
    private static final long DEADLINE_SECONDS = 2;

    /** All workflows of this worker share an answer for so long. */
    private static final Duration SHARED = Duration.ofSeconds(5);

    private final WorkflowServiceStubs service;
    private final String namespace;
    private final int slotsEach;
    private final IntSupplier workers =
            Suppliers.memoizeWithExpiration(this::countWorkers, SHARED)::get;

    private int lastCount = 1;
    private boolean warned;

    SlotCount(WorkflowClient client, int slotsEach) {
        service = client.getWorkflowServiceStubs();
        namespace = client.getOptions().getNamespace();
        this.slotsEach = slotsEach;
    }

    @Override
    public int getAsInt() {
        return slotsEach * workers.getAsInt();
    }

    private synchronized int countWorkers() {
        try {
            // A worker whose slots are all taken polls for no activities, but still for workflow tasks.
            int cpu = pollers(TaskQueues.CPU, TaskQueueType.TASK_QUEUE_TYPE_WORKFLOW);
            int gpu = pollers(TaskQueues.GPU, TaskQueueType.TASK_QUEUE_TYPE_ACTIVITY);
            lastCount = Math.max(1, Math.max(cpu, gpu));
            warned = false;
        } catch (StatusRuntimeException e) {
            if (!warned) {
                LOG.warn("Temporal does not list the workers, so jobs go by a count of {}: {}", lastCount, e.getMessage());
            }
            warned = true;
        }
        return lastCount;
    }

    private int pollers(String queue, TaskQueueType type) {
        DescribeTaskQueueRequest question = DescribeTaskQueueRequest.newBuilder()
                .setNamespace(namespace)
                .setTaskQueue(TaskQueue.newBuilder().setName(queue))
                .setTaskQueueType(type)
                .build();
        return (int) service.blockingStub()
                .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .describeTaskQueue(question)
                .getPollersList()
                .stream()
                .map(PollerInfo::getIdentity)
                .distinct()
                .count();
    }
}
