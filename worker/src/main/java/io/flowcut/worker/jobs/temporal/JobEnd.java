package io.flowcut.worker.jobs.temporal;

import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.workflows.error.FailureCause;
import io.flowcut.workflows.request.RequestActivities;
import io.temporal.api.enums.v1.WorkflowExecutionStatus;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowException;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.client.WorkflowTargetOptions;
import io.temporal.failure.ActivityFailure;
import io.temporal.failure.ChildWorkflowFailure;
import java.time.Instant;
import java.util.Optional;
import org.apache.commons.lang3.exception.ExceptionUtils;

/** How a job has ended, in MLflow's terms, and why it has no result. */
public record JobEnd(Status status, Instant time, String cause) {

    public static JobEnd finished(Instant time) {
        return new JobEnd(Status.FINISHED, time, "");
    }

    public static JobEnd stopped(Instant time, String cause) {
        return new JobEnd(Status.KILLED, time, cause);
    }

    public static JobEnd failed(RuntimeException failure) {
        return new JobEnd(Status.FAILED, Instant.now(), String.valueOf(failure.getMessage()));
    }

    /**
     * @param run as {@link Executions#lastRun} gives it
     * @return empty while it runs
     */
    public static Optional<JobEnd> of(WorkflowClient client, WorkflowExecutionDescription run) {
        return Optional.ofNullable(run.getCloseTime()).map(time -> switch (run.getStatus()) {
            case WORKFLOW_EXECUTION_STATUS_COMPLETED -> finished(time);
            case WORKFLOW_EXECUTION_STATUS_CANCELED -> stopped(time, "the job was cancelled");
            case WORKFLOW_EXECUTION_STATUS_TERMINATED -> stopped(time, "the job was terminated");
            case WORKFLOW_EXECUTION_STATUS_CONTINUED_AS_NEW -> stopped(time, "a later job has taken its id");
            default -> new JobEnd(Status.FAILED, time, failure(client, run));
        });
    }

    public RunEnded event() {
        return new RunEnded(status, time.toEpochMilli());
    }

    /** Why a job failed, in one line. */
    public static String failure(WorkflowClient client, WorkflowExecutionDescription run) {
        return thrown(client, run)
                .map(failure -> FailureCause.of(failure).message())
                .orElse("");
    }

    /** Whether a job has failed in the activity that reads its request. */
    public static boolean failedAtOpening(WorkflowClient client, WorkflowExecutionDescription run) {
        return run.getStatus() == WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_FAILED
                && thrown(client, run).stream()
                        .flatMap(failure -> ExceptionUtils.getThrowableList(failure).stream())
                        .takeWhile(cause -> !(cause instanceof ChildWorkflowFailure))
                        .anyMatch(cause -> cause instanceof ActivityFailure step
                                && RequestActivities.OPENINGS.contains(step.getActivityType()));
    }

    private static Optional<WorkflowException> thrown(WorkflowClient client, WorkflowExecutionDescription run) {
        try {
            client.newUntypedWorkflowStub(WorkflowTargetOptions.newBuilder()
                            .setWorkflowExecution(run.getExecution())
                            .build())
                    .getResult(Object.class);
            return Optional.empty();
        } catch (WorkflowException e) {
            return Optional.of(e);
        }
    }
}
