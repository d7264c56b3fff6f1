package io.flowcut.workflows;

import io.flowcut.workflows.error.RetryPolicy;
import io.temporal.activity.ActivityCancellationType;
import io.temporal.activity.ActivityOptions;
import io.temporal.workflow.Workflow;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** Activities of the interface {@code T} as a workflow calls them. Every call says what it does, and Temporal's UI shows that beside the activity's type. */
public record ActivityStubs<T>(Class<T> type, ActivityOptions options) {
    /** Activities that may take hours, and are retried as {@link RetryPolicy#STANDARD} says. */
    public static <T> ActivityStubs<T> on(String queue, Class<T> type, int heartbeatSeconds, Duration longest) {
        ActivityOptions.Builder options = ActivityOptions.newBuilder()
                .setTaskQueue(queue)
                .setStartToCloseTimeout(longest)
                .setHeartbeatTimeout(Duration.ofSeconds(heartbeatSeconds))
                .setRetryOptions(RetryPolicy.STANDARD)
                // A cancelled activity leaves the store tidy first, and an interval of a training keeps a checkpoint.
                .setCancellationType(ActivityCancellationType.WAIT_CANCELLATION_COMPLETED);
        return new ActivityStubs<>(type, options.build());
    }

    /** Stubs for steps that take as long as a video or a job is large. Their heartbeats tell whether they hang. */
    public static <T> ActivityStubs<T> on(String queue, Class<T> type, int heartbeatSeconds) {
        return on(queue, type, heartbeatSeconds, Duration.ofDays(30));
    }

    public ActivityStubs<T> with(UnaryOperator<ActivityOptions.Builder> change) {
        return new ActivityStubs<>(type, change.apply(options.toBuilder()).build());
    }

    /** @param summary one short line of Markdown; what users wrote goes through {@link Markdown#code} */
    public T to(String summary) {
        return Workflow.newActivityStub(
                type, options.toBuilder().setSummary(summary).build());
    }
}
