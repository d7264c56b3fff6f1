package io.flowcut.worker.jobs.temporal;

import io.flowcut.worker.output.JobKind;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.released.ReleasedWorkflows;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingResult;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowExecutionDescription;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What commands know only of the jobs that releases up to 0.5.0 have started, whose workflows lie in {@code workflows.released}. Such a job has no claim on its
 * output, its workers write straight to that folder, and its result has another type.
 */
public record ReleasedJobs(WorkflowClient client) {
    public static Stream<String> workflowTypes() {
        return ReleasedWorkflows.SUCCESSORS.keySet().stream().sorted();
    }

    public static boolean includes(WorkflowExecutionDescription job) {
        return ReleasedWorkflows.SUCCESSORS.containsKey(job.getWorkflowType());
    }

    /** The labelling of this id, if it is a released one and still runs. It owns the folder that names its id. */
    public Optional<WorkflowExecutionDescription> runningLabelling(String id) {
        return new Executions(client)
                .running(id)
                .filter(job -> includes(job) && JobKind.of(job.getWorkflowType()) == JobKind.LABELLING);
    }

    /**
     * Whether a training with the defaults of release 0.5.0 still runs. The same command then joins it, since a second job would share its output.
     *
     * @param request what the command meant in that release
     */
    public boolean isRunning(TrainingRequest request) {
        return new Executions(client).running(WorkflowIds.training(request)).isPresent();
    }

    /** What a finished labelling has labelled. Its labels were never staged, so they lie in the output folder. */
    StagedLabels labels(WorkflowExecutionDescription job) {
        String id = job.getExecution().getWorkflowId();
        DatasetRequest request = new JobHistory(client, job).request(DatasetRequest.class);
        OpenedLabels opened = new OpenedLabels(
                request, request.output(), id, job.getStartTime().toEpochMilli());
        return new StagedLabels(opened, client.newUntypedWorkflowStub(id).getResult(DatasetResult.class));
    }

    /** The result of a finished training, which has all its rounds. */
    public TrainingResult trained(String id) {
        return new Executions(client).result(id, TrainingResult.class);
    }
}
