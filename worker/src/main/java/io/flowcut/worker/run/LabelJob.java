package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.worker.service.ServiceSetup;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.temporal.client.WorkflowClient;
import io.temporal.common.Priority;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/**
 * Labels videos, by the method or by a trained model.
 *
 * @param inputs folders of frames, video files, folders of such, or manifests, on disks or in S3
 */
public record LabelJob(List<String> inputs, String name) implements Job.Kind<LabelJob.Labelled> {
    public LabelJob {
        inputs = List.copyOf(inputs);
    }

    /**
     * A finished run, whose outputs are written.
     *
     * @param summary with the first video alone
     */
    public record Labelled(RunSummary summary, String report, Location folder) {}

    @Override
    public Job.Submission<?, Labelled> submission(Job.Opened job) {
        PipelineConfig config = job.checkedPipeline();
        DatasetRequest request = job.preparation().request(this, config, job.output(), allowed -> {});
        if (job.service().durable()) {
            // The job goes on without this process: it gets a staging folder that stays, named by what is asked.
            String id = WorkflowIds.dataset(request);
            job.staging().keep(id.substring(id.lastIndexOf('-') + 1));
        }
        return Submissions.labelling(request.to(name, job.staging().uri()), result -> publish(job, result));
    }

    Labelled publish(Job.Opened job, DatasetResult result) {
        job.staging().publish(result);
        return new SummaryWriter(job.staging(), name, job.config()).write(result, job.started(), Instant.now());
    }

    public record Submitted(String id, int videos, Jobs.Submitted state) {}

    /**
     * Gives the job to a service whose workers do it.
     *
     * @param order which job's steps go first
     * @param notes is told what was read of the prompts, and how far that is
     */
    public Submitted submit(
            WorkflowClient client,
            Storage storage,
            PipelineConfig config,
            JobOutput output,
            Priority order,
            Jobs.Existing existing,
            JobOutput.OtherLabels others,
            Consumer<String> notes) {
        boolean attributes = new ServiceSetup(client).searchAttributesRegistered();
        LocalProgress local = new LocalProgress(notes);
        Preparation preparation = new Preparation(storage, attributes, local.progress(), notes);
        Consumer<DatasetRequest> check = asked -> output.check(storage, asked, others);
        DatasetRequest request =
                local.during("preparing", () -> preparation.request(this, config, output.uri(), check));
        // Nobody waits for it here: flowcut result writes its summary.
        Job.Submission<?, ?> submission = Submissions.labelling(request, result -> result);
        // A job that is done has to run again where another one has written over its labels.
        boolean overwritten = others == JobOutput.OtherLabels.REPLACE && !output.isOf(storage.files(), submission.id());
        output.claim(storage.files(), submission.id());
        Jobs.Submitted state =
                new Jobs(client).submit(submission, storage, order, overwritten ? Jobs.Existing.RUN_AGAIN : existing);
        return new Submitted(submission.id(), request.videos(), state);
    }
}
