package io.flowcut.worker.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.output.RunManifest;
import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.temporal.api.common.v1.Payloads;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.history.v1.WorkflowExecutionStartedEventAttributes;
import io.temporal.api.workflowservice.v1.GetWorkflowExecutionHistoryRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.common.Priority;
import java.util.Optional;
import java.util.stream.IntStream;

/** What the history of a job's run says of it, which the service gives without a worker. */
record JobHistory(WorkflowClient client, WorkflowExecutionDescription run) {
    private String id() {
        return run.getExecution().getWorkflowId();
    }

    private WorkflowExecutionStartedEventAttributes start() {
        var asked = GetWorkflowExecutionHistoryRequest.newBuilder()
                .setNamespace(client.getOptions().getNamespace())
                .setExecution(run.getExecution())
                .setMaximumPageSize(1);
        var service = client.getWorkflowServiceStubs().blockingStub();
        return Jobs.guarded(id(), "cannot be read", () -> service.getWorkflowExecutionHistory(asked.build()))
                .getHistory()
                .getEvents(0)
                .getWorkflowExecutionStartedEventAttributes();
    }

    private <T> T read(Payloads arguments, int index, Class<T> type) {
        return client.getOptions().getDataConverter().fromPayloads(index, Optional.of(arguments), type, type);
    }

    /** Only a command records the state of the inputs. */
    boolean wasSubmittedByCommand() {
        return run.getWorkflowExecutionInfo().getMemo().containsFields(Memos.INPUTS);
    }

    Priority priority() {
        var given = start().getPriority();
        return Priority.newBuilder()
                .setPriorityKey(given.getPriorityKey() == 0 ? Jobs.DEFAULT_PRIORITY : given.getPriorityKey())
                .setFairnessKey(given.getFairnessKey())
                .build();
    }

    /** The folder as its request names it; empty where that names none. A stage has its own in its last argument. */
    Optional<String> output() {
        Payloads arguments = start().getInput();
        return IntStream.range(0, arguments.getPayloadsCount())
                .mapToObj(index -> read(arguments, index, JsonNode.class))
                .filter(argument -> argument != null && argument.path("output").isTextual())
                .map(argument -> RunManifest.published(argument.path("output").asText()))
                .reduce((first, second) -> second);
    }

    /** What a labelling job that is done has labelled. */
    StagedLabels labels() {
        if (run.getWorkflowType().equals(JobKind.LABELLING.released)) {
            DatasetRequest request = read(start().getInput(), 0, DatasetRequest.class);
            OpenedLabels opened = new OpenedLabels(
                    request, request.output(), id(), run.getStartTime().toEpochMilli());
            return new StagedLabels(opened, client.newUntypedWorkflowStub(id()).getResult(DatasetResult.class));
        }
        return argumentOf("PublishLabels", StagedLabels.class);
    }

    /** What a training that is done has trained. */
    PublishRequest model() {
        return argumentOf("PublishModel", PublishRequest.class);
    }

    private <T> T argumentOf(String activity, Class<T> type) {
        return Jobs.guarded(
                id(),
                "cannot be read",
                () -> client.streamHistory(id(), run.getExecution().getRunId())
                        .map(HistoryEvent::getActivityTaskScheduledEventAttributes)
                        .filter(step -> step.getActivityType().getName().equals(activity))
                        .map(step -> read(step.getInput(), 0, type))
                        .findFirst()
                        .orElseThrow());
    }
}
