package io.flowcut.workflows;

import io.temporal.activity.ActivityOptions;
import io.temporal.workflow.Workflow;

/**
 * Activities as a workflow calls them. Every call says what it does, and Temporal's UI shows that beside the activity's type.
 *
 * @param <T> their interface
 */
public record ActivityStubs<T>(Class<T> type, ActivityOptions options) {
    /** @param summary one short line of Markdown; what users wrote goes through {@link Markdown#code} */
    public T to(String summary) {
        return Workflow.newActivityStub(
                type, options.toBuilder().setSummary(summary).build());
    }
}
