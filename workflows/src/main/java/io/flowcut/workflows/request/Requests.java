package io.flowcut.workflows.request;

import io.flowcut.workflows.ActivityStubs;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.error.FailureCause;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.ApplicationFailure;
import io.temporal.workflow.CancellationScope;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.function.Supplier;

/** What the workflows of requests have in common. */
final class Requests {
    private Requests() {}

    static <A> ActivityStubs<A> activities(Class<A> type) {
        return ActivityStubs.on(TaskQueues.CPU, type, Duration.ofMinutes(1));
    }

    /**
     * Does the work of a workflow. What fails in a step fails the workflow with the step's own type and line, and for good: callers
     * in any language see the cause first, and another attempt would do no more than the steps have tried.
     */
    static <T> T run(Supplier<T> work) {
        Workflow.setCurrentDetails("Checking the request");
        try {
            return work.get();
        } catch (ActivityFailure e) {
            CancellationScope.throwCanceled();
            FailureCause cause = FailureCause.of(e);
            throw ApplicationFailure.newNonRetryableFailureWithCause(cause.message(), cause.type(), e);
        }
    }
}
