package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.step.JobContext;
import io.flowcut.worker.jobs.inputs.InputState;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.jobs.temporal.JobEnd;
import io.flowcut.worker.jobs.temporal.JobHistory;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.grpc.StatusRuntimeException;
import io.temporal.api.enums.v1.WorkflowExecutionStatus;
import io.temporal.api.enums.v1.WorkflowIdReusePolicy;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowException;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowNotFoundException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.common.Priority;
import io.temporal.common.converter.DataConverterException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a job, unless the same is at work or done. One that failed or was cancelled is started again, and finds in the store what is finished. So is one that is done, when its
 * input files have changed since. The claim on the output folder makes submissions of the same job take turns.
 *
 * @param order which job's steps go first, where the user has said so; its videos and their steps inherit it
 */
record WorkflowStarter(JobSession session, Submission<?> submission, Optional<Priority> order) {
    private static final Logger LOG = LoggerFactory.getLogger(WorkflowStarter.class);

    /** How long a job that is started again may take to stop; a step whose worker is gone holds it up for its heartbeat timeout. */
    private static final long CANCELLATION_MINUTES = 5;

    /** @throws FlowCutException of type Config when another job owns the output, or this one is at work on inputs that have changed, and is not to run again */
    Submission.State submit(Submission.Existing existing) {
        Map<String, String> inputs = InputState.of(submission.opened(), session.storage());
        session.admission().claim(submission.id(), submission.kind());
        Optional<WorkflowExecutionDescription> earlier =
                session.service().durable() ? new Executions(client()).find(submission.id()) : Optional.empty();
        if (earlier.isPresent()) {
            WorkflowExecutionDescription run = earlier.get();
            boolean again = existing == Submission.Existing.RUN_AGAIN;
            if (run.getCloseTime() == null) {
                Optional<String> change = change(run, inputs, again);
                if (change.isEmpty()) {
                    session.admission().handOver(Executions.firstRun(run), Optional.empty());
                    return Submission.State.RUNNING;
                }
                cancelAndWait(change.get());
                session.admission().replace(Executions.firstRun(run));
            } else if (run.getStatus() == WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_COMPLETED
                    && !again
                    && !submission.overwritten()
                    && hasInputs(run, inputs)) {
                return Submission.State.DONE;
            }
        }
        Optional<JobContext> context =
                session.service().durable() ? Optional.of(session.admission().context()) : Optional.empty();
        session.admission().begin(submission.opened(), inputs);
        String firstRun = start(inputs, context);
        if (session.service().durable()) {
            session.admission().handOver(firstRun, context);
        }
        return Submission.State.STARTED;
    }

    private WorkflowClient client() {
        return session.service().client();
    }

    /** Why a running job has to start again, if it has to. */
    private Optional<String> change(WorkflowExecutionDescription run, Map<String, String> inputs, boolean again) {
        String remedy = "; --again cancels and restarts it, reusing what is finished";
        if (!hasInputs(run, inputs)) {
            if (!again) {
                throw FlowCutException.config("job " + submission.id()
                        + " is running, but its input files have changed since it was submitted" + remedy);
            }
            return Optional.of("its inputs have changed since it was submitted");
        }
        Priority present = new JobHistory(client(), run).priority();
        if (order.isEmpty()
                || (order.get().getPriorityKey() == present.getPriorityKey()
                        && order.get().getFairnessKey().equals(present.getFairnessKey()))) {
            return Optional.empty();
        }
        if (!again) {
            session.notes()
                    .accept("job " + submission.id() + " keeps its priority " + present.getPriorityKey()
                            + " and its fairness key while it runs" + remedy);
            return Optional.empty();
        }
        return Optional.of("a running job cannot change its priority or its fairness key");
    }

    /** Whether a job was submitted with its inputs in this state. An application does not record the state, so its job counts as unchanged. */
    private boolean hasInputs(WorkflowExecutionDescription run, Map<String, String> inputs) {
        try {
            return inputs.entrySet().stream().allMatch(state -> {
                Object recorded = run.getMemo(state.getKey(), String.class);
                return recorded == null || recorded.equals(state.getValue());
            });
        } catch (DataConverterException e) {
            throw FlowCutException.config(
                    "job " + submission.id()
                            + " exists, and is encrypted with a key that is not in FLOWCUT_PAYLOAD_KEYS",
                    e);
        }
    }

    private void cancelAndWait(String why) {
        String id = submission.id();
        LOG.warn("job {} is cancelled and restarted: {}", id, why);
        WorkflowStub running = client().newUntypedWorkflowStub(id);
        try {
            running.cancel();
            running.getResult(CANCELLATION_MINUTES, TimeUnit.MINUTES, Object.class);
        } catch (WorkflowFailedException | WorkflowNotFoundException e) {
            LOG.debug("job {} has ended", id, e);
        } catch (TimeoutException e) {
            throw new FlowCutException(
                    ErrorType.SERVICE,
                    "job " + id + " was cancelled because " + why
                            + ", but no worker has ended it yet; submit it again later",
                    e);
        } catch (WorkflowException | StatusRuntimeException e) {
            throw Executions.refused("job " + id + " cannot be cancelled", e);
        }
    }

    /** Returns the id of the workflow's run. */
    private String start(Map<String, String> inputs, Optional<JobContext> context) {
        Map<String, Object> memo = new HashMap<>(submission.options().getMemo());
        memo.putAll(inputs);
        WorkflowOptions options = WorkflowOptions.newBuilder(submission.options())
                .setTaskQueue(TaskQueues.CPU)
                .setMemo(memo)
                .setWorkflowIdReusePolicy(WorkflowIdReusePolicy.WORKFLOW_ID_REUSE_POLICY_ALLOW_DUPLICATE)
                .setPriority(order.orElseGet(Priority::getDefaultInstance))
                .build();
        try {
            return new Executions(client()).start(submission.kind().workflow, options, context, submission.arguments());
        } catch (WorkflowException | StatusRuntimeException e) {
            FlowCutException refusal = Executions.refused("the job cannot be started", e);
            session.admission().abandon(JobEnd.failed(refusal));
            throw refusal;
        }
    }
}
