package io.flowcut.worker.jobs.client;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.jobs.temporal.Executions;
import io.flowcut.worker.jobs.temporal.JobHistory;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.output.SummaryReader;
import io.flowcut.worker.service.TemporalService;
import io.flowcut.workflows.api.SelectResult;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.api.TrainResult;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.training.RoundResult;
import io.flowcut.workflows.training.TrainingResult;
import io.temporal.client.WorkflowExecutionDescription;
import java.util.List;
import java.util.Optional;

/**
 * Reads what a job has made, for the command that has waited for it.
 *
 * @param config storage as this process has it; how the job computed is in its request
 */
public record ResultReader(
        TemporalService service,
        FlowCutConfig config,
        FileSystem files,
        RunTracking tracking,
        String id,
        JobListener listener) {

    private WorkflowExecutionDescription run() {
        return new Executions(service.client()).describe(id);
    }

    private JobHistory history() {
        return new JobHistory(service.client(), run());
    }

    public JobKind kind() {
        return JobKind.of(run().getWorkflowType());
    }

    public Location output() {
        return Location.of(history().output().orElseThrow());
    }

    private <T> T as(Class<T> type) {
        return new Executions(service.client()).result(id, type);
    }

    public SelectResult selected() {
        return as(SelectResult.class);
    }

    /** The public result has all its fields. */
    public AssemblyResult assembled() {
        return as(AssemblyResult.class);
    }

    /** The public result has no rounds, so these are read from the history. */
    public TrainingResult trained() {

        TrainResult result = as(TrainResult.class);
        List<RoundResult> rounds = history().model().rounds();
        return new TrainingResult(
                rounds.get(0).data(),
                rounds,
                result.round(),
                result.model(),
                result.runUrl(),
                result.warnings(),
                result.contest());
    }

    /** The settings by which a training job has checked its model. */
    public RoundsConfig rounds() {
        return history().model().config().rounds();
    }

    public SelfTrainResult selfTrained() {
        return as(SelfTrainResult.class);
    }

    public LearningJob.Learned learned() {
        SelfTrainResult result = selfTrained();
        Location labels = Location.of(result.predicted().annotations()).parent();
        return new LearningJob.Learned(
                result,
                SummaryReader.read(files, labels).orElseThrow(() -> LabelDelivery.gone(labels)),
                labels.resolve(OutputNames.REPORT).toString());
    }

    /**
     * The labels of a job, once {@link LabelDelivery} has written what their folder lacks.
     *
     * @param copy folder, or {@code s3://bucket/prefix}, that the labels are copied to, or were moved to
     * @param replace whether the copy may write over what that folder holds
     */
    public LabelJob.Labelled labelled(Optional<String> copy, boolean replace) {
        return new LabelDelivery(service, config, files, tracking, id, listener).deliver(copy, replace);
    }

    /** The labels of a job where it wrote them. */
    public LabelJob.Labelled labelled() {
        return labelled(Optional.empty(), /* replace= */ false);
    }
}
