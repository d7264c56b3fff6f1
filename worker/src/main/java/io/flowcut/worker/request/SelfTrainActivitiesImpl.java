package io.flowcut.worker.request;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.KeptInputs;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.activities.training.experiments.TrackingActivitiesImpl;
import io.flowcut.activities.training.sampling.CollectionSample;
import io.flowcut.activities.training.sampling.CollectionSampler;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.SelfTrainSettings;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.experiments.SelfTrainingRun;
import io.flowcut.worker.run.InputState;
import io.flowcut.worker.run.JobOutput;
import io.flowcut.worker.run.LabelComparison;
import io.flowcut.worker.run.LearningInputs;
import io.flowcut.worker.run.Opening;
import io.flowcut.worker.run.Preparation;
import io.flowcut.worker.run.RequestedLabels;
import io.flowcut.worker.run.RunSettings;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.AssembleResult;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.SelfTrainActivities;
import io.flowcut.workflows.request.SelfTrainActivities.Stages;
import io.flowcut.workflows.request.SelfTrainActivities.StagesReached;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.training.TrackingActivities.Tracked;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.upgrade.PlanVersion;
import io.flowcut.workflows.video.VideoSource;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Divides the request of a self-training among its stages, and does what lies between them. */
record SelfTrainActivitiesImpl(RequestActivitiesImpl requests) implements SelfTrainActivities {

    /** The copy keeps the tracks that the labels drop, since these become the refuted and the doubtful pseudo-labels. */
    private static final double LOWEST_SCORE = 0.1;

    /** A request that was read; {@code job} is the id by which its output folder is known as its own. */
    private record Asked(SelfTrainRequest request, PipelineConfig pipeline, Location output, String name, String job) {
        LabelRequest labelsInto(Location folder) {
            return new LabelRequest(
                    request.inputs(),
                    uri(folder),
                    ConfigLoader.asRequest(pipeline),
                    Optional.of(name),
                    /* replace= */ true);
        }
    }

    /**
     * Where the stages lie, and what they begin with.
     *
     * @param inherited the settings that those of the model's labels come from
     */
    private record Layout(
            Location root, OpenedLabels first, PipelineConfig inherited, Optional<OpenedLabels> learning) {}

    @Override
    public Stages openSelfTraining(Object request) {
        return requests.asJob(progress -> {
            SelfTrainRequest asked = RequestReader.read(request, SelfTrainRequest.class);
            return new Opening<>(RequestActivitiesImpl.place(asked.output()).place(), () -> open(asked, progress));
        });
    }

    private Stages open(SelfTrainRequest request, StepProgress progress) {
        FlowCutConfig config = SelfTrainSettings.load(defaults -> load(defaults, request));
        SelfTrainSettings.check(config);
        RegisteredModels.checkName("registerAs", request.registerAs());
        // Without the defaults of a self-training, so that a request keeps its id from release to release.
        Map<String, Object> settings = ConfigLoader.asRequest(load(Map.of(), request));
        JobOutput output = RequestActivitiesImpl.place(request.output());
        String name = request.name().orElseGet(output::name);
        String job = WorkflowIds.selfTraining(name, request.inputs(), output.uri(), settings);
        Asked asked = new Asked(request, config.pipeline(), output.place(), name, job);
        Layout layout =
                config.pipeline().prompts().learn() ? ofLearning(asked, progress) : ofSelfTraining(asked, progress);

        Location root = layout.root();
        OpenedLabels first = requests.cleared(layout.first());

        String dataset = uri(root.resolve(SelfTrainStage.ASSEMBLE.folder()));
        Map<String, Object> filters = assembly(config, first.request().videos());
        if (config.training().rounds().mirroredCopy()) {
            filters.put("assembly.copy", uri(root.resolve(SelfTrainStage.COPY)));
        }
        AssembleRequest assembly = new AssembleRequest(List.of(first.output()), dataset, filters, Optional.of(name));
        String model = uri(root.resolve(SelfTrainStage.TRAIN.folder()));
        boolean attributes = first.request().searchAttributes();
        TrainingRequest training = requests.withChampion(new TrainingRequest(
                name,
                dataset,
                model,
                requests.withModel(config.training(), request.settings(), model),
                request.registerAs(),
                attributes,
                Optional.empty()));
        PipelineConfig prediction = prediction(layout.inherited(), root);

        String key = runKey(job, layout, training);
        files().write(root.resolve(OutputNames.SELF_TRAINING), out -> out.write(key.getBytes(StandardCharsets.UTF_8)));
        Stages stages =
                new Stages(name, uri(root), key, settings, first, assembly, training, prediction, layout.learning());
        KeptInputs.keep(requests.storage().artifacts(), output.uri(), stages);
        return stages;
    }

    private static FlowCutConfig load(Map<String, Object> defaults, SelfTrainRequest request) {
        return ConfigLoader.ofRequest(
                defaults, request.settings(), PipelineConfig.DEFAULT, AssemblyConfig.DEFAULT, TrainingConfig.DEFAULT);
    }

    /** Each stage has a folder in the output folder. */
    private Layout ofSelfTraining(Asked asked, StepProgress progress) {
        Location root = asked.output();
        requireFree(asked, root, SelfTrainStage.folders().stream());
        OpenedLabels first = requests.open(
                asked.labelsInto(root.resolve(SelfTrainStage.LABEL.folder())), StagingFolder.OF_A_STAGE, progress);
        return new Layout(root, first, asked.pipeline(), Optional.empty());
    }

    /** The output folder gets the model's labels, and the other stages lie below it. The first labels are the few frames to learn from. */
    private Layout ofLearning(Asked asked, StepProgress progress) {
        if (asked.pipeline().prediction().named()) {
            throw FlowCutException.config(
                    "prediction.model: cannot be combined with learning; network.weights names a model to start from");
        }
        Location root = asked.output().resolve(OutputNames.LEARNED);
        requireFree(asked, root, Stream.of(OutputNames.MASKS, OutputNames.MASK_TABLE));
        LabelRequest all = asked.labelsInto(asked.output());
        RequestedLabels labels = new RequestedLabels(all, StagingFolder.OF_A_STAGE, requests.preparation(progress));
        LearningInputs.Opened found =
                new LearningInputs(labels, requests.worker()).open(RequestActivitiesImpl.settings(all));
        return new Layout(root, found.given(), found.given().request().config(), Optional.of(found.all()));
    }

    /** Other videos, corrections or weights make another MLflow run, and so does another version of the method. */
    private String runKey(String job, Layout layout, TrainingRequest training) {
        Storage storage = requests.storage();
        OpenedLabels videos = layout.learning().orElse(layout.first());
        String state = String.join(
                "\n",
                layout.first().request().manifest().sha256(),
                videos.request().manifest().sha256(),
                new TreeMap<>(InputState.of(videos, storage)).toString(),
                InputState.of(training, storage).get(Memos.MODELS),
                InputState.ofFolder(Location.of(videos.output()).resolve(OutputNames.CHECKED), storage),
                Integer.toString(PlanVersion.CURRENT));
        return job + "-" + Sha256.of(state).substring(0, 12);
    }

    private static String uri(Location folder) {
        return new JobOutput(folder).uri();
    }

    private FileSystem files() {
        return requests.storage().files();
    }

    /** @param outputs names of the folders in the output folder that are written over */
    private void requireFree(Asked asked, Location root, Stream<String> outputs) {
        byte[] owner = files().read(root.resolve(OutputNames.SELF_TRAINING)).orElse(new byte[0]);
        if (asked.request().replace() || new String(owner, StandardCharsets.UTF_8).startsWith(asked.job())) {
            return;
        }
        String taken = ": holds the output of another run; name another folder, or give \"replace\": true";
        for (Location folder : outputs.map(asked.output()::resolve).toList()) {
            files().list(folder, entry -> {
                if (!entry.location().name().startsWith(".")) {
                    throw FlowCutException.config(folder + taken);
                }
            });
        }
    }

    /** The model is to label these very videos, so it sees all of them where there are few. Only further rounds need a validation, unless tracks are held back. */
    private static Map<String, Object> assembly(FlowCutConfig config, int videos) {
        Map<String, Object> settings = ConfigLoader.asRequest(FlowCutConfig.DEFAULT.with(config.assembly()));
        boolean few = videos * AssemblyConfig.DEFAULT.valShare() < 1
                || config.pipeline().prompts().learn();
        if (few && !config.assembly().confirm() && config.training().rounds().count() <= RoundsConfig.DEFAULT.count()) {
            settings.putIfAbsent("assembly.valShare", 0);
        }
        return settings;
    }

    private static PipelineConfig prediction(PipelineConfig first, Location root) {
        Map<String, Object> settings = ConfigLoader.asRequest(first);
        settings.keySet()
                .removeIf(key ->
                        !RunSettings.holdsForAModel(key) && !(first.prompts().learn() && key.startsWith("prompts.")));
        Location model = root.resolve(SelfTrainStage.TRAIN.folder()).resolve("model");
        settings.put("prediction.model", model.toString());
        return ConfigLoader.ofRequest(settings, PipelineConfig.DEFAULT).pipeline();
    }

    @Override
    public TrainingRequest openLearning(Stages stages, AssembleResult dataset) {
        return ActivityBoundary.call(progress ->
                new WarmStart(files(), Location.of(stages.output())).process(stages.training(), dataset.digest()));
    }

    @Override
    public OpenedLabels openSample(Stages stages, int round, List<String> unlike) {
        return ActivityBoundary.call(progress -> {
            Location root = Location.of(stages.output());
            DatasetRequest all = stages.labels().request();
            RequestedLabels labels = labelsInto(stages.folder(SelfTrainStage.LABEL), stages.name(), stages, progress);
            List<VideoSource> videos = labels.videosOf(all);
            // An earlier attempt may have written the parts of this round already.
            List<CollectionSample.Part> earlier = round == 1
                    ? List.of()
                    : CollectionSample.read(files(), root).parts().stream()
                            .filter(part -> part.round() < round)
                            .toList();
            int count = stages.training().config().rounds().sample();
            CollectionSample sample =
                    new CollectionSampler(requests.storage(), videos, count, progress).process(earlier, round, unlike);
            sample.write(files(), root);
            return requests.cleared(labels.openFound(sample.sources(videos), all.config()));
        });
    }

    @Override
    public OpenedLabels openCopy(Stages stages, OpenedLabels first) {
        return ActivityBoundary.call(progress -> {
            String folder = uri(Location.of(stages.output()).resolve(SelfTrainStage.COPY));
            RequestedLabels labels = labelsInto(folder, stages.name() + "-" + SelfTrainStage.COPY, stages, progress);
            List<VideoSource> videos = labels.videosOf(first.request());
            // Prompts are drawn on the video as it is, and need no second opinion.
            videos.replaceAll(video -> video.prompts().isPresent()
                    ? video
                    : video.with(video.settings().inMirror()));
            FlowCutConfig config = FlowCutConfig.DEFAULT.with(first.request().config());
            // Counted individuals would take weak tracks in.
            if (config.pipeline().fixed().count() == 0
                    && config.pipeline().matching().minTrackScore() > LOWEST_SCORE) {
                config = config.with("matching.minTrackScore", LOWEST_SCORE);
            }
            return requests.cleared(labels.openFound(videos, config.pipeline()));
        });
    }

    @Override
    public OpenedLabels openPrediction(Stages stages) {
        return ActivityBoundary.call(progress -> {
            String name = stages.name() + (stages.learning().isPresent() ? "" : "-predicted");
            DatasetRequest videos = stages.learning().orElse(stages.labels()).request();
            return requests.cleared(labelsInto(stages.folder(SelfTrainStage.PREDICT), name, stages, progress)
                    .openAgain(videos, stages.prediction()));
        });
    }

    /** Further labels of videos that were found already. */
    private RequestedLabels labelsInto(String folder, String name, Stages stages, StepProgress progress) {
        OpenedLabels first = stages.labels();
        LabelRequest asked =
                new LabelRequest(List.of(first.output()), folder, Map.of(), Optional.of(name), /* replace= */ true);
        return new RequestedLabels(
                asked,
                StagingFolder.OF_A_STAGE,
                new Preparation(
                        requests.storage(),
                        requests.worker(),
                        first.request().searchAttributes(),
                        progress,
                        note -> {}));
    }

    @Override
    public Comparison compareLabels(Stages stages) {
        return ActivityBoundary.call(
                progress -> new LabelComparison(requests.worker(), requests.storage(), Location.of(stages.output()))
                        .write(progress));
    }

    @Override
    public Tracked trackSelfTraining(StagesReached reached) {
        return ActivityBoundary.call(progress -> new SelfTrainingRun(
                        requests.environment(), files(), reached, TrackingActivitiesImpl.currentWorkflow())
                .bringUpToDate(() -> progress.finished(0)));
    }
}
