package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.temporal.api.common.v1.Payloads;
import io.temporal.api.common.v1.WorkflowExecution;
import io.temporal.api.enums.v1.WorkflowIdReusePolicy;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.workflowservice.v1.GetWorkflowExecutionHistoryRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowException;
import io.temporal.client.WorkflowExecutionAlreadyStarted;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.client.WorkflowExecutionMetadata;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowNotFoundException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowServiceException;
import io.temporal.client.WorkflowStub;
import io.temporal.common.Priority;
import io.temporal.common.converter.DataConverter;
import io.temporal.common.converter.DataConverterException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs of a Temporal service: labelling, assembling and training. A job's id is derived from what it is asked to do ({@link WorkflowIds}), so that two submissions of the same are one job. */
public final class Jobs {
    private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

    /** How long a job that is started anew may take to stop; a step whose worker is gone holds it up for its heartbeat timeout. */
    private static final long CANCELLATION_MINUTES = 5;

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
        /** One that is done runs again, and one that is running on inputs that have changed is cancelled first. */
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
     * Starts a job, unless the same is at work or done. While it is at work, the service itself refuses a second
     * workflow of this id, also when both come at the same moment. One that failed or was cancelled is started anew and
     * finds in the store what is finished. So is one that is done, when its input files have changed since.
     *
     * @param storage where its inputs are looked at
     * @param order which job's steps go first; its videos and their steps inherit it
     * @throws FlowCutException of type Config when the job is at work on inputs that have changed, and is not to run again
     */
    public Submitted submit(Job.Submission<?, ?> submission, Storage storage, Priority order, Existing existing) {
        String id = submission.id();
        Map<String, String> inputs = InputState.of(submission.request(), storage);
        Submitted state = start(submission, inputs, order, existing);
        if (state == Submitted.STARTED || hasInputs(id, inputs)) {
            return state;
        }
        if (state == Submitted.RUNNING) {
            if (existing == Existing.KEEP) {
                throw FlowCutException.config("job " + id
                        + " is running, but its input files have changed since it was submitted; --again cancels"
                        + " it and starts it anew, reusing what is finished");
            }
            cancelAndWait(id);
        }
        return start(submission, inputs, order, Existing.RUN_AGAIN);
    }

    /** Starts a job in a service that ends with this process. It cannot be submitted there again, so its inputs are not looked at. */
    Submitted startOnce(Job.Submission<?, ?> submission) {
        return start(submission, Map.of(), Priority.getDefaultInstance(), Existing.RUN_AGAIN);
    }

    /** Whether a job was submitted with its inputs in this state. Earlier releases did not record it, and are believed. */
    private boolean hasInputs(String id, Map<String, String> inputs) {
        try {
            WorkflowExecutionDescription job = describe(id);
            return inputs.entrySet().stream().allMatch(state -> {
                Object recorded = job.getMemo(state.getKey(), String.class);
                return recorded == null || recorded.equals(state.getValue());
            });
        } catch (DataConverterException e) {
            throw FlowCutException.config(
                    "job " + id + " exists, and is encrypted with a key that is not in FLOWCUT_PAYLOAD_KEYS", e);
        }
    }

    private void cancelAndWait(String id) {
        LOG.warn("job {} is cancelled and started anew: its inputs have changed since it was submitted", id);
        WorkflowStub job = client.newUntypedWorkflowStub(id);
        try {
            job.cancel();
            job.getResult(CANCELLATION_MINUTES, TimeUnit.MINUTES, Object.class);
        } catch (WorkflowFailedException | WorkflowNotFoundException e) {
            LOG.debug("job {} has ended", id, e);
        } catch (TimeoutException e) {
            String why =
                    " was cancelled because its inputs have changed, but no worker has ended it yet; submit it again later";
            throw new FlowCutException(ErrorType.SERVICE, "job " + id + why, e);
        } catch (WorkflowException | StatusRuntimeException e) {
            throw refused("job " + id + " cannot be cancelled", e);
        }
    }

    private Submitted start(
            Job.Submission<?, ?> submission, Map<String, String> inputs, Priority order, Existing existing) {
        Map<String, Object> memo = new HashMap<>(submission.options().getMemo());
        memo.putAll(inputs);
        WorkflowOptions options = WorkflowOptions.newBuilder(submission.options())
                .setTaskQueue(TaskQueues.CPU)
                .setWorkflowIdReusePolicy(
                        existing == Existing.RUN_AGAIN
                                ? WorkflowIdReusePolicy.WORKFLOW_ID_REUSE_POLICY_ALLOW_DUPLICATE
                                : WorkflowIdReusePolicy.WORKFLOW_ID_REUSE_POLICY_ALLOW_DUPLICATE_FAILED_ONLY)
                .setMemo(memo)
                .setPriority(order)
                .build();
        try {
            client.newUntypedWorkflowStub(submission.kind().command, options).start(submission.request());
            return Submitted.STARTED;
        } catch (WorkflowExecutionAlreadyStarted e) {
            return describe(submission.id()).getCloseTime() == null ? Submitted.RUNNING : Submitted.DONE;
        } catch (WorkflowServiceException | StatusRuntimeException e) {
            throw refused("the job cannot be started", e);
        }
    }

    public JobStatus status(String id) {
        return new JobObserver(client, describe(id), price).status(/* ask= */ true);
    }

    /** How far all jobs are, the latest first. When no worker answers for one of them, the others are not asked. */
    public List<JobStatus> list(int most) {
        List<JobStatus> jobs = new ArrayList<>();
        boolean ask = true;
        for (String id : ids(most)) {
            JobStatus status = new JobObserver(client, describe(id), price).status(ask);
            ask &= !status.message().equals(JobStatus.NO_WORKER);
            jobs.add(status);
        }
        return jobs;
    }

    private List<String> ids(int most) {
        String query = Stream.of(JobKind.values())
                .flatMap(kind -> Stream.of(kind.command, kind.request))
                .distinct()
                .collect(Collectors.joining("' OR WorkflowType = '", "WorkflowType = '", "'"));
        try (Stream<WorkflowExecutionMetadata> executions = client.listExecutions(query)) {
            return executions
                    .map(execution -> execution.getExecution().getWorkflowId())
                    .distinct()
                    .limit(most)
                    .toList();
        } catch (StatusRuntimeException e) {
            throw refused("the jobs cannot be listed", e);
        }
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
        requireLabelling(id, "it has no failed videos");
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

    /** Returns the type of the job's workflow. */
    private String requireLabelling(String id, String trouble) {
        String type = describe(id).getWorkflowType();
        JobKind kind = JobKind.of(type);
        if (kind != JobKind.LABELLING) {
            String other = kind == JobKind.TRAINING ? "a training" : "no labelling job";
            throw new FlowCutException(ErrorType.SERVICE, "job " + id + " is " + other + ": " + trouble);
        }
        return type;
    }

    /** What a labelling job of {@code flowcut submit} was asked to do. */
    DatasetRequest request(String id) {
        String complete = "its output lies complete in the folder that it was given";
        if (requireLabelling(id, complete).equals(JobKind.LABELLING.request)) {
            throw new FlowCutException(ErrorType.SERVICE, "job " + id + " needs no flowcut result: " + complete);
        }
        var asked = GetWorkflowExecutionHistoryRequest.newBuilder()
                .setNamespace(client.getOptions().getNamespace())
                .setExecution(WorkflowExecution.newBuilder().setWorkflowId(id))
                .setMaximumPageSize(1);
        var service = client.getWorkflowServiceStubs().blockingStub();
        var page = guarded(id, "cannot be read", () -> service.getWorkflowExecutionHistory(asked.build()));
        HistoryEvent first = page.getHistory().getEvents(0);
        Payloads input = first.getWorkflowExecutionStartedEventAttributes().getInput();
        DataConverter converter = client.getOptions().getDataConverter();
        return converter.fromPayloads(0, Optional.of(input), DatasetRequest.class, DatasetRequest.class);
    }

    private static <T> T guarded(String id, String trouble, Supplier<T> call) {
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

    private static FlowCutException refused(String what, RuntimeException e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return new FlowCutException(ErrorType.SERVICE, what + ": " + cause.getMessage(), e);
    }
}
