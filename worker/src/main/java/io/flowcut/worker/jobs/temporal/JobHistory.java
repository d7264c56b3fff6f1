package io.flowcut.worker.jobs.temporal;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.output.OutputManifest;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.training.TrainingActivities.PublishRequest;
import io.temporal.api.common.v1.Payloads;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.history.v1.WorkflowExecutionStartedEventAttributes;
import io.temporal.api.workflowservice.v1.GetWorkflowExecutionHistoryRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import io.temporal.common.Priority;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;

/** What the history of a job's run says of it, which the service gives without a worker. */
public record JobHistory(WorkflowClient client, WorkflowExecutionDescription run) {
    private String id() {
        return run.getExecution().getWorkflowId();
    }

    private WorkflowExecutionStartedEventAttributes start() {
        var asked = GetWorkflowExecutionHistoryRequest.newBuilder()
                .setNamespace(client.getOptions().getNamespace())
                .setExecution(run.getExecution())
                .setMaximumPageSize(1);
        var service = client.getWorkflowServiceStubs().blockingStub();
        return Executions.guarded(id(), "cannot be read", () -> service.getWorkflowExecutionHistory(asked.build()))
                .getHistory()
                .getEvents(0)
                .getWorkflowExecutionStartedEventAttributes();
    }

    private <T> T read(Payloads arguments, int index, Class<T> type) {
        return client.getOptions().getDataConverter().fromPayloads(index, Optional.of(arguments), type, type);
    }

    /** Only a command records the state of the inputs. */
    public boolean wasSubmittedByCommand() {
        return run.getWorkflowExecutionInfo().getMemo().containsFields(Memos.INPUTS);
    }

    public Priority priority() {
        var given = start().getPriority();
        return Priority.newBuilder()
                .setPriorityKey(given.getPriorityKey() == 0 ? Executions.DEFAULT_PRIORITY : given.getPriorityKey())
                .setFairnessKey(given.getFairnessKey())
                .build();
    }

    /** The folder as its request names it; empty where that names none. A stage has its own in its last argument. */
    public Optional<String> output() {
        Payloads arguments = start().getInput();
        return IntStream.range(0, arguments.getPayloadsCount())
                .mapToObj(index -> read(arguments, index, JsonNode.class))
                .filter(argument -> argument != null && argument.path("output").isTextual())
                .map(argument ->
                        OutputManifest.published(argument.path("output").asText()))
                .reduce((first, second) -> second);
    }

    /** The folder as its request names it, if every worker would find that; else empty. */
    public String sharedOutput() {
        return output().filter(JobHistory::isPlace).orElse("");
    }

    /** Whether the output of a request is one that every worker would find. */
    private static boolean isPlace(String output) {
        try {
            return Location.of(output).path().map(Path::isAbsolute).orElse(true);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_INPUT);
            return false;
        }
    }

    /** What a labelling job that is done has labelled. */
    public StagedLabels labels() {
        return argumentOf("PublishLabels", StagedLabels.class);
    }

    /** What a training that is done has trained. */
    public PublishRequest model() {
        return argumentOf("PublishModel", PublishRequest.class);
    }

    private <T> T argumentOf(String activity, Class<T> type) {
        return Executions.guarded(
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
