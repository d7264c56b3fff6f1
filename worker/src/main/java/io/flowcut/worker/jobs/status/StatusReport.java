package io.flowcut.worker.jobs.status;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.jobs.temporal.JobHistory;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.tracking.TrackJob;
import io.temporal.api.enums.v1.WorkflowExecutionStatus;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.common.Priority;
import io.temporal.common.converter.DataConverterException;

/**
 * What {@code flowcut status} says of a job.
 *
 * @param output its folder; empty where that is not known
 * @param mlflowOwed what MLflow still lacks and why; else empty
 */
public record StatusReport(
        @JsonUnwrapped JobStatus status, String output, int priority, String fairnessKey, String mlflowOwed) {
    static StatusReport of(WorkflowClient client, WorkflowExecutionDescription run, JobStatus status) {
        JobHistory history = new JobHistory(client, run);
        Priority order = history.priority();
        try {
            String output = history.output().orElse("");
            String owed = new Executions(client)
                    .find(TrackJob.id(Executions.firstRun(run)))
                    .map(tracking -> owed(tracking, JobKind.of(run.getWorkflowType()), status, output))
                    .orElse("");
            return new StatusReport(status, output, order.getPriorityKey(), order.getFairnessKey(), owed);
        } catch (DataConverterException e) {
            // Both are encrypted with a key that is not here.
            return new StatusReport(status, "", order.getPriorityKey(), order.getFairnessKey(), "");
        }
    }

    private static String owed(WorkflowExecutionDescription tracking, JobKind kind, JobStatus status, String output) {
        Object trouble = tracking.getMemo(TrackJob.OWED, String.class);
        // A command terminates the tracking that it has finished itself.
        if (trouble == null
                || trouble.equals("")
                || tracking.getStatus() == WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_TERMINATED) {
            return "";
        }
        String results = kind == JobKind.TRAINING || kind == JobKind.SELF_TRAINING
                ? "the run's results or its model"
                : "the run's results";
        String remedy = tracking.getCloseTime() == null
                ? "the workers keep trying"
                : "the workers have stopped trying, but flowcut tracking push " + output + " sends them";
        return (status.open() ? "the latest counts" : results) + " (" + trouble + "); " + remedy;
    }
}
