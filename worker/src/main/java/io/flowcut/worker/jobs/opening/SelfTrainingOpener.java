package io.flowcut.worker.jobs.opening;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.KeptInputs;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.SelfTrainSettings;
import io.flowcut.worker.config.TrainerPinning;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.jobs.inputs.InputState;
import io.flowcut.worker.jobs.inputs.Places;
import io.flowcut.worker.jobs.inputs.Preparation;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.worker.output.LabelsAtRisk;
import io.flowcut.workflows.Memos;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.RoundsConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.request.SelfTrainActivities.Stages;
import io.flowcut.workflows.request.SelfTrainStage;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.upgrade.PlanVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Opens the request of a self-training on a worker, and divides it among the stages. */
public record SelfTrainingOpener(Preparation preparation, RegisteredModels registry) {
    /** A request that was read; {@code job} is the id by which its output folder is known as its own. */
    private record Asked(SelfTrainRequest request, PipelineConfig pipeline, Location output, String name, String job) {
        LabelRequest labelsInto(Location folder, boolean replace) {
            return new LabelRequest(
                    request.inputs(), uri(folder), ConfigLoader.asRequest(pipeline), Optional.of(name), replace);
        }
    }

    /**
     * Where the stages lie, and what they begin with.
     *
     * @param inherited the settings that those of the model's labels come from
     */
    private record Layout(
            Location root, OpenedLabels first, PipelineConfig inherited, Optional<OpenedLabels> learning) {}

    public Stages open(SelfTrainRequest request) {
        FlowCutConfig config = SelfTrainSettings.load(defaults -> load(defaults, request));
        SelfTrainSettings.check(config);
        RegisteredModels.checkName("registerAs", request.registerAs());
        // Without the defaults of a self-training, so that a request keeps its id from release to release.
        Map<String, Object> settings = ConfigLoader.asRequest(load(Map.of(), request));
        JobOutput output = new JobOutput(Places.requireShared(request.output()));
        String name = request.name().orElseGet(output::name);
        String job = WorkflowIds.selfTraining(name, request.inputs(), output.uri(), settings);
        Asked asked = new Asked(request, config.pipeline(), output.place(), name, job);
        Layout layout = config.pipeline().prompts().learn()
                ? ofLearning(asked)
                : ofSelfTraining(asked, config.training().rounds().sample() > 0);

        Location root = layout.root();
        OpenedLabels first = LabellingOpener.cleared(layout.first(), preparation.worker(), preparation.storage());

        String dataset = uri(root.resolve(SelfTrainStage.ASSEMBLE.folder()));
        Map<String, Object> filters = assembly(config, first.request().videos());
        if (config.training().rounds().mirroredCopy()) {
            filters.put("assembly.copy", uri(root.resolve(SelfTrainStage.COPY)));
        }
        AssembleRequest assembly =
                new AssembleRequest(List.of(first.output()), dataset, filters, Optional.of(name), /* replace= */ true);
        JobOutput model = new JobOutput(root.resolve(SelfTrainStage.TRAIN.folder()));
        boolean attributes = first.request().searchAttributes();
        TrainingRequest training = new TrainingOpener(name, dataset, model, request.registerAs(), attributes)
                .read(
                        TrainerPinning.pin(preparation.worker().with(config.training()))
                                .training(),
                        ConfigLoader.keysOfRequest(request.settings()),
                        registry,
                        preparation.storage())
                .open();
        PipelineConfig prediction = prediction(layout.inherited(), root);

        String key = runKey(job, layout, training);
        files().write(root.resolve(OutputNames.SELF_TRAINING), out -> out.write(key.getBytes(StandardCharsets.UTF_8)));
        Stages stages =
                new Stages(name, uri(root), key, settings, first, assembly, training, prediction, layout.learning());
        KeptInputs.keep(preparation.storage().artifacts(), output.uri(), stages);
        return stages;
    }

    private static FlowCutConfig load(Map<String, Object> defaults, SelfTrainRequest request) {
        return ConfigLoader.ofRequest(
                defaults, request.settings(), PipelineConfig.DEFAULT, AssemblyConfig.DEFAULT, TrainingConfig.DEFAULT);
    }

    /**
     * Each stage has a folder in the output folder.
     *
     * @param sampled whether the first labels are only parts of the videos, which every run chooses again
     */
    private Layout ofSelfTraining(Asked asked, boolean sampled) {
        Location root = asked.output();
        boolean replace = asked.request().replace();
        new OverwriteGuard(files(), root, replace).requireAbsent(ofOthers(asked, sampled));
        LabelRequest labels = asked.labelsInto(root.resolve(SelfTrainStage.LABEL.folder()), replace || sampled);
        LabellingOpener opener = new LabellingOpener(labels, StagingFolder.OF_A_STAGE, preparation);
        OpenedLabels first = opener.open(registry);
        if (!replace) {
            Location predicted = root.resolve(SelfTrainStage.PREDICT.folder());
            LabelsAtRisk.check(
                    preparation.storage(),
                    predicted,
                    opener.videosOf(first.request()),
                    /* append= */ false,
                    Optional.empty());
        }
        return new Layout(root, first, asked.pipeline(), Optional.empty());
    }

    /** The output folder gets the model's labels, and the other stages lie below it. The first labels are the few frames to learn from. */
    private Layout ofLearning(Asked asked) {
        if (asked.pipeline().prediction().named()) {
            throw FlowCutException.config(
                    "prediction.model: cannot be combined with learning; network.weights names a model to start from");
        }
        Location root = asked.output().resolve(OutputNames.LEARNED);
        // Each round of learning follows the one before, so its model may replace the earlier one.
        if (owner(root).isEmpty()) {
            new OverwriteGuard(files(), root, asked.request().replace())
                    .requireAbsent(List.of(
                            SelfTrainStage.ASSEMBLE.folder(), SelfTrainStage.TRAIN.folder(), OutputNames.WARM_START));
        }
        LabelRequest all = asked.labelsInto(asked.output(), asked.request().replace());
        LabellingOpener labels = new LabellingOpener(all, StagingFolder.OF_A_STAGE, preparation);
        LearningInputs.Opened found = new LearningInputs(labels, preparation.worker()).open(labels.settings());
        return new Layout(root, found.given(), found.given().request().config(), Optional.of(found.all()));
    }

    /** Other videos, corrections or weights make another MLflow run, and so does another version of the method. */
    private String runKey(String job, Layout layout, TrainingRequest training) {
        Storage storage = preparation.storage();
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

    /** The paths in the output folder that the job would write over, and that are not its own. The first labels may be those of any job, since it labels their videos again. */
    private List<String> ofOthers(Asked asked, boolean sampled) {
        Optional<String> owner = owner(asked.output());
        if (owner.filter(key -> key.startsWith(asked.job())).isPresent()) {
            return List.of();
        }
        List<String> paths =
                new ArrayList<>(List.of(SelfTrainStage.PREDICT.folder(), SelfTrainStage.TRAIN.folder() + "/model"));
        if (owner.isEmpty()) {
            paths.addAll(List.of(
                    SelfTrainStage.COPY,
                    SelfTrainStage.ASSEMBLE.folder(),
                    SelfTrainStage.TRAIN.folder(),
                    OutputNames.COMPARISON,
                    OutputNames.COMPARISON_SHEET,
                    OutputNames.SAMPLE));
        }
        if (sampled) {
            paths.add(SelfTrainStage.LABEL.folder());
        }
        return paths;
    }

    /** The key of the self-training whose stages are in a folder. It begins with the id of that job. */
    private Optional<String> owner(Location root) {
        return files().read(root.resolve(OutputNames.SELF_TRAINING))
                .map(key -> new String(key, StandardCharsets.UTF_8));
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
                .removeIf(key -> !InheritedSettings.holdsForAModel(key)
                        && !(first.prompts().learn() && key.startsWith("prompts.")));
        Location model = root.resolve(SelfTrainStage.TRAIN.folder()).resolve("model");
        settings.put("prediction.model", model.toString());
        return ConfigLoader.ofRequest(settings, PipelineConfig.DEFAULT).pipeline();
    }

    private static String uri(Location folder) {
        return new JobOutput(folder).uri();
    }

    private FileSystem files() {
        return preparation.storage().files();
    }
}
