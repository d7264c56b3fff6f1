package io.flowcut.worker.service;

import io.flowcut.activities.base.step.Daemons;
import io.flowcut.workflows.TaskQueues;
import io.grpc.StatusRuntimeException;
import io.temporal.api.taskqueue.v1.PollerInfo;
import io.temporal.client.WorkflowClient;
import io.temporal.worker.WorkerFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the slots of the larger of the queues {@code cpu} and {@code gpu}. Temporal names the workers that have polled a queue in the last minutes,
 * and each has its slots in that name. A worker whose name lacks them is taken to have as many as this one. Thread-safe.
 */
final class SlotCount {

    private static final Logger LOG = LoggerFactory.getLogger(SlotCount.class);
    private static final long PERIOD_SECONDS = 10;
    private static final Pattern SLOTS = Pattern.compile(" slots=([0-9]{1,5})$");

    private volatile int slots;
    private boolean warned;

    /** The name under which a worker with so many slots polls. */
    static String identity(String process, int slots) {
        return process + " slots=" + slots;
    }

    private static int slotsOf(String identity, int otherwise) {
        Matcher named = SLOTS.matcher(identity);
        return named.find() ? Integer.parseInt(named.group(1)) : otherwise;
    }

    /** The last count. Workflows ask for it, and may not wait for the service. */
    int last() {
        return slots;
    }

    /** Counts in the background until the factory is shut down. */
    void follow(WorkerFactory factory, int slotsEach) {
        slots = slotsEach;
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(Daemons.named("slot count"));
        Runnable count = () -> {
            if (factory.isShutdown()) {
                timer.shutdown();
            } else {
                count(factory.getWorkflowClient(), slotsEach);
            }
        };
        var _ = timer.scheduleWithFixedDelay(count, 1, PERIOD_SECONDS, TimeUnit.SECONDS);
    }

    private void count(WorkflowClient client, int slotsEach) {
        try {

            int cpu = slots(client, slotsEach, TaskQueues.CPU);
            int gpu = slots(client, slotsEach, TaskQueues.GPU);
            slots = Math.max(slotsEach, Math.max(cpu, gpu));
            warned = false;
        } catch (StatusRuntimeException e) {
            if (!warned) {
                LOG.warn("Temporal does not list the workers, so jobs go by {} slots: {}", slots, e.getMessage());
            }
            warned = true;
        }
    }

    private static int slots(WorkflowClient client, int slotsEach, String queue) {
        return Pollers.of(client, queue).stream()
                .map(PollerInfo::getIdentity)
                .distinct()
                .mapToInt(identity -> slotsOf(identity, slotsEach))
                .sum();
    }
}
