package io.flowcut.worker.run;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Labels that a workflow was asked for by {@link LabelRequest}. Nobody waits for them with an open folder, as {@link Job} does:
 * each step opens what it needs. They grow in a staging folder, so that a run every night leaves the labels of the night
 * before as they were until its own are finished.
 */
public record RequestedLabels(Storage storage, FlowCutConfig config) {
    private static final Logger LOG = LoggerFactory.getLogger(RequestedLabels.class);

    /**
     * Finds the videos, and looks whether the output folder is free.
     *
     * @param pipeline as the request gives it; it tells whose the output folder is, wherever an alias of a model points
     * @param resolved what the job runs with
     * @param run tells the run from all others; a name that a folder can have
     * @param attributes whether the service knows our search attributes
     */
    public OpenedLabels open(
            LabelRequest asked,
            PipelineConfig pipeline,
            PipelineConfig resolved,
            String run,
            boolean attributes,
            StepProgress progress) {
        JobOutput.OtherLabels others = JobOutput.OtherLabels.of(asked.replace());
        Consumer<DatasetRequest> check =
                found -> JobOutput.of(asked.output()).check(storage, asGiven(asked, pipeline, found), others);
        return open(
                asked,
                pipeline,
                run,
                (job, staging) -> job.request(storage, resolved, staging, attributes, progress, LOG::info, check));
    }

    /**
     * Says what a model is to label: the videos of other labels, with their ids, ranges and regions, and without their prompts unless it has learned from these.
     *
     * @param run as for {@link #open}
     */
    public OpenedLabels openAgain(DatasetRequest first, LabelRequest asked, PipelineConfig pipeline, String run) {
        List<VideoSource> videos = new ArrayList<>();
        LabelJob.forEachVideo(storage, first, videos::add);
        if (!pipeline.prompts().learn()) {
            videos.replaceAll(video ->
                    new VideoSource(video.videoId(), video.uri(), video.frameList(), video.choice(), Optional.empty()));
        }
        return open(videos, asked, pipeline, run, first.searchAttributes());
    }

    /** For videos that were found. */
    OpenedLabels open(
            List<VideoSource> videos, LabelRequest asked, PipelineConfig pipeline, String run, boolean attributes) {
        return open(
                asked, pipeline, run, (job, staging) -> job.request(storage, videos, pipeline, staging, attributes));
    }

    /** @param request is given the job and its staging folder */
    private OpenedLabels open(
            LabelRequest asked,
            PipelineConfig pipeline,
            String run,
            BiFunction<LabelJob, String, DatasetRequest> request) {
        long started = System.currentTimeMillis();
        JobOutput output = JobOutput.of(asked.output());
        storage.check(output.place());
        LabelJob job = new LabelJob(asked.inputs(), asked.name().orElseGet(output::name));
        DatasetRequest found = request.apply(
                job, output.place().resolve(OutputNames.STAGING).resolve(run).uri());
        return new OpenedLabels(found, output.uri(), WorkflowIds.dataset(asGiven(asked, pipeline, found)), started);
    }

    /** What tells a request from others: the inputs by their names, for a folder may hold more videos or examples every night. */
    private static DatasetRequest asGiven(LabelRequest asked, PipelineConfig pipeline, DatasetRequest found) {
        ArtifactRef inputs = new ArtifactRef("", "", Sha256.of(String.join("\n", asked.inputs())), 0);
        return found.of(inputs, 0, pipeline)
                .to(found.name(), JobOutput.of(asked.output()).uri());
    }

    /** Brings finished labels to their place, and writes run.json and the report; after a failure at any point it can be called again. */
    public LabelJob.Labelled publish(StagedLabels labels) {
        DatasetRequest request = labels.opened().request();
        try (RunFolder folder = RunFolder.open(labels.opened().output(), config.storage());
                RunFolder.Staging staging = folder.stage(storage)) {
            staging.keep(Location.of(request.output()).name());
            JobOutput.of(labels.opened().output())
                    .claim(storage.files(), labels.opened().job());
            staging.publish(labels.result());
            if (config.storage().uri().isBlank() && !request.config().prompts().learn()) {
                // Only the worker inside flowcut self-train gets a request without a shared store.
                storage.files().write(Location.of(folder.uri()).resolve(OutputNames.STORE_ABOVE), out -> {});
            }
            Instant started = Instant.ofEpochMilli(labels.opened().startedMillis());
            return new SummaryWriter(staging, request.name(), config.with(request.config()))
                    .write(labels.result(), started, Instant.now());
        }
    }

    /** Removes what was staged of labels that will not be finished. */
    public void discard(OpenedLabels opened) {
        storage.files().deleteAll(Location.of(opened.request().output()));
    }
}
