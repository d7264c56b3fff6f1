package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.worker.report.RunSummary;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.dataset.DatasetRequest;
import java.util.List;
import java.util.Optional;

/**
 * Labels videos, by the method or by a trained model.
 *
 * @param inputs folders of frames, video files, folders of such, or manifests, on disks or in S3
 * @param tracked whether MLflow is told of it
 */
public record LabelJob(List<String> inputs, String name, JobOutput.OtherLabels others, boolean tracked)
        implements Job.Kind<LabelJob.Labelled> {
    public LabelJob {
        inputs = List.copyOf(inputs);
    }

    /** One that replaces any earlier labels. */
    public LabelJob(List<String> inputs, String name) {
        this(inputs, name, JobOutput.OtherLabels.REPLACE, /* tracked= */ true);
    }

    public LabelJob untracked() {
        return new LabelJob(inputs, name, others, /* tracked= */ false);
    }

    /**
     * A finished run, whose outputs are written.
     *
     * @param summary with the first video alone
     * @param page that of its run in MLflow
     */
    public record Labelled(RunSummary summary, String report, Location folder, Optional<String> page) {}

    @Override
    public Job.Submission<Labelled> submission(Job.Opened job) {
        DatasetRequest request = job.preparation()
                .request(this, job.checkedPipeline(), job.output().uri(), found -> {
                    job.start().claim(WorkflowIds.dataset(found), JobKind.LABELLING);
                    job.output().check(job.storage(), found, others);
                });
        return Submissions.labelling(job, this, request, result -> result.labelled(Optional.empty()));
    }
}
