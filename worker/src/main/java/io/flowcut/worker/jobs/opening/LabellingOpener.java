package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.video.input.LeftOutFiles;
import io.flowcut.activities.video.input.UnusedInputs;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelPaths;
import io.flowcut.worker.config.UnknownClasses;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.jobs.ownership.OutputTaken;
import io.flowcut.worker.output.KeptArena;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.video.VideoSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Opens the request of a labelling, for a command, an application and a self-training alike. Its labels grow in a staging folder, so
 * that a run every night leaves the labels of the night before as they were until its own are finished.
 *
 * @param staging names the staging folder of a stage; empty for a job of its own
 */
public record LabellingOpener(LabelRequest asked, String staging, Preparation preparation) {

    /** Opens the request on a worker, with a copy of its version in place of a model of MLflow's registry. */
    public OpenedLabels open(RegisteredModels registry) {
        PipelineConfig given = settings();
        return open(given, withModel(given, registry));
    }

    /** Writes to the store again what opening the request wrote there. */
    public void restore(OpenedLabels opened, RegisteredModels registry) {
        PipelineConfig config = asked.append() ? withModel(settings(), registry).appending() : settings();
        preparation.restore(asked.inputs(), config, opened.output());
    }

    /** The settings of the request, once it is known that every worker finds the places which it names. */
    PipelineConfig settings() {
        PipelineConfig config =
                ConfigLoader.ofRequest(asked.settings(), PipelineConfig.DEFAULT).pipeline();
        asked.inputs().forEach(Places::requireShared);
        config.footage().masks().forEach(Places::requireShared);
        config.classes().file().ifPresent(Places::requireShared);
        if (!config.classes().examples().isEmpty()) {
            Places.requireShared(config.classes().examples());
        }
        if (config.prompts().given()) {
            Places.requireShared(config.prompts().path());
        }
        Places.requireShared(asked.output());
        return config;
    }

    /** The settings with a copy of its version in place of a model of the registry, and with motion where the detector lacks a class. */
    private PipelineConfig withModel(PipelineConfig given, RegisteredModels registry) {
        FlowCutConfig fetched = registry.forLabelling(
                preparation.worker().with(given), model -> registry.fetch(model, preparation.storage()));
        return UnknownClasses.cover(ModelPaths.resolve(fetched), preparation.notes())
                .pipeline();
    }

    /**
     * Finds the videos of an application's request, and looks whether the output folder is free. Its inputs may hold other videos every night.
     *
     * @param given as the request gives it; it tells whose the output folder is, wherever an alias of a model points
     * @param resolved what the job runs with
     */
    public OpenedLabels open(PipelineConfig given, PipelineConfig resolved) {
        return open(given, resolved, ids -> requireOwnOutput(ids.all()));
    }

    /**
     * Finds the videos of a command. Its job is named by the videos that were found, so other videos in the same inputs are another job.
     *
     * @param claim is given the id of that job before anything is written to the output folder
     */
    public OpenedLabels openForCommand(PipelineConfig given, PipelineConfig resolved, Consumer<String> claim) {
        FileSystem files = preparation.storage().files();
        Optional<FileSystem.Entry> lastJob = asked.append() ? output().lastPublication(files) : Optional.empty();
        return open(given, resolved, ids -> {
            claim.accept(WorkflowIds.dataset(ids.byVideos()));
            if (asked.append() && !output().lastPublication(files).equals(lastJob)) {
                // The ids of the new videos may be taken by now.
                throw new OutputTaken(output().place(), "a job that has just added to it", "", Optional.empty());
            }
            requireOwnOutput(List.of(ids.byVideos()));
        });
    }

    private OpenedLabels open(PipelineConfig given, PipelineConfig resolved, Consumer<LabellingIds> admit) {
        return stage(
                given,
                () -> preparation.request(
                        asked.inputs(),
                        name(),
                        asAsked(resolved),
                        output().uri(),
                        found -> admit.accept(ids(given, found))));
    }

    private PipelineConfig asAsked(PipelineConfig settings) {
        return asked.append() ? settings.appending() : settings;
    }

    private void requireOwnOutput(List<DatasetRequest> same) {
        if (!asked.replace() && !asked.append()) {
            output().requireOwn(preparation.storage(), same);
        }
    }

    /** Says what a model is to label: the videos of other labels, with their ids, ranges and regions, and without their prompts unless it has learned from these. */
    public OpenedLabels openAgain(DatasetRequest first, PipelineConfig pipeline) {
        List<VideoSource> videos = videosOf(first);
        if (!pipeline.prompts().learn()) {
            videos.replaceAll(video ->
                    new VideoSource(video.videoId(), video.uri(), video.frameList(), video.choice(), Optional.empty()));
        }
        return openFound(
                videos,
                new UnusedInputs(
                        List.of(),
                        first.duplicateRows(),
                        LeftOutFiles.stored(preparation.storage().artifacts(), first.leftOut())),
                pipeline);
    }

    /** The videos of a request, in a list that the caller may change. */
    public List<VideoSource> videosOf(DatasetRequest request) {
        List<VideoSource> videos = new ArrayList<>();
        Preparation.forEachVideo(preparation.storage(), request, videos::add);
        return videos;
    }

    public OpenedLabels openFound(List<VideoSource> videos, PipelineConfig pipeline) {
        return openFound(videos, UnusedInputs.NONE, pipeline);
    }

    public OpenedLabels openFound(List<VideoSource> videos, UnusedInputs unused, PipelineConfig pipeline) {
        return stage(pipeline, () -> preparation.request(name(), videos, unused, pipeline, output().uri()));
    }

    /** @param find lists the videos, and gives the request that would write straight to the output folder */
    private OpenedLabels stage(PipelineConfig given, Supplier<DatasetRequest> find) {
        long started = System.currentTimeMillis();
        preparation.storage().check(output().place());
        new Output(preparation.worker(), output().uri(), preparation.storage()).settle(preparation.progress());
        DatasetRequest found = find.get();
        new KeptArena(preparation.storage().files(), output().place()).remember(found.config());
        List<String> ids = ids(given, found).all().stream()
                .map(WorkflowIds::dataset)
                .distinct()
                .toList();
        return new OpenedLabels(
                found.to(found.name(), stagingFolder(found).uri()),
                output().uri(),
                ids.get(0),
                started,
                /* untracked= */ false,
                ids.subList(1, ids.size()));
    }

    private Location stagingFolder(DatasetRequest request) {
        Location place = output().place();
        if (!staging.isEmpty()) {
            return place.resolve(OutputNames.STAGING).resolve(staging);
        }
        boolean masksInPlace = place.path().isEmpty()
                && !request.config().dataset().packed()
                && !output().hasLabels(preparation.storage().files());
        return StagingFolder.in(place, masksInPlace);
    }

    private LabellingIds ids(PipelineConfig given, DatasetRequest found) {
        return new LabellingIds(asked.inputs(), asAsked(given), found);
    }

    private String name() {
        return asked.name().orElseGet(output()::name);
    }

    private JobOutput output() {
        return JobOutput.of(asked.output());
    }

    /** Removes what was staged of some labels, and returns them. */
    public static OpenedLabels cleared(OpenedLabels opened, FlowCutConfig worker, Storage storage) {
        new Output(worker, opened.output(), storage)
                .discard(Location.of(opened.request().output()));
        return opened;
    }
}
