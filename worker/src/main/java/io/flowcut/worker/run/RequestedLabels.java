package io.flowcut.worker.run;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.output.packed.PackedFolder;
import io.flowcut.activities.video.input.UnusedRows;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.RequestActivities.StagedLabels;
import io.flowcut.workflows.video.VideoSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Labels that a workflow was asked for by {@link LabelRequest}.
 * Each step opens what it needs. They grow in a staging folder, so that a run every night leaves the labels of the night
 * before as they were until its own are finished.
 *
 * @param run names the staging folder of a stage; empty for a job of its own
 */
public record RequestedLabels(LabelRequest asked, String run, Preparation preparation) {
    /** The same for every stage of a self-training, so that the next run clears what a killed one has staged. */
    public static final String STAGE = "self-training";

    /**
     * Finds the videos, and looks whether the output folder is free.
     *
     * @param pipeline as the request gives it; it tells whose the output folder is, wherever an alias of a model points
     * @param resolved what the job runs with
     */
    public OpenedLabels open(PipelineConfig pipeline, PipelineConfig resolved) {
        JobOutput.OtherLabels others = JobOutput.OtherLabels.of(asked.replace());
        Consumer<DatasetRequest> check =
                found -> output().check(preparation.storage(), asGiven(pipeline, found), others);
        return open(pipeline, (job, staging) -> preparation.request(job, resolved, staging, check));
    }

    /** Says what a model is to label: the videos of other labels, with their ids, ranges and regions, and without their prompts unless it has learned from these. */
    public OpenedLabels openAgain(DatasetRequest first, PipelineConfig pipeline) {
        List<VideoSource> videos = videosOf(first);
        if (!pipeline.prompts().learn()) {
            videos.replaceAll(video ->
                    new VideoSource(video.videoId(), video.uri(), video.frameList(), video.choice(), Optional.empty()));
        }
        return openFound(videos, new UnusedRows(List.of(), first.duplicateRows()), pipeline);
    }

    /** A list of its own. */
    public List<VideoSource> videosOf(DatasetRequest request) {
        List<VideoSource> videos = new ArrayList<>();
        Preparation.forEachVideo(preparation.storage(), request, videos::add);
        return videos;
    }

    public OpenedLabels openFound(List<VideoSource> videos, PipelineConfig pipeline) {
        return openFound(videos, UnusedRows.NONE, pipeline);
    }

    OpenedLabels openFound(List<VideoSource> videos, UnusedRows unused, PipelineConfig pipeline) {
        return open(pipeline, (job, staging) -> preparation.request(job.name(), videos, unused, pipeline, staging));
    }

    /** @param request is given the job and its staging folder */
    private OpenedLabels open(PipelineConfig pipeline, BiFunction<LabelJob, String, DatasetRequest> request) {
        long started = System.currentTimeMillis();
        JobOutput output = output();
        preparation.storage().check(output.place());
        LabelJob job = new LabelJob(asked.inputs(), asked.name().orElseGet(output::name));
        Location staging = run.isEmpty()
                ? StagingFolder.in(output.place(), /* masksInPlace= */ false)
                : output.place().resolve(OutputNames.STAGING).resolve(run);
        DatasetRequest found = request.apply(job, staging.uri());
        return new OpenedLabels(found, output.uri(), WorkflowIds.dataset(asGiven(pipeline, found)), started);
    }

    private JobOutput output() {
        return JobOutput.of(asked.output());
    }

    /** What tells a request from others: the inputs by their names, for a folder may hold more videos or examples every night. */
    private DatasetRequest asGiven(PipelineConfig pipeline, DatasetRequest found) {
        ArtifactRef inputs = new ArtifactRef("", "", Sha256.of(String.join("\n", asked.inputs())), 0);
        return found.of(inputs, 0, pipeline).to(found.name(), output().uri());
    }

    /** Brings finished labels to their place, and writes run.json and the report; after a failure at any point it can be called again. */
    public static LabelJob.Labelled publish(
            StagedLabels labels, Storage storage, FlowCutConfig config, StepProgress progress) {
        OpenedLabels opened = labels.opened();
        DatasetRequest request = opened.request();
        try (RunFolder folder = RunFolder.openForStep(opened.output(), config.storage());
                RunFolder.Staging staging = folder.stage(storage, progress)) {
            staging.keep(Location.of(request.output()).name());
            JobOutput.of(opened.output()).mark(storage.files(), opened.job());
            staging.publish(labels.result());
            if (Location.of(request.output()).name().equals(STAGE)
                    && config.storage().uri().isBlank()
                    && !request.config().prompts().learn()) {
                // Only the worker inside flowcut self-train gets a request without a shared store.
                storage.files().write(folder.root().resolve(OutputNames.STORE_ABOVE), out -> {});
            }
            return new SummaryWriter(staging, request, config)
                    .write(labels.result(), Instant.ofEpochMilli(opened.startedMillis()), Instant.now());
        }
    }

    /**
     * Removes what was staged of some labels.
     *
     * @throws FolderInUse while a run of this machine works in their output folder, which may be one that publishes them
     */
    @SuppressWarnings("try") // The folder is open for its lock alone.
    public static void discard(OpenedLabels opened, Storage storage, FlowCutConfig config) {
        Location staging = Location.of(opened.request().output());
        if (storage.files().isFolder(staging)) {
            try (RunFolder locked = RunFolder.openForStep(opened.output(), config.storage())) {
                // Without this file, no later attempt takes the masks that are left for all of them.
                storage.files().delete(new PackedFolder(storage.files(), staging).labelFile());
                storage.files().deleteAll(staging);
            }
        }
    }
}
