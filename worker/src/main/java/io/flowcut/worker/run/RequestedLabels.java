package io.flowcut.worker.run;

import io.flowcut.activities.storage.Location;
import io.flowcut.activities.storage.OutputNames;
import io.flowcut.activities.storage.Sha256;
import io.flowcut.activities.storage.Storage;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import java.time.Instant;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Labels that a workflow was asked for by {@link LabelRequest}. Nobody waits for them with an open folder, as {@link Job} does:
 * each step opens what it needs. They grow in a staging folder, so that a run every night leaves the labels of the night
 * before as they were until its own are finished.
 *
 * @param config of this worker
 */
public record RequestedLabels(Storage storage, FlowCutConfig config) {
    /**
     * Finds the videos, and looks whether the output folder is free.
     *
     * @param pipeline as the request gives it; it tells whose the output folder is, wherever an alias of a model points
     * @param resolved what the job runs with
     * @param run tells the run from all others; a name that a folder can have
     * @param attributes whether the service knows our search attributes
     * @param progress is told how many videos were found so far
     */
    public OpenedLabels open(
            LabelRequest asked,
            PipelineConfig pipeline,
            PipelineConfig resolved,
            String run,
            boolean attributes,
            IntConsumer progress) {
        Instant started = Instant.now();
        JobOutput output = JobOutput.of(asked.output());
        storage.check(output.place());
        LabelJob job = new LabelJob(asked.inputs(), asked.name().orElseGet(output::name));
        String staging =
                output.place().resolve(OutputNames.STAGING).resolve(run).uri();
        DatasetRequest request = job.request(storage, resolved, staging, attributes, progress, found -> {
            if (!asked.replace()) {
                LabelJob.check(output, storage, asGiven(asked, pipeline, found.name(), output));
            }
        });
        DatasetRequest given = asGiven(asked, pipeline, request.name(), output);
        return new OpenedLabels(request, output.uri(), WorkflowIds.dataset(given), started.toEpochMilli());
    }

    /** What tells a request from others: the inputs by their names, for a folder may hold more videos or examples every night. */
    private static DatasetRequest asGiven(LabelRequest asked, PipelineConfig pipeline, String name, JobOutput output) {
        String inputs = Sha256.of(String.join("\n", asked.inputs()));
        return new DatasetRequest(
                name, new ArtifactRef("", "", inputs, 0), 0, pipeline, output.uri(), false, Optional.empty(), false);
    }

    /** Brings finished labels to their place, and writes run.json and the report; after a failure at any point it can be called again. */
    public LabelJob.Labelled publish(StagedLabels labels) {
        DatasetRequest request = labels.opened().request();
        try (RunFolder folder = RunFolder.open(labels.opened().output(), config.storage());
                RunFolder.Staging staging = folder.stage(storage)) {
            staging.keep(Location.of(request.output()).name());
            JobOutput.of(labels.opened().output())
                    .claim(storage.files(), labels.opened().job());
            staging.publish(labels.result(), storage.artifacts());
            SummaryBuilder summaries = new SummaryBuilder(
                    request.name(),
                    config.with(request.config()),
                    request.config().labelledBy(),
                    staging);
            Instant started = Instant.ofEpochMilli(labels.opened().startedMillis());
            return LabelJob.summarise(
                    folder, staging, storage, summaries, labels.result(), started, Instant.now(), true);
        }
    }

    /** Removes what was staged of labels that will not be finished. */
    public void discard(OpenedLabels opened) {
        storage.files().deleteAll(Location.of(opened.request().output()));
    }
}
