package io.flowcut.worker.service;

import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.error.FlowCutException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.apache.commons.lang3.EnumUtils;
import org.apache.commons.lang3.StringUtils;

/** A shared task queue that a worker may poll. */
public enum WorkerQueue {
    /** Workflows, and the steps that need no GPU: all of the default method. */
    CPU(TaskQueues.CPU),
    /** The steps that run a network which the settings name. */
    GPU(TaskQueues.GPU),
    /** Chunks of either queue that lost their hosts too often. */
    ONDEMAND(TaskQueues.ON_DEMAND),
    /** Intervals of training, and validation and prediction of its rounds. */
    TRAINING(TaskQueues.TRAINING);

    private final String taskQueue;

    WorkerQueue(String taskQueue) {
        this.taskQueue = taskQueue;
    }

    public String taskQueue() {
        return taskQueue;
    }

    /**
     * Reads a list such as {@code cpu,gpu}.
     *
     * @throws FlowCutException of type Config that names the wrong entry
     */
    public static Set<WorkerQueue> parse(String list) {
        Set<WorkerQueue> queues = EnumSet.noneOf(WorkerQueue.class);
        for (String name : list.split(",", -1)) {
            WorkerQueue queue = EnumUtils.getEnumIgnoreCase(WorkerQueue.class, name.strip());
            if (queue == null) {
                String allowed = StringUtils.join(values(), ", ").toLowerCase(Locale.ROOT);
                throw FlowCutException.config("--queues: " + name.strip() + " is not allowed; allowed: " + allowed);
            }
            queues.add(queue);
        }
        return queues;
    }
}
