package io.flowcut.worker.jobs.client;

import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.Markdown;
import io.temporal.client.WorkflowOptions;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A workflow to be started, and what is done with its result.
 *
 * @param options with its id, and with what Temporal's UI and lists of workflows show of it
 * @param request the public request
 * @param opened the request with everything named that this process has looked up
 * @param overwritten whether another job has written over what an earlier one of this id made
 * @param result reads what the job has made
 */
public record Submission<T>(
        JobKind kind,
        Object request,
        Object opened,
        WorkflowOptions options,
        boolean overwritten,
        Function<ResultReader, T> result) {
    private static final int MOST_NAMED = 500;

    /** What becomes of a job that the service has under the same id. */
    public enum Existing {
        KEEP,
        /** One that is done runs again, and one that is running on inputs that have changed, or with another priority, is cancelled first. */
        RUN_AGAIN
    }

    /** What a submission has found, or done. */
    public enum State {
        STARTED,
        /** The same job is at work already. */
        RUNNING,
        /** The same job is done already. */
        DONE
    }

    /** Three of the workflows take what is opened beside the request, and so do not open that again. */
    Object[] arguments() {
        return kind == JobKind.SELECTING || kind == JobKind.LABELLING || kind == JobKind.TRAINING
                ? new Object[] {request, opened}
                : new Object[] {request};
    }

    /** The id of the job, which equal requests share. */
    public String id() {
        return options.getWorkflowId();
    }

    /** The options of a job with what Temporal's UI and lists of workflows show of it. */
    static WorkflowOptions shown(String id, String action, String name, String details, Map<String, Object> memo) {
        return WorkflowOptions.newBuilder()
                .setWorkflowId(id)
                .setStaticSummary(action + " " + Markdown.code(name))
                .setStaticDetails(details)
                .setMemo(memo)
                .build();
    }

    /** The inputs as a request names them. A shell may have expanded a pattern into more paths than a history takes; their list in the store then stands for them. */
    static List<String> places(List<String> inputs, ArtifactRef manifest) {
        return inputs.size() > MOST_NAMED
                ? List.of(manifest.uri())
                : inputs.stream().map(Places::absolute).toList();
    }

    /** The details that name the output folder. */
    static String outputDetails(String uri) {
        return "Output: " + Markdown.longCode(uri);
    }
}
