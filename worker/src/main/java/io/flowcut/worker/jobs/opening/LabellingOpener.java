package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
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
import io.flowcut.worker.output.LabelsAtRisk;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.ArtifactRef;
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
import java.util.stream.Collectors;

/**
 * Opens the request of a labelling, for a command, an application and a self-training alike. Its labels grow in a staging folder, so
 * that a run every night leaves the labels of the night before as they were until its own are finished.
 *
 * @param staging names the staging folder of a stage; empty for a job of its own
 */
public record LabellingOpener(LabelRequest asked, String staging, Preparation preparation) {

    /** Opens the request on a worker, whose job owns the output folder already. A model of MLflow's registry is replaced by a copy of its version. */
    public OpenedLabels open(RegisteredModels registry) {
        PipelineConfig given = settings();
        return open(given, withModel(given, registry), /* relabels= */ !staging.isEmpty(), id -> {});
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
        return UnknownClasses.cover(ModelPaths.resolve(fetched, preparation.storage()), preparation.notes())
                .pipeline();
    }

    /**
     * Finds the videos of the request, and checks that the job may write to the output folder.
     *
     * @param given the settings as the request gives them, before a model of the registry was looked up
     * @param resolved the settings that the job runs with
     * @param claim is given the id of the job before anything is written to the output folder
     */
    public OpenedLabels open(PipelineConfig given, PipelineConfig resolved, Consumer<String> claim) {
        return open(given, resolved, /* relabels= */ false, claim);
    }

    /** Opens the request of a command that runs its own job, which may also label the videos of another request again. */
    public OpenedLabels openToRelabel(PipelineConfig given, PipelineConfig resolved, Consumer<String> claim) {
        return open(given, resolved, /* relabels= */ true, claim);
    }

    private OpenedLabels open(PipelineConfig given, PipelineConfig resolved, boolean relabels, Consumer<String> claim) {
        return stage(given, () -> {
            FileSystem files = preparation.storage().files();
            // An interrupted commit has been finished by now, so it is not taken for that of another job.
            Optional<FileSystem.Entry> lastJob = asked.append() ? output().lastPublication(files) : Optional.empty();
            return preparation.request(asked.inputs(), name(), asAsked(resolved), output().uri(), found -> {
                claim.accept(WorkflowIds.dataset(found));
                if (asked.append() && !output().lastPublication(files).equals(lastJob)) {
                    // The ids of the new videos may be taken by now.
                    throw new OutputTaken(output().place(), "a job that has just added to it", "", Optional.empty());
                }
                requireNothingLost(videosOf(found), Optional.of(found.config()));
                if (!asked.replace() && !asked.append() && !relabels) {
                    output().requireOwn(preparation.storage(), List.of(found, byInputs(given, found)));
                }
            });
        });
    }

    /** Refuses a job with these videos if it would destroy labels or files, unless it was told to replace them. */
    void requireNothingLost(List<VideoSource> videos, Optional<PipelineConfig> settings) {
        if (!asked.replace()) {
            LabelsAtRisk.check(preparation.storage(), output().place(), videos, asked.append(), settings);
        }
    }

    private PipelineConfig asAsked(PipelineConfig settings) {
        return asked.append() ? settings.appending() : settings;
    }

    /** Says what a model is to label: the videos of other labels, with their ids, ranges and regions, and without their prompts unless it has learned from these. */
    public OpenedLabels openAgain(DatasetRequest first, PipelineConfig pipeline) {
        List<VideoSource> videos = videosOf(first);
        if (!pipeline.prompts().learn()) {
            videos.replaceAll(video -> new VideoSource(
                            video.videoId(), video.uri(), video.frameList(), video.choice(), Optional.empty())
                    .with(video.membership()));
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
        return new OpenedLabels(
                found.to(found.name(), stagingFolder(found).uri()),
                output().uri(),
                WorkflowIds.dataset(found),
                started,
                /* untracked= */ false,
                List.of(WorkflowIds.dataset(byInputs(given, found))),
                /* guarded= */ !asked.replace());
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

    /**
     * The request with the paths of its inputs in place of the videos that were found there. The output folder remembers its id, so that the same request
     * can run again after a video was added or the alias of a model has moved.
     */
    private DatasetRequest byInputs(PipelineConfig given, DatasetRequest found) {
        String paths = asked.inputs().stream()
                .map(input -> Output.root(input).toString())
                .collect(Collectors.joining("\n"));
        return found.of(new ArtifactRef("", "", Sha256.of(paths), 0), 0, asAsked(given));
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
