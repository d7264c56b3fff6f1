package io.flowcut.workflows;

/** Names of the task queues. They are part of the public API, and applications start workflows on {@link #CPU}. */
public final class TaskQueues {
    /** Workflows, and every step that no GPU would pay for: all of the default method. */
    public static final String CPU = "flowcut-cpu";

    /** Steps that run a network which the settings name, such as a detector or SAM. */
    public static final String GPU = "flowcut-gpu";

    /** Chunks of either queue that lost their hosts too often; for workers on nodes that are not preempted. */
    public static final String ON_DEMAND = "flowcut-gpu-ondemand";

    /** Intervals of training, and validation and prediction of its rounds. */
    public static final String TRAINING = "flowcut-training";

    private TaskQueues() {}

    /** Queue of the workers that share a scratch folder: features and cuts of the chunks whose flow lies there. */
    public static String scratch(String id) {
        return "flowcut-scratch-" + id;
    }
}
