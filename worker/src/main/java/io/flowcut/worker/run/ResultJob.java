package io.flowcut.worker.run;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.service.TemporalService;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.client.WorkflowExecutionMetadata;
import java.util.Optional;

/**
 * Waits for a labelling job that other workers do, and finishes its output: run.json and the report, beside the labels
 * that they wrote.
 *
 * @param config storage as this process has it; how the labels were computed is in the job's request
 */
public record ResultJob(TemporalService service, FlowCutConfig config) {
    /**
     * Follows a job to its end and finishes its output.
     *
     * @param copy folder, or {@code s3://bucket/prefix}, that the labels are copied to, or were moved to; empty: the output
     *     is finished where the workers wrote it
     * @return empty when the stop was requested first; the job goes on
     * @throws FlowCutException with the cause of a job that failed
     */
    public Optional<LabelJob.Labelled> finish(
            String id, Optional<String> copy, Job.Listener listener, StopSignal stop) {
        DatasetRequest request = new Jobs(service.client()).request(id);
        LocalProgress local = new LocalProgress(listener::note);
        return Job.follow(service, id, DatasetResult.class, listener, stop, () -> {})
                .map(result -> local.during("publishing", () -> write(id, request, copy, result, local.progress())));
    }

    /** Whether a job learns a model. Its workers finish its output themselves. */
    public boolean learns(String id) {
        return JobKind.of(new Jobs(service.client()).describe(id).getWorkflowType()) == JobKind.SELF_TRAINING;
    }

    /** Follows such a job to its end, as {@link #finish} does. */
    public Optional<LearningJob.Learned> awaitLearned(String id, Job.Listener listener, StopSignal stop) {
        return Job.follow(service, id, SelfTrainResult.class, listener, stop, () -> {})
                .map(result -> {
                    try (AnyFiles files = new AnyFiles(config.storage().options(""))) {
                        return LearningJob.Learned.read(
                                result,
                                files,
                                Location.of(result.predicted().annotations()).parent());
                    }
                });
    }

    private LabelJob.Labelled write(
            String id, DatasetRequest request, Optional<String> copy, DatasetResult result, StepProgress progress) {
        WorkflowExecutionMetadata job = new Jobs(service.client()).describe(id);
        JobOutput written = JobOutput.of(request.output());
        JobOutput wanted = copy.map(JobOutput::of).orElse(written);
        try (Storage storage = new Storage(config.storage().shared())) {
            boolean inPlace = wanted.uri().equals(written.uri()) || wanted.isOf(storage.files(), id);
            if (!(inPlace ? wanted : written).hasLabels(storage.files())) {
                throw FlowCutException.badInput(
                        written.place(), "the job's labels are not there any more; say by --out where they are");
            }
            try (RunFolder folder = RunFolder.open(wanted.place().toString(), config.storage());
                    RunFolder.Staging staging = folder.stage(storage, progress)) {
                if (inPlace) {
                    staging.verify(result);
                } else {
                    staging.copyFrom(written.uri());
                    staging.publish(result);
                }
                return new SummaryWriter(staging, request, config)
                        .write(result, job.getStartTime(), job.getCloseTime());
            }
        }
    }
}
