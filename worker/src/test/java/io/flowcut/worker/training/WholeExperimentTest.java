package io.flowcut.worker.training;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.AnyFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.FakeTraining;
import io.flowcut.activities.testing.TestData;
import io.flowcut.mlflow.NoUploader;
import io.flowcut.mlflow.Outbox;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.mlflow.TrackingEvent;
import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.request.RequestPipeline;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.worker.service.FlowCutWorker;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.worker.training.TrainingProgram.Run;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.AssembleDataset;
import io.flowcut.workflows.api.AssembleRequest;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelVideos;
import io.temporal.client.WorkflowOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Labels, datasets, models and predictions as a real MLflow server links them, starting from what release d3953f2 wrote. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class WholeExperimentTest {

    @TempDir
    static Path releaseFolder;

    private static RealMlflow mlflow;
    private static Path released;

    @TempDir
    Path folder;

    private String experiment;

    @BeforeAll
    static void start() throws Exception {
        released = TestData.unpackRelease("d3953f2", releaseFolder);
        mlflow = RealMlflow.shared();
    }

    private Map<String, String> environment() {
        return Map.of(Tracking.URI_VARIABLE, mlflow.uri(), "MLFLOW_EXPERIMENT_NAME", experiment);
    }

    private Run run(String... arguments) {
        return TrainingProgram.run(environment(), new FakeTraining(), arguments);
    }

    private Run succeed(String... arguments) {
        Run run = run(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    /** The last run of an experiment whose name begins so, and that is no round of a training. */
    private static JsonNode last(String experiment, String name) throws Exception {
        return mlflow.runs(experiment)
                .valueStream()
                .filter(run -> run.at("/info/run_name").asText().startsWith(name)
                        && !values(run, "tags").containsKey("flowcut.round"))
                .reduce((first, second) -> second)
                .orElseThrow();
    }

    private static Map<String, String> values(JsonNode run, String kind) {
        return run.at("/data/" + kind)
                .valueStream()
                .collect(Collectors.toMap(
                        one -> one.get("key").asText(), one -> one.get("value").asText()));
    }

    private static void assertLinked(JsonNode run, String role, JsonNode source) {
        String id = source.at("/info/run_id").asText();
        assertThat(values(run, "tags")).containsEntry("flowcut.runs." + role, id);
        assertThat(values(run, "tags").get("mlflow.note.content")).contains("/runs/" + id);
    }

    /** Starts a workflow as another application does. */
    private <T> void request(Class<T> workflow, Consumer<T> call) {
        FlowCutConfig config = FlowCutConfig.DEFAULT.with(StorageConfig.DEFAULT.in(folder.resolve("store")));
        try (EmbeddedService service = new EmbeddedService();
                Storage storage = new Storage(config.storage().shared());
                Steps steps =
                        new RequestPipeline(new StandardPipeline(environment()), environment()).open(storage, config);
                FlowCutWorker worker = new FlowCutWorker(service, config.worker(), steps, Set.of(), full -> {})) {
            worker.start();
            WorkflowOptions options =
                    WorkflowOptions.newBuilder().setTaskQueue(TaskQueues.CPU).build();
            call.accept(service.client().newWorkflowStub(workflow, options));
        }
    }

    @Test
    void aModelLinksToItsDatasetAndThatToItsLabels() throws Exception {
        experiment = "chain";
        try (AnyFiles files = new AnyFiles(StorageConfig.DEFAULT.options(""))) {
            Location labels = Location.of(released.resolve("labels"));
            files.walk(
                    labels,
                    file -> files.copy(
                            file.location(),
                            Location.of(path("labels")).resolve(file.location().in(labels))));
        }
        // The only file that was not kept of them.
        Files.createFile(folder.resolve("labels/report.html"));
        succeed("tracking", "push", path("labels"));
        JsonNode labels = last("flowcut", "label");

        succeed("dataset", "assemble", path("labels"), "--out", path("typed"), "--set", "assembly.valShare=0");
        assertLinked(last(experiment, "assemble typed"), "labels", labels);
        AssembleRequest asked =
                new AssembleRequest(List.of(path("labels")), path("asked")).with(Map.of("assembly.valShare", 0));
        request(
                AssembleDataset.class,
                workflow -> assertThat(workflow.assembleDataset(asked).warnings())
                        .noneMatch(warning -> warning.startsWith("tracking")));
        JsonNode dataset = last(experiment, "assemble asked");
        assertLinked(dataset, "labels", labels);
        assertThat(values(dataset, "params")).containsEntry("assembly.valShare", "0.0");

        Run trained = succeed("train", "--data", path("asked"), "--out", path("trained"), "--set", "training.steps=5");
        assertThat(trained.err()).doesNotContain("tracking");
        assertLinked(last(experiment, "train"), "dataset", dataset);
    }

    @Test
    void anArtifactRootThatCannotBeWrittenIsReportedBeforeTheTraining() throws Exception {
        experiment = "google";
        mlflow.post(
                "/api/2.0/mlflow/experiments/create", "{\"name\":\"google\",\"artifact_location\":\"gs://bucket/x\"}");
        String data = AssembledFolder.write(folder.resolve("data")).toString();
        String[] train = {
            "train", "--data", data, "--out", path("trained"), "--register=remedy", "--set=training.steps=40"
        };
        Run trained = succeed(train);
        assertThat(trained.err().lines().findFirst().orElseThrow())
                .contains("will not be registered", "gs://bucket/x", "MLFLOW_EXPERIMENT_NAME");
        assertThat(values(last(experiment, "train"), "metrics")).containsKey("round/steps");

        // The remedy.
        experiment = "served";
        FakeTraining again = new FakeTraining();
        Run registered = TrainingProgram.run(environment(), again, train);
        assertThat(again.steps.get()).isZero();
        assertThat(registered.out() + registered.err()).doesNotContain("tracking");
        String run = last(experiment, "train").at("/info/run_id").asText();
        assertThat(mlflow.get("/api/2.0/mlflow/model-versions/search?filter=run_id%3D%27" + run + "%27")
                        .path("model_versions"))
                .hasSize(1);
    }

    /** Registers the model of the release as that did, from an output folder of a training; the best value is the champion. */
    private void register(String key, double value) throws Exception {
        Outbox outbox = new Outbox(folder.resolve(key).resolve(OutputNames.TRACKING));
        outbox.append(
                key,
                new RunStarted(experiment, "train " + key, 1, Map.of(), Map.of("mlflow.source.name", "flowcut train")));
        Path model = Files.createDirectories(folder.resolve(key).resolve("model"));
        for (String name : released.resolve("model").toFile().list()) {
            Path file = Files.copy(released.resolve("model").resolve(name), model.resolve(name));
            outbox.append(key, new ArtifactLogged(file.toString(), "model/" + name));
        }
        outbox.append(key, new ModelRegistered("old", "model", "", "val/AP50", Optional.of(value), "d", Map.of()));
        outbox.append(key, new RunEnded(TrackingEvent.Status.FINISHED, 2));
        assertThat(new Tracking(environment(), new NoUploader())
                        .push(outbox, () -> {})
                        .trouble())
                .isEmpty();
    }

    @Test
    void aRegisteredModelPredictsAndItsMetricsLinkToItsTraining() throws Exception {
        experiment = "registry";
        register("first", 0.1);
        String clip = released.resolve("clip.mp4").toString();
        String store = "storage.uri=" + path("store/artifacts");
        Run predicted = succeed(
                "predict", clip, "--model", "models:/old@champion", "--out", path("registered"), "--set", store);
        assertThat(predicted.err()).contains("model: models:/old/1");
        assertThat(predicted.out()).contains("labelled by: model old version 1;");
        succeed(
                "evaluate",
                "tracks",
                "--gt",
                released.resolve("labels/masks").toString(),
                "--pred",
                path("registered/masks"));
        JsonNode prediction = last(experiment, "label registered");
        assertLinked(prediction, "model", last(experiment, "train first"));
        assertThat(values(prediction, "tags")).containsEntry("flowcut.model", "models:/old/1");
        assertThat(values(prediction, "tags").get("flowcut.terms")).contains("CC BY-NC 4.0");
        assertThat(values(prediction, "metrics")).containsKey("tracks/meanJ");

        succeed("predict", clip, "--model", path("first/model"), "--out", path("local"), "--set", store);
        assertLinked(last(experiment, "label local"), "model", last(experiment, "train first"));
        assertThat(values(last(experiment, "label local"), "metrics"))
                .containsEntry("masks", values(prediction, "metrics").get("masks"));

        // A nightly request keeps its output folder when the alias moves.
        LabelRequest nightly = new LabelRequest(List.of(clip), path("nightly"))
                .with(Map.of("prediction", Map.of("model", "models:/old@champion")));
        request(LabelVideos.class, workflow -> workflow.labelVideos(nightly));
        register("second", 0.2);
        request(LabelVideos.class, workflow -> workflow.labelVideos(nightly));
        assertThat(values(last(experiment, "label nightly"), "tags")).containsEntry("flowcut.model", "models:/old/2");

        Run missing = run("predict", clip, "--model", "models:/old@nobody", "--out", path("missing"));
        assertThat(missing.exitCode()).isEqualTo(1);
        assertThat(missing.err().strip()).hasLineCount(1).contains("models:/old@nobody");
        assertThat(folder.resolve("missing")).doesNotExist();
    }
}
