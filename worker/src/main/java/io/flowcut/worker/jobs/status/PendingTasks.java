package io.flowcut.worker.jobs.status;

import static io.temporal.api.enums.v1.PendingActivityState.PENDING_ACTIVITY_STATE_STARTED;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.step.Work;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.upgrade.RefusedSteps;
import io.temporal.api.common.v1.Payloads;
import io.temporal.api.common.v1.WorkflowExecution;
import io.temporal.api.failure.v1.Failure;
import io.temporal.api.workflow.v1.PendingActivityInfo;
import io.temporal.api.workflowservice.v1.DescribeWorkflowExecutionResponse;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.common.converter.DataConverter;
import io.temporal.common.converter.DataConverterException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What the tasks and activities that are pending in one workflow tell of it. No worker is asked. */
record PendingTasks(WorkflowClient client, WorkflowExecutionDescription workflow) {
    /** Why the workflow waits for another worker, if it does. The service alone is asked: a worker that is too old cannot answer. */
    Optional<String> waiting() {
        DataConverter converter = client.getOptions().getDataConverter();
        DescribeWorkflowExecutionResponse described = workflow.getRawDescription();
        try {
            if (described.getPendingWorkflowTask().getAttempt() > 1) {
                return lastTaskFailure(workflow.getExecution())
                        .map(converter::failureToException)
                        .map(RefusedSteps::waitsForNewerWorker);
            }
            for (PendingActivityInfo activity : described.getPendingActivitiesList()) {
                if (activity.hasLastFailure() && activity.getState() != PENDING_ACTIVITY_STATE_STARTED) {
                    Optional<String> why =
                            RefusedSteps.waitsAfter(converter.failureToException(activity.getLastFailure()));
                    if (why.isPresent()) {
                        return why;
                    }
                }
            }
            String memo = (String) workflow.getMemo(Memos.WAITING, String.class);
            return Optional.ofNullable(memo).filter(why -> !why.isEmpty());
        } catch (DataConverterException e) {
            // The reason is encrypted with a key that is not here.
            return Optional.empty();
        }
    }

    /** What the workflow's code threw in its last task; empty where the task timed out with its worker. */
    private Optional<Failure> lastTaskFailure(WorkflowExecution run) {
        return client.streamHistory(run.getWorkflowId(), run.getRunId())
                .filter(event ->
                        event.hasWorkflowTaskFailedEventAttributes() || event.hasWorkflowTaskCompletedEventAttributes())
                .reduce((earlier, later) -> later)
                .map(event -> event.getWorkflowTaskFailedEventAttributes().getFailure())
                .filter(Failure::hasApplicationFailureInfo);
    }

    /** How far the running steps are, by their heartbeats. */
    Optional<Work> work() {
        long frames = 0;
        for (JsonNode details : heartbeats(any -> true, JsonNode.class)) {
            if (details.has("what")) {
                return Optional.of(Json.COMPACT.convertValue(details, Work.class));
            }
            // The steps of a chunk report their statistics. With large networks a chunk takes minutes, and its
            // checkpoints count as reused.
            frames += details.path("computed").asLong() + details.path("reused").asLong();
        }
        return frames > 0 ? Optional.of(new Work("frames into running steps", frames, 0)) : Optional.empty();
    }

    /** What an activity at work told with its last heartbeat. */
    <T> Optional<T> heartbeat(String name, Class<T> type) {
        return heartbeats(name::equals, type).stream().findFirst();
    }

    private <T> List<T> heartbeats(Predicate<String> name, Class<T> type) {
        DataConverter converter = client.getOptions().getDataConverter();
        List<T> told = new ArrayList<>();
        for (PendingActivityInfo activity : workflow.getRawDescription().getPendingActivitiesList()) {
            Payloads details = activity.getHeartbeatDetails();
            if (name.test(activity.getActivityType().getName()) && details.getPayloadsCount() > 0) {
                try {
                    Optional.ofNullable(converter.fromPayloads(0, Optional.of(details), type, type))
                            .ifPresent(told::add);
                } catch (DataConverterException e) {
                    // One that has finished nothing yet may only say that it lives.
                }
            }
        }
        return told;
    }
}
