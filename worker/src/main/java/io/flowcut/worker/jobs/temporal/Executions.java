package io.flowcut.worker.jobs.temporal;

import io.flowcut.activities.base.step.JobContext;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.service.JobContexts;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.temporal.api.common.v1.WorkflowExecution;
import io.temporal.api.workflowservice.v1.DescribeWorkflowExecutionRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowException;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.client.WorkflowExecutionMetadata;
import io.temporal.client.WorkflowNotFoundException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.commons.lang3.StringUtils;

/** Starts, finds and signals the workflow executions of jobs. Whatever the service refuses becomes a {@link FlowCutException} that names the job. */
public record Executions(WorkflowClient client) {
    public static final int DEFAULT_PRIORITY = 3;

    /** Tells a job that an application has started what holds for all its steps. */
    public void tell(String id, JobContext context) {
        tell(id, "cannot be told", job -> job.signal(JobContexts.SIGNAL, JobContexts.signal(client, context)));
    }

    /** Starts a workflow, and returns the id of its run. */
    public String start(String type, WorkflowOptions options, Optional<JobContext> context, Object... arguments) {
        WorkflowStub workflow = client.newUntypedWorkflowStub(type, options);
        return context.map(given ->
                        workflow.signalWithStart(JobContexts.SIGNAL, JobContexts.signal(client, given), arguments))
                .orElseGet(() -> workflow.start(arguments))
                .getRunId();
    }

    /** Signals or cancels a job that has not ended. */
    public void tell(String id, String trouble, Consumer<WorkflowStub> call) {
        if (describe(id).getCloseTime() != null) {
            throw new FlowCutException(ErrorType.SERVICE, "job " + id + " has ended");
        }
        guarded(id, trouble, () -> {
            call.accept(client.newUntypedWorkflowStub(id));
            return id;
        });
    }

    /** What the service says of a job's latest run. */
    public WorkflowExecutionDescription describe(String id) {
        return guarded(id, "cannot be described", client.newUntypedWorkflowStub(id)::describe);
    }

    /** What the service says of a job's latest run; empty where it has no such job. */
    public Optional<WorkflowExecutionDescription> find(String id) {
        return find(id, "");
    }

    public Optional<WorkflowExecutionDescription> running(String id) {
        return find(id).filter(run -> run.getCloseTime() == null);
    }

    /** @param run empty for the latest */
    public Optional<WorkflowExecutionDescription> find(String id, String run) {
        WorkflowExecution execution =
                WorkflowExecution.newBuilder().setWorkflowId(id).setRunId(run).build();
        var asked = DescribeWorkflowExecutionRequest.newBuilder()
                .setNamespace(client.getOptions().getNamespace())
                .setExecution(execution);
        try {
            return Optional.of(new WorkflowExecutionDescription(
                    client.getWorkflowServiceStubs().blockingStub().describeWorkflowExecution(asked.build()),
                    client.getOptions().getDataConverter()));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return Optional.empty();
            }
            throw refused("job " + id + " cannot be described", e);
        }
    }

    /** The latest run of the job that began with this run. Where a later job has its id, that first run has to stand for it. */
    public Optional<WorkflowExecutionDescription> lastRun(String id, String firstRun) {
        return find(id).filter(latest -> firstRun(latest).equals(firstRun)
                        || latest.getWorkflowExecutionInfo().getFirstRunId().isEmpty())
                .or(() -> find(id, firstRun));
    }

    /** Whether a workflow is a stage of a self-training, and so no job of its own. */
    public boolean isStage(WorkflowExecutionMetadata workflow) {
        String id = workflow.getExecution().getWorkflowId();
        return SelfTrainStage.folders().contains(StringUtils.substringAfterLast(id, "/"))
                && find(StringUtils.substringBeforeLast(id, "/"))
                        .filter(parent -> JobKind.of(parent.getWorkflowType()) == JobKind.SELF_TRAINING)
                        .isPresent();
    }

    /** What tells a job from others of the same id. Old servers do not name it. */
    public static String firstRun(WorkflowExecutionMetadata run) {
        String first = run.getWorkflowExecutionInfo().getFirstRunId();
        return first.isEmpty() ? run.getExecution().getRunId() : first;
    }

    static <T> T guarded(String id, String trouble, Supplier<T> call) {
        try {
            return call.get();
        } catch (WorkflowException | StatusRuntimeException e) {
            boolean unknown = e instanceof WorkflowNotFoundException
                    || (e instanceof StatusRuntimeException rpc
                            && rpc.getStatus().getCode() == Status.Code.NOT_FOUND);
            throw unknown
                    ? new FlowCutException(ErrorType.SERVICE, "no job " + id + " (flowcut status lists all)", e)
                    : refused("job " + id + " " + trouble, e);
        }
    }

    public static FlowCutException refused(String what, RuntimeException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return new FlowCutException(ErrorType.SERVICE, what + ": " + cause.getMessage(), e);
    }

    /** Waits for the result of a job. */
    public <T> T result(String id, Class<T> type) {
        return guarded(
                id, "cannot be read", () -> client.newUntypedWorkflowStub(id).getResult(type));
    }
}
