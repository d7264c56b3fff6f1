package io.flowcut.worker.jobs.status;

import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.grpc.StatusRuntimeException;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.client.WorkflowExecutionMetadata;
import io.temporal.client.WorkflowStub;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists, shows and steers the jobs of a Temporal service by their ids, which {@link WorkflowIds} derives from what they are asked to do. */
public final class Jobs {

    private final WorkflowClient client;
    private final Executions executions;
    private final double price;

    /** @param price of a worker of the GPU queue for an hour */
    public Jobs(WorkflowClient client, double price) {
        this.client = client;
        executions = new Executions(client);
        this.price = price;
    }

    public Jobs(WorkflowClient client) {
        this(client, 0);
    }

    /** The status with all that a person may want to know beside it. */
    public StatusReport report(String id) {
        return report(executions.describe(id), StatusReader.Detail.FULL);
    }

    /** The report of a job whose status is known already. */
    public StatusReport report(JobStatus status) {
        return StatusReport.of(client, executions.describe(status.job()), status);
    }

    private StatusReport report(WorkflowExecutionDescription run, StatusReader.Detail detail) {
        return StatusReport.of(client, run, new StatusReader(client, run, price, detail).status());
    }

    public JobStatus status(String id) {
        return new StatusReader(client, executions.describe(id), price, StatusReader.Detail.FULL).status();
    }

    /** How far all jobs are, the latest first. When no worker answers for one of them, the others are not asked. */
    public List<StatusReport> list(int most) {
        List<StatusReport> jobs = new ArrayList<>();
        boolean ask = true;
        for (String id : ids(most)) {
            StatusReport job =
                    report(executions.describe(id), ask ? StatusReader.Detail.BRIEF : StatusReader.Detail.NONE);
            ask &= !job.status().message().equals(JobStatus.NO_WORKER);
            jobs.add(job);
        }
        return jobs;
    }

    private List<String> ids(int most) {
        String query = Stream.of(JobKind.values())
                .map(kind -> kind.workflow)
                .collect(Collectors.joining("' OR WorkflowType = '", "WorkflowType = '", "'"));
        try (Stream<WorkflowExecutionMetadata> listed = client.listExecutions(query)) {
            return listed.filter(execution -> !executions.isStage(execution))
                    .map(execution -> execution.getExecution().getWorkflowId())
                    .distinct()
                    .limit(most)
                    .toList();
        } catch (StatusRuntimeException e) {
            throw Executions.refused("the jobs cannot be listed", e);
        }
    }

    /** Holds a job, and its videos in work, until it is resumed. */
    public void pause(String id) {
        executions.tell(id, "cannot be told", job -> job.signal("pause"));
    }

    public void resume(String id) {
        executions.tell(id, "cannot be told", job -> job.signal("resume"));
    }

    /** Runs the failed videos of a labelling job once more before it ends. */
    public void retryFailed(String id) {
        WorkflowExecutionDescription run = executions.describe(id);
        JobKind kind = JobKind.of(run.getWorkflowType());
        if (kind != JobKind.LABELLING) {
            String other = kind == JobKind.TRAINING ? "a training" : "no labelling job";
            throw new FlowCutException(ErrorType.SERVICE, "job " + id + " is " + other + ": it has no failed videos");
        }
        if (run.getCloseTime() != null) {
            throw new FlowCutException(
                    ErrorType.SERVICE,
                    "job " + id
                            + " has ended; repeat its flowcut submit with --again, which tries the failed videos and reuses the others");
        }
        executions.tell(id, "cannot be told", job -> job.signal("retryFailed"));
    }

    /** Cancels a job: its steps stop after their batch, and what is finished stays in the store. */
    public void cancel(String id) {
        executions.tell(id, "cannot be cancelled", WorkflowStub::cancel);
    }
}
