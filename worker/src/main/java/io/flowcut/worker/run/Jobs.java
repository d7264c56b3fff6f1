package io.flowcut.worker.run;

import io.flowcut.activities.base.step.JobContext;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.service.JobContexts;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.tracking.TrackJob;
import io.flowcut.workflows.tracking.TrackedJob;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.temporal.api.common.v1.WorkflowExecution;
import io.temporal.api.workflowservice.v1.DescribeWorkflowExecutionRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowException;
import io.temporal.client.WorkflowExecutionAlreadyStarted;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.client.WorkflowExecutionMetadata;
import io.temporal.client.WorkflowNotFoundException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.common.Priority;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs of a Temporal service: labelling, assembling and training. A job's id is derived from what it is asked to do ({@link WorkflowIds}), so that two submissions of the same are one job. */
public final class Jobs {
    private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

    public static final int DEFAULT_PRIORITY = 3;

    private final WorkflowClient client;
    private final double price;

    /** @param price of a worker of the GPU queue for an hour */
    public Jobs(WorkflowClient client, double price) {
        this.client = client;
        this.price = price;
    }

    public Jobs(WorkflowClient client) {
        this(client, 0);
    }

    /** What becomes of a job that the service has under the same id. */
    public enum Existing {
        KEEP,
        /** One that is done runs again, and one that is running on inputs that have changed, or with another priority, is cancelled first. */
        RUN_AGAIN
    }

    public enum Submitted {
        STARTED,
        /** The same job is at work already. */
        RUNNING,
        /** The same job is done already. */
        DONE
    }

    /**
     * Starts the workflow that follows a job, unless that has been done. Its short steps go before those of jobs.
     *
     * @param context empty where the job was opened by another process
     */
    void track(TrackedJob job, Optional<JobContext> context) {
        WorkflowOptions options = WorkflowOptions.newBuilder()
                .setWorkflowId(TrackJob.id(job.firstRun()))
                .setTaskQueue(TaskQueues.CPU)
                .setStaticSummary("Track the job " + Markdown.code(job.id()))
                .setPriority(Priority.newBuilder()
                        .setPriorityKey(1)
                        .setFairnessKey("flowcut-tracking")
                        .build())
                .build();
        try {
            start(TrackJob.class.getSimpleName(), options, context, job);
        } catch (WorkflowExecutionAlreadyStarted e) {
            LOG.debug("job {} is tracked already", job.id());
        } catch (WorkflowException | StatusRuntimeException e) {
            throw refused("job " + job.id() + " has started, but cannot be tracked", e);
        }
    }

    /** Starts a workflow, and returns the id of its run. */
    String start(String type, WorkflowOptions options, Optional<JobContext> context, Object... arguments) {
        WorkflowStub workflow = client.newUntypedWorkflowStub(type, options);
        return context.map(given ->
                        workflow.signalWithStart(JobContexts.SIGNAL, JobContexts.signal(client, given), arguments))
                .orElseGet(() -> workflow.start(arguments))
                .getRunId();
    }

    /** Ends the tracking of a job whose command has done all of it. Without a worker, that workflow would stay open for ever. */
    void endTracking(String firstRun) {
        try {
            client.newUntypedWorkflowStub(TrackJob.id(firstRun))
                    .terminate("the job's command has finished its tracking");
        } catch (WorkflowException | StatusRuntimeException e) {
            LOG.debug("the tracking of {} has ended, or is left to the next worker", firstRun, e);
        }
    }

    /** The status with all that a person may want to know beside it. */
    public JobReport report(String id) {
        return report(describe(id), JobObserver.Detail.FULL);
    }

    /** The same for a status that is known. */
    public JobReport report(JobStatus status) {
        return JobReport.of(client, describe(status.job()), status);
    }

    private JobReport report(WorkflowExecutionDescription run, JobObserver.Detail detail) {
        return JobReport.of(client, run, new JobObserver(client, run, price, detail).status());
    }

    public JobStatus status(String id) {
        return new JobObserver(client, describe(id), price, JobObserver.Detail.FULL).status();
    }

    /** How far all jobs are, the latest first. When no worker answers for one of them, the others are not asked. */
    public List<JobReport> list(int most) {
        List<JobReport> jobs = new ArrayList<>();
        boolean ask = true;
        for (String id : ids(most)) {
            JobReport job = report(describe(id), ask ? JobObserver.Detail.BRIEF : JobObserver.Detail.NONE);
            ask &= !job.status().message().equals(JobStatus.NO_WORKER);
            jobs.add(job);
        }
        return jobs;
    }

    private List<String> ids(int most) {
        String query = Stream.of(JobKind.values())
                .flatMap(kind -> Stream.of(kind.workflow, kind.released))
                .distinct()
                .collect(Collectors.joining("' OR WorkflowType = '", "WorkflowType = '", "'"));
        try (Stream<WorkflowExecutionMetadata> executions = client.listExecutions(query)) {
            return executions
                    .filter(execution -> !isStage(execution))
                    .map(execution -> execution.getExecution().getWorkflowId())
                    .distinct()
                    .limit(most)
                    .toList();
        } catch (StatusRuntimeException e) {
            throw refused("the jobs cannot be listed", e);
        }
    }

    /** Whether a workflow is a stage of a self-training, and so no job of its own. */
    boolean isStage(WorkflowExecutionMetadata workflow) {
        String id = workflow.getExecution().getWorkflowId();
        return SelfTrainStage.folders().contains(StringUtils.substringAfterLast(id, "/"))
                && find(StringUtils.substringBeforeLast(id, "/"))
                        .filter(parent -> JobKind.of(parent.getWorkflowType()) == JobKind.SELF_TRAINING)
                        .isPresent();
    }

    /** Tells a job that an application has started what holds for all its steps. */
    void tell(String id, JobContext context) {
        tell(id, "cannot be told", job -> job.signal(JobContexts.SIGNAL, JobContexts.signal(client, context)));
    }

    /** Holds a job, and its videos in work, until it is resumed. */
    public void pause(String id) {
        tell(id, "cannot be told", job -> job.signal("pause"));
    }

    public void resume(String id) {
        tell(id, "cannot be told", job -> job.signal("resume"));
    }

    /** Runs the failed videos of a labelling job once more before it ends. */
    public void retryFailed(String id) {
        WorkflowExecutionDescription run = describe(id);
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
        tell(id, "cannot be told", job -> job.signal("retryFailed"));
    }

    /** Cancels a job: its steps stop after their batch, and what is finished stays in the store. */
    public void cancel(String id) {
        tell(id, "cannot be cancelled", WorkflowStub::cancel);
    }

    private void tell(String id, String trouble, Consumer<WorkflowStub> call) {
        if (describe(id).getCloseTime() != null) {
            throw new FlowCutException(ErrorType.SERVICE, "job " + id + " has ended");
        }
        guarded(id, trouble, () -> {
            call.accept(client.newUntypedWorkflowStub(id));
            return id;
        });
    }

    /** What the service says of a job's latest run. */
    WorkflowExecutionDescription describe(String id) {
        return guarded(id, "cannot be described", client.newUntypedWorkflowStub(id)::describe);
    }

    /** The same; empty where the service has no such job. */
    Optional<WorkflowExecutionDescription> find(String id) {
        return find(id, "");
    }

    Optional<WorkflowExecutionDescription> running(String id) {
        return find(id).filter(run -> run.getCloseTime() == null);
    }

    /** @param run empty for the latest */
    Optional<WorkflowExecutionDescription> find(String id, String run) {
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
    Optional<WorkflowExecutionDescription> lastRun(String id, String firstRun) {
        return find(id).filter(latest -> firstRun(latest).equals(firstRun)
                        || latest.getWorkflowExecutionInfo().getFirstRunId().isEmpty())
                .or(() -> find(id, firstRun));
    }

    /** What tells a job from others of the same id. Old servers do not name it. */
    static String firstRun(WorkflowExecutionMetadata run) {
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

    static FlowCutException refused(String what, RuntimeException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return new FlowCutException(ErrorType.SERVICE, what + ": " + cause.getMessage(), e);
    }
}
