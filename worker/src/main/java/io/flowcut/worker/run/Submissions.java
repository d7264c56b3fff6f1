package io.flowcut.worker.run;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.trained.EarlierModel;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.SelfTrainSettings;
import io.flowcut.worker.experiments.RegisteredModels;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.Markdown;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.SelfTrainRequest;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.api.TrainRequest;
import io.flowcut.workflows.assembly.AssemblyRequest;
import io.flowcut.workflows.assembly.AssemblyResult;
import io.flowcut.workflows.config.AssemblyConfig;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.config.TrainingLoopConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.training.TrainingRequest;
import io.flowcut.workflows.training.TrainingResult;
import io.temporal.client.WorkflowOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the service is asked to do for each kind of job, and what Temporal's UI shows of it. */
public final class Submissions {

    private Submissions() {}

    /**
     * Puts a training dataset together.
     *
     * @param labels output folders of labelling runs and annotated datasets, or their URIs
     */
    public static Job<AssemblyResult> assembly(List<String> labels, String name) {
        if (labels.size() > AssemblyRequest.MOST_LABELS) {
            throw FlowCutException.badInput(
                    labels.size() + " label outputs", "at most " + AssemblyRequest.MOST_LABELS + " at a time");
        }
        return job -> {
            String missing = "no such folder; expected the output folder of flowcut label, or a dataset";
            List<String> uris = labels.stream()
                    .map(given -> uri(given, Files::exists, missing))
                    .toList();
            AssemblyConfig config = job.config().assembly();
            if (!config.copy().isEmpty()) {
                config = Settings.with(config, Map.of("copy", uri(config.copy(), Files::isDirectory, missing)));
            }
            AssemblyRequest request =
                    new AssemblyRequest(name, uris, config, job.output().uri());
            String id = WorkflowIds.assembly(request);
            WorkflowOptions shown = shown(
                    id,
                    "Assemble the training dataset",
                    name,
                    output(job.output().uri()),
                    Map.of("dataset", name));
            AssembleRequest given = new AssembleRequest(
                    uris,
                    request.output(),
                    ConfigLoader.asRequest(FlowCutConfig.DEFAULT.with(config)),
                    Optional.of(name));
            return new Submission<>(
                    JobKind.ASSEMBLING, given, request, shown, /* overwritten= */ false, JobResult::assembled);
        };
    }

    /**
     * Trains a model on an assembled dataset.
     *
     * @param model name in MLflow's registry that the model becomes a version of; empty: it is not registered
     * @param releasedLoop what the same command meant in release 0.5.0
     * @param given the keys of the settings that the user has given
     */
    public static Job<TrainingResult> training(
            String dataset,
            String name,
            Optional<String> model,
            TrainingLoopConfig releasedLoop,
            Set<String> given,
            RegisteredModels registry) {
        return job -> {
            String missing = "no dataset.json there; expected what flowcut dataset assemble wrote";
            String uri = uri(dataset, folder -> Files.isRegularFile(folder.resolve("dataset.json")), missing);
            boolean attributes = job.preparation().attributes();
            Function<TrainingConfig, TrainingRequest> requestOf = config ->
                    new TrainingRequest(name, uri, job.output().uri(), config, model, attributes, Optional.empty());
            TrainingConfig usual = job.config().training();
            TrainingRequest released = requestOf.apply(Settings.with(usual, Map.of("loop", releasedLoop)));
            TrainingRequest request =
                    job.service().durable() && new ReleasedJobs(job.service().client()).isRunning(released)
                            ? released
                            : registry.withChampion(
                                    requestOf.apply(EarlierModel.inheritSize(
                                            usual, given, job.storage().files())),
                                    job.storage());
            String id = WorkflowIds.training(request);
            WorkflowOptions shown =
                    shown(id, "Train the model", name, output(job.output().uri()), Map.of("training", name));
            TrainRequest asked = new TrainRequest(
                    uri,
                    request.output(),
                    ConfigLoader.asRequest(Settings.with(FlowCutConfig.DEFAULT, Map.of("training", request.config()))),
                    Optional.of(name),
                    model);
            return new Submission<>(
                    JobKind.TRAINING, asked, request, shown, /* overwritten= */ false, JobResult::trained);
        };
    }

    /** Labels videos, trains a model on the labels, and labels the videos again with it. */
    public static Job<SelfTrainResult> selfTraining(List<String> inputs, String name, Optional<String> model) {
        return job -> {
            job.checkedPipeline();
            NetworkConfig network = job.config().training().network();
            if (!job.service().durable() && !network.weights().isEmpty()) {
                // This process is the worker, so it can refuse them before the job has touched its folder.
                Architectures.trainable(network)
                        .digestOfWeights(
                                network,
                                job.config().models().open(),
                                job.storage().files());
            }
            return selfTraining(
                    job.config(), inputs, job.output().uri(), name, model, /* replace= */ true, JobResult::selfTrained);
        };
    }

    /** @param replace whether the outputs of another request may be written over */
    static <T> Submission<T> selfTraining(
            FlowCutConfig config,
            List<String> inputs,
            String output,
            String name,
            Optional<String> model,
            boolean replace,
            Function<JobResult, T> result) {
        Map<String, Object> settings = forAllWorkers(SelfTrainSettings.asRequest(config), config);
        List<String> places = inputs.stream().map(Submissions::absolute).toList();
        String out = new JobOutput(Output.root(output)).uri();
        SelfTrainRequest request = new SelfTrainRequest(places, out, settings, Optional.of(name), model, replace);
        String id = WorkflowIds.selfTraining(name, places, out, settings);
        String action = config.pipeline().prompts().learn() ? "Learn and label" : "Self-train";
        WorkflowOptions shown = shown(id, action, name, output(out), Map.of("dataset", name));
        return new Submission<>(JobKind.SELF_TRAINING, request, request, shown, /* overwritten= */ false, result);
    }

    /** The settings of a request, which names places as every worker finds them. */
    static Map<String, Object> forAllWorkers(Map<String, Object> settings, FlowCutConfig config) {
        for (String key : List.of("footage.region", "footage.ignore")) {
            settings.computeIfPresent(
                    key,
                    (any, shapes) -> FootageConfig.shapes(shapes.toString()).stream()
                            .map(shape -> FootageConfig.isRectangle(shape) ? shape : absolute(shape))
                            .collect(Collectors.joining(";")));
        }
        for (String key : List.of("classes.examples", "prompts.path", "assembly.copy")) {
            settings.computeIfPresent(key, (any, path) -> absolute(path.toString()));
        }
        config.pipeline().classes().file().ifPresent(file -> settings.put("classes.names", absolute(file)));
        return settings;
    }

    static String absolute(String place) {
        return Location.of(place).path().isPresent() ? Output.root(place).toString() : place;
    }

    /** A path is looked at here, so that a typing error is refused before the job starts. */
    private static String uri(String given, Predicate<Path> usable, String otherwise) {
        if (Location.of(given).path().isEmpty() || given.startsWith("file:")) {
            return given;
        }
        Path place = Path.of(given).toAbsolutePath().normalize();
        if (!usable.test(place)) {
            throw FlowCutException.badInput(given, otherwise);
        }
        return place.toUri().toString();
    }

    private static String output(String uri) {
        return "Output: " + Markdown.longCode(uri);
    }

    static WorkflowOptions shown(String id, String action, String name, String details, Map<String, Object> memo) {
        return WorkflowOptions.newBuilder()
                .setWorkflowId(id)
                .setStaticSummary(action + " " + Markdown.code(name))
                .setStaticDetails(details)
                .setMemo(memo)
                .build();
    }
}
