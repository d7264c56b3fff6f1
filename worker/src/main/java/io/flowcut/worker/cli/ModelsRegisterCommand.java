package io.flowcut.worker.cli;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.python.PythonModels;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.PackagedModel;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.TrainingVideos;
import io.flowcut.activities.propose.api.Networks;
import io.flowcut.activities.training.experiments.ModelRegistration;
import io.flowcut.activities.training.input.AssembledDataset;
import io.flowcut.activities.training.rounds.ModelValidation;
import io.flowcut.activities.training.rounds.ScoredModel;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.ModelPaths;
import io.flowcut.worker.config.ModelsConfig;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.jobs.ownership.JobOutput;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.Contest;
import io.flowcut.workflows.training.ContestScores;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "register",
        description = {
            "Enter a model that was trained elsewhere into MLflow's registry.",
            "",
            "The first version of a name becomes the champion, unless it finds next to nothing in --data. A later one replaces the champion only if it scores higher on the"
                    + " validation videos of --data, and loses no class or group. A file is first added to the model cache and tested, as by flowcut models add.",
            "",
            "An ONNX detector then runs on any worker. A Python model or an Ultralytics checkpoint can run code, so it runs only"
                    + " where it has been added to the model cache."
        },
        footer = {
            "",
            "Examples:",
            "  flowcut models register best.onnx --name forklifts",
            "  flowcut models register best.pt --name forklifts --data out/dataset"
        })
final class ModelsRegisterCommand extends BaseCommand {

    @Parameters(
            paramLabel = "MODEL",
            description = "A detector in the model cache, a .onnx, .pt or .py file, or a model folder.")
    private String model;

    @Option(names = "--name", required = true, paramLabel = "NAME", description = "The name in MLflow's registry.")
    private String name;

    @Option(
            names = "--data",
            paramLabel = "DATASET",
            description = "An assembled dataset, on whose validation videos the model is compared with the champion.")
    private Optional<String> data = Optional.empty();

    @Mixin
    private ConfigOptions.Sources config;

    @Mixin
    private OutputOptions.Json json;

    @Override
    void execute() {
        RegisteredModels.checkName("--name", Optional.of(name));
        RegisteredModels registry = new RegisteredModels(environment());
        require(registry.tracking().hasServer(), "no registry is known; set " + Tracking.URI_VARIABLE);
        FlowCutConfig settings = config.load(environment(), Map.of(), List.of());
        try (WorkFolder work = new WorkFolder();
                Storage storage = new Storage(
                        settings.storage().options(work.path().resolve("store").toString()))) {
            Path folder = work.path().resolve(ModelRegistered.FOLDER);
            gather(folder, settings, storage.files());
            Optional<Contest> contest =
                    registry.contest(name, storage).map(open -> hold(open, folder, settings, storage));
            Optional<Double> ap =
                    contest.isEmpty() && data.isPresent() ? validate(folder, settings, storage) : Optional.empty();
            ModelRegistration.Registered done = new ModelRegistration(name, model, contest, ap)
                    .send(work.path(), registry.tracking(), storage.files());
            Optional<ContestScores> scores = contest.flatMap(Contest::scores);
            if (!json.wanted) {
                scores.map(TrainingReporter::line).ifPresent(this::println);
                done.versions().forEach(version -> println("registered: " + version));
            }
            terminal().warn(done.warnings());
            Map<String, Object> result =
                    new LinkedHashMap<>(Map.of("registered", done.versions(), "warnings", done.warnings()));
            scores.ifPresent(both -> result.put("contest", both));
            json.print(terminal(), result);
        }
    }

    /** Writes the files of the new version. */
    private void gather(Path folder, FlowCutConfig settings, FileSystem files) {
        ModelCache cache = settings.models().open();
        Location source = Location.of(model);
        // A training run's model is in the form of a version already.
        if (files.isFolder(source)
                && files.isFile(source.resolve(PackagedModel.MLFLOW_DESCRIPTION))
                && Stream.of(ModelDescription.FILE, ModelFolder.CARD)
                        .anyMatch(file -> files.isFile(source.resolve(file)))) {
            copy(source, folder, files);
            return;
        }
        ModelFolder added = cache.find(
                cache.names().contains(model) ? model : new ModelFiles(settings, environment()).add(source, files));
        if (added.card().kind() != ModelCard.Kind.DETECTOR) {
            throw FlowCutException.missingModel(
                    model, "not a detector; its kind is " + added.card().kind().word());
        }
        if (added.engine() == ModelFolder.Engine.PYTHON) {
            PackagedModel.addCode(folder, added.pythonSource());
            files.write(
                    Location.of(folder.resolve(ModelFolder.CARD)),
                    out -> out.write(added.card().json()));
        } else {
            copy(Location.of(added.path()), folder, files);
        }
        PackagedModel.addMlflowDescription(folder, added.card(), Optional.empty());
    }

    private static void copy(Location source, Path folder, FileSystem files) {
        files.walk(source, file -> {
            String path = file.location().in(source);
            if (!("/" + path).contains("/.")) {
                files.copy(file.location(), Location.of(folder.resolve(path)));
            }
        });
    }

    private Contest hold(Contest contest, Path folder, FlowCutConfig settings, Storage storage) {
        if (!contest.obstacle().isEmpty()) {
            return contest;
        }
        if (data.isEmpty()) {
            return contest.preventedBy("no --data was given to compare the two on");
        }
        return validating(
                folder,
                settings,
                storage,
                (validation, scored) -> validation.compare(
                        scored.apply(folder.toString()),
                        scored.apply(contest.folder()),
                        TrainingVideos.of(contest.folder(), settings.models().open(), storage.files()),
                        contest));
    }

    /** A first version has no rival, but has to show that it has learned something. */
    private Optional<Double> validate(Path folder, FlowCutConfig settings, Storage storage) {
        return validating(
                folder, settings, storage, (validation, scored) -> validation.ap(scored.apply(folder.toString())));
    }

    /** @param work also gets a function that finds the model in a folder */
    private <T> T validating(
            Path folder,
            FlowCutConfig settings,
            Storage storage,
            BiFunction<ModelValidation, Function<String, ScoredModel>, T> work) {
        ModelsConfig models = settings.models();
        try (ModelRuntime runtime = new ModelRuntime(models.open(), models.device(), models.threads());
                AssembledDataset dataset =
                        AssembledDataset.open(JobOutput.of(data.orElseThrow()).uri(), storage)) {
            Networks networks = Networks.of(runtime, Architectures.TRAINABLE, storage.files(), models.inPython());
            TrainingVideos learned = TrainingVideos.of(folder.toString(), models.open(), storage.files());
            return work.apply(
                    new ModelValidation(dataset, storage, learned, () -> {}),
                    place -> ScoredModel.of(ModelPaths.labellingWith(place, settings, storage), networks));
        } finally {
            PythonModels.unloadUnused();
        }
    }
}
