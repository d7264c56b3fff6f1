package io.flowcut.mlflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.DatasetLogged;
import io.flowcut.mlflow.TrackingEvent.LinkedRun;
import io.flowcut.mlflow.TrackingEvent.MetricPoint;
import io.flowcut.mlflow.TrackingEvent.MetricsLogged;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.RunsLinked;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingEvent.TagsSet;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Against real MLflow servers of both kinds; read back over plain REST, not by the code under test. */
@Tag("slow")
@ParameterizedClass
@EnumSource(RealMlflow.Http.class)
class MlflowServerTest {
    @TempDir
    static Path serverFolder;

    @TempDir
    Path folder;

    private static RealMlflow mlflow;

    @Parameter
    private RealMlflow.Http http;

    @BeforeParameterizedClassInvocation
    static void start(RealMlflow.Http http) throws Exception {
        mlflow = RealMlflow.start(Files.createDirectory(serverFolder.resolve(http.name())), Map.of(), http.option());
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        mlflow.close();
    }

    private static Pushed push(Outbox outbox) {
        return push(outbox, new NoUploader());
    }

    private static Pushed push(Outbox outbox, ArtifactUploader uploader) {
        return new Tracking(Map.of(Tracking.URI_VARIABLE, mlflow.uri()), uploader).push(outbox, () -> {});
    }

    @Test
    void aRunArrivesWholeAndOnce() throws Exception {
        Path artifact = Files.writeString(folder.resolve("run.json"), "{\"frames\":3}");
        Map<String, String> params = new HashMap<>();
        for (int i = 0; i < 130; i++) {
            params.put("key." + i, "value " + i);
        }
        params.put("strange:key", "x".repeat(7000));
        List<MetricPoint> points = new ArrayList<>();
        for (int i = 0; i < 2500; i++) {
            points.add(new MetricPoint("frames", i, 1000 + i, i));
        }
        Outbox outbox = new Outbox(folder.resolve("outbox"));
        outbox.append("whole-1", new RunStarted("whole", "first", 1000, params, Map.of("flowcut.dataset", "d")));
        outbox.append("whole-1", new MetricsLogged(points));
        outbox.append("whole-1", new TagsSet(Map.of("flowcut.digest", "abc")));
        outbox.append("whole-1", new ArtifactLogged(artifact.toString(), "outputs/run.json"));
        outbox.append("whole-1", new RunEnded(Status.FINISHED, 9000));
        Pushed pushed = push(outbox);
        assertThat(pushed.trouble()).isEmpty();
        assertThat(pushed.events()).isEqualTo(5);
        assertThat(push(outbox)).isEqualTo(new Pushed(Map.of(), 0, List.of(), List.of()));
        // A sender that was killed before it recorded what it sent sends all of it again.
        outbox.markSent("whole-1", 0);
        push(outbox);
        assertThat(mlflow.runs("whole")).hasSize(1);
        JsonNode run = mlflow.runs("whole").get(0);
        assertThat(run.at("/info/status").asText()).isEqualTo("FINISHED");
        assertThat(run.at("/info/end_time").asLong()).isEqualTo(9000);
        assertThat(run.at("/data/params")).hasSize(131);
        String id = run.at("/info/run_id").asText();
        JsonNode history = mlflow.get("/api/2.0/mlflow/metrics/get-history?metric_key=frames&run_id=" + id);
        assertThat(history.get("metrics")).hasSize(2500);
        JsonNode files = mlflow.get("/api/2.0/mlflow/artifacts/list?path=outputs&run_id=" + id);
        assertThat(files.at("/files/0/path").asText()).isEqualTo("outputs/run.json");
        assertThat(files.at("/files/0/file_size").asLong()).isEqualTo(Files.size(artifact));
    }

    @Test
    void aNestedRunFindsItsParentAndShowsItsDataset() throws Exception {
        Outbox outbox = new Outbox(folder.resolve("outbox"));
        String digest = "0123456789abcdef".repeat(4);
        // The outbox sends runs by the order of their keys: the child comes first here.
        outbox.append("a-child", new RunStarted("nested", "alpha 0", 5, Map.of(), Map.of(), Optional.of("b-parent")));
        outbox.append(
                "a-child",
                new DatasetLogged(
                        "clips",
                        digest,
                        "file:///data/clips/",
                        "[{\"type\":\"long\",\"name\":\"width\",\"required\":true}]",
                        "{\"videos\":3}",
                        "training"));
        outbox.append("a-child", new RunEnded(Status.FINISHED, 6));
        outbox.append("b-parent", new RunStarted("nested", "ablation", 4, Map.of(), Map.of()));
        outbox.append("b-parent", new RunEnded(Status.FINISHED, 7));
        push(outbox);
        // Sent again, as after a kill.
        outbox.markSent("a-child", 0);
        push(outbox);
        JsonNode runs = mlflow.runs("nested");
        assertThat(runs).hasSize(2);
        JsonNode tags = runs.get(1).at("/data/tags");
        assertThat(tags).anySatisfy(tag -> {
            assertThat(tag.get("key").asText()).isEqualTo("mlflow.parentRunId");
            assertThat(tag.get("value").asText())
                    .isEqualTo(runs.get(0).at("/info/run_id").asText());
        });
        JsonNode datasets = runs.get(1).at("/inputs/dataset_inputs");
        assertThat(datasets).hasSize(1);
        assertThat(datasets.at("/0/dataset/name").asText()).isEqualTo("clips");
        assertThat(datasets.at("/0/dataset/digest").asText()).isEqualTo(digest.substring(0, 36));
        assertThat(datasets.at("/0/dataset/schema").asText()).contains("mlflow_colspec");
        assertThat(datasets.at("/0/tags/0/value").asText()).isEqualTo("training");
    }

    private static TrackingEvent.ModelRegistered model(Optional<Double> value, String judgedOn) {
        return new TrackingEvent.ModelRegistered(
                "masks", "model", "A model", "val/AP50", value, judgedOn, Map.of("flowcut.workflowId", "w"));
    }

    private static String champion() throws Exception {
        return mlflow.get("/api/2.0/mlflow/registered-models/alias?name=masks&alias=champion")
                .at("/model_version/version")
                .asText();
    }

    @Test
    void aRunBecomesOneVersionAndTheBestOneIsTheChampion() throws Exception {
        Path file = Files.writeString(folder.resolve("MLmodel"), "flavors: {}\n");
        try (MlflowServer server = new MlflowServer(mlflow.uri(), Map.of(), new NoUploader())) {
            List<Optional<Double>> figures =
                    List.of(Optional.of(0.5), Optional.of(0.4), Optional.empty(), Optional.of(0.6), Optional.of(0.9));
            // The last one was judged on other data: its figure says nothing.
            List<String> judgedOn = List.of("a", "a", "a", "a", "b");
            List<String> champions = List.of("1", "1", "1", "4", "4");
            for (int i = 0; i < figures.size(); i++) {
                MlflowServer.Run run =
                        server.ensureRun("model-" + i, new RunStarted("models", "r" + i, 1, Map.of(), Map.of()));
                server.logArtifact(run, file, "model/MLmodel", () -> {});
                // Twice, as after a kill.
                server.registry().register(run, model(figures.get(i), judgedOn.get(i)), Optional.empty());
                server.registry().register(run, model(figures.get(i), judgedOn.get(i)), Optional.empty());
                assertThat(champion()).isEqualTo(champions.get(i));
            }
        }
        JsonNode versions = mlflow.get("/api/2.0/mlflow/model-versions/search?filter=name%3D%27masks%27")
                .get("model_versions");
        assertThat(versions).hasSize(5);
        assertThat(versions)
                .allSatisfy(
                        version -> assertThat(version.get("source").asText()).endsWith("/model"));
    }

    @Test
    void aLoggedModelNamesItsVersionAndIsCompletedAfterAFailedUpload() throws Exception {
        try (MlflowServer server = new MlflowServer(mlflow.uri(), Map.of(), new NoUploader())) {
            MlflowServer.Run run = server.ensureRun("logged", new RunStarted("logged", "r", 1, Map.of(), Map.of()));
            LoggedModels models = server.loggedModels();
            LoggedModels.Model logged =
                    models.ensure(run, "cells", Map.of("training.steps", "7")).orElseThrow();
            ModelRegistered registered = new ModelRegistered(
                    "cells",
                    "model",
                    "Use models:/cells/VERSION.",
                    "AP50",
                    Optional.empty(),
                    "",
                    Map.of(ModelRegistered.METRIC + "score", "0.75"));

            Optional<DatasetLogged> dataset =
                    Optional.of(new DatasetLogged("dishes", "abc", "/d", "[]", "{}", "training"));
            assertThatThrownBy(() -> models.complete(run, logged, registered, dataset, uri -> {
                        throw new TrackingException("no room");
                    }))
                    .hasMessage("no room");
            String path = "/api/2.0/mlflow/logged-models/" + models.of(run).orElseThrow();
            assertThat(mlflow.get(path).at("/model/info/status").asText()).endsWith("FAILED");

            models.complete(run, logged, registered, dataset, uri -> {});
            server.registry().register(run, registered, Optional.of(logged));

            JsonNode model = mlflow.get(path).at("/model/info");
            assertThat(model.path("status").asText()).endsWith("READY");
            assertThat(model.path("tags").findValuesAsText("value"))
                    .contains("[{\"name\": \"cells\", \"version\": 1}]");
            assertThat(mlflow.get(path).at("/model/data").toString())
                    .contains("model/score", "0.75", "dishes", "training.steps");
            JsonNode version = mlflow.get("/api/2.0/mlflow/model-versions/get?name=cells&version=1")
                    .path("model_version");
            assertThat(version.path("description").asText()).isEqualTo("Use models:/cells/1.");
            assertThat(version.path("source").asText()).isEqualTo("models:/" + logged.id());
        }
    }

    /** Appends a training that has written a model into the output folder. */
    private Outbox trained(String key, long start, String weights, String name, Optional<Double> value)
            throws Exception {
        Path file = Files.createDirectories(folder.resolve("model")).resolve("weights");
        Outbox outbox = new Outbox(folder.resolve(".flowcut/tracking"));
        outbox.append(key, new RunStarted(folder.getFileName().toString(), key, start, Map.of(), Map.of()));
        outbox.append(key, new ArtifactLogged(Files.writeString(file, weights).toString(), "model/weights"));
        outbox.append(key, new TrackingEvent.ModelRegistered(name, "model", "", "AP", value, "data", Map.of()));
        outbox.append(key, new RunEnded(Status.FINISHED, start + 10));
        return outbox;
    }

    private String weightsOf(String uri) throws Exception {
        Path copy = Files.createTempDirectory(folder, "copy");
        tracking("any").download(tracking("any").findModel(uri), copy);
        return Files.readString(copy.resolve("weights"));
    }

    /** Pushes a training whose validation videos are its own. */
    private Pushed challenge(String key, String name, Optional<Double> value, Map<String, String> tags) {
        Outbox outbox = new Outbox(folder.resolve(key));
        outbox.append(key, new RunStarted(name, key, 1, Map.of(), Map.of("mlflow.note.content", "Mine.")));
        outbox.append(key, new ModelRegistered(name, "model", "", "val/AP", value, key, tags));
        outbox.append(key, new RunEnded(Status.FINISHED, 2));
        Pushed pushed = push(outbox);
        assertThat(pushed.trouble()).isEmpty();
        return pushed;
    }

    private static Map<String, String> contest(String name, double ap, double ofChampion) {
        return contest(name, ap, ofChampion, "");
    }

    private static Map<String, String> contest(String name, double ap, double ofChampion, String loss) {
        ModelVersion champion = tracking("any").champion(name).orElseThrow();
        return new ContestTags(
                        champion.version(),
                        champion.createdMillis(),
                        Optional.of(new ContestTags.Scores(ap, ofChampion, loss)),
                        "")
                .tags();
    }

    private static String championOf(String name) {
        return tracking("any").findModel("models:/" + name + "@champion").version();
    }

    private static Map<String, String> tagsOfRun(String experiment, String name) throws Exception {
        return mlflow.runs(experiment)
                .valueStream()
                .filter(run -> run.at("/info/run_name").asText().equals(name))
                .map(run -> MlflowServer.tags(run.path("data")))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aContestDecidesOnlyAgainstTheVersionThatItScoredAndPromotesOnlyOnce() throws Exception {
        assertThat(tracking("any").champion("weekly")).isEmpty();
        challenge("a", "weekly", Optional.of(0.99), Map.of());
        assertThat(challenge("b", "weekly", Optional.of(0.5), contest("weekly", 0.5, 0.5))
                        .leftOut())
                .isEmpty();
        assertThat(championOf("weekly")).isEqualTo("1");
        assertThat(tagsOfRun("weekly", "b")).containsEntry("flowcut.champion.decision", "notBetter");

        Map<String, String> againstFirst = contest("weekly", 0.97, 0.65);
        challenge("c", "weekly", Optional.of(0.97), againstFirst);
        assertThat(championOf("weekly")).isEqualTo("3");
        assertThat(challenge("late", "weekly", Optional.of(0.97), againstFirst).leftOut())
                .singleElement(STRING)
                .contains("stays version 3", "has not scored that version", "models:/weekly/4");

        // A person takes the alias back, and the winner's outbox is sent again.
        mlflow.post(
                "/api/2.0/mlflow/registered-models/alias",
                "{\"name\":\"weekly\",\"alias\":\"champion\",\"version\":\"1\"}");
        challenge("c", "weekly", Optional.of(0.97), againstFirst);
        assertThat(championOf("weekly")).isEqualTo("1");
        assertThat(tagsOfRun("weekly", "c"))
                .containsEntry("flowcut.champion.decision", "promoted")
                .containsEntry(
                        "mlflow.note.content",
                        "Mine.\n\n**Champion:** models:/weekly@champion is now version 3: on the same validation videos, version 3 has an AP of 97.0, and version 1 of 65.0.");
    }

    @Test
    void neitherAFirstModelThatHasLearnedNothingNorOneThatLosesAClassIsPromoted() throws Exception {
        assertThat(challenge("a", "strict", Optional.of(0.034), Map.of()).leftOut())
                .containsExactly(
                        "models:/strict/1 has learned next to nothing, with an AP of 3.4, and does not become @champion");
        assertThat(tracking("any").champion("strict")).isEmpty();

        challenge("b", "strict", Optional.of(0.5), Map.of());
        assertThat(challenge("c", "strict", Optional.of(0.6), contest("strict", 0.6, 0.5, "the class car"))
                        .leftOut())
                .singleElement(STRING)
                .contains("stays version 2, since version 3 clearly loses the class car");
        assertThat(championOf("strict")).isEqualTo("2");
    }

    @Test
    void versionsThatWereTrainedSideBySideAreAlsoComparedInEachClass() {
        Map<String, String> champion =
                PartTags.of(Map.of("the class a b", 0.8, "the group c", 0.4), score -> score / 2);

        assertThat(PartTags.loss(champion, PartTags.of(Map.of("the class a b", 0.5, "the group c", 0.9), _ -> 0)))
                .isEmpty();
        assertThat(PartTags.loss(champion, PartTags.of(Map.of("the class a b", 0.3, "the group c", 0.9), _ -> 0)))
                .isEqualTo("the class a b");
    }

    @Test
    void withoutScoresTheAliasStaysUnlessTheSameJobHasMadeALaterRound() throws Exception {
        Map<String, String> job = Map.of(ModelRegistered.JOB, "self-training");
        challenge("a", "rounds", Optional.empty(), job);
        assertThat(challenge("b", "rounds", Optional.empty(), job).leftOut())
                .singleElement(STRING)
                .contains("is now version 2", "not compared");

        ModelVersion champion = tracking("any").champion("rounds").orElseThrow();
        ContestTags prevented = new ContestTags("2", champion.createdMillis(), Optional.empty(), "its files are gone");
        assertThat(challenge("c", "rounds", Optional.empty(), prevented.tags()).leftOut())
                .containsExactly(
                        "models:/rounds@champion stays version 2, since its files are gone; this model is models:/rounds/3");
        assertThat(championOf("rounds")).isEqualTo("2");
        assertThat(tagsOfRun("rounds", "c")).containsEntry("flowcut.champion.decision", "notCompared");
    }

    @Test
    void aRunKeepsTheLinksToItsDatasetAndToItsFirstModel() throws Exception {
        Outbox outbox = new Outbox(folder.resolve("outbox"));
        outbox.append("next", new RunStarted("roles", "next", 1, Map.of(), Map.of()));
        outbox.append("next", new RunsLinked("dataset", List.of(new LinkedRun("assembly", "roles", "a"))));
        outbox.append("next", new RunsLinked("model", List.of(new LinkedRun("training", "roles", "b"))));
        assertThat(push(outbox).trouble()).isEmpty();
        assertThat(tagsOfRun("roles", "next").get("mlflow.note.content"))
                .containsOnlyOnce("Made from the dataset of [`assembly`]")
                .containsOnlyOnce("Made from the model of [`training`]");
    }

    @Test
    void aVersionKeepsItsFilesAlsoWhereAnEarlierReleaseRegisteredIt() throws Exception {
        push(trained("work", 100, "first", "kept", Optional.empty()));
        assertThat(push(trained(Tracking.runKey("work", 100), 100, "exported again", "kept", Optional.empty()))
                        .trouble())
                .isEmpty();
        assertThat(mlflow.runs(folder.getFileName().toString())).hasSize(1);

        push(trained(Tracking.runKey("work", 200), 200, "second", "kept", Optional.empty()));
        assertThat(weightsOf("models:/kept/1")).isEqualTo("first");
        assertThat(weightsOf("models:/kept/2")).isEqualTo("second");
    }

    @Test
    void aTrainingThatWasWrittenOverBeforeItsPushIsNotRegisteredWithTheFilesOfTheNext() throws Exception {
        trained("earlier", 100, "first", "offline", Optional.of(0.9));
        Pushed pushed = push(trained("later", 200, "second", "offline", Optional.of(0.1)));
        assertThat(pushed.trouble()).isEmpty();
        assertThat(pushed.leftOut()).singleElement(STRING).contains("earlier", "replaced");
        assertThat(tracking("any")
                        .findModel("models:/offline/1")
                        .run()
                        .orElseThrow()
                        .key())
                .isEqualTo("later");
    }

    @Test
    void aNameThatTheRegistryRefusesDoesNotBlockTheOutbox() throws Exception {
        for (String name : List.of("team/model", "model:1", ".", "..a", " ")) {
            assertThat(ModelVersion.nameTrouble(name)).isPresent();
            Outbox outbox = trained("named", 100, "weights", name, Optional.empty());
            Pushed pushed = push(outbox);
            assertThat(pushed.trouble()).isEmpty();
            assertThat(pushed.leftOut()).singleElement(STRING).contains("not registered", "runs:/");
            assertThat(outbox.pending("named")).isEmpty();
        }
        String odd = ".my model@ü";
        assertThat(ModelVersion.nameTrouble(odd)).isEmpty();
        push(trained("named", 100, "weights", odd, Optional.empty()));
        assertThat(weightsOf("models:/" + odd + "/1")).isEqualTo("weights");
    }

    @Test
    void aDeletedExperimentIsNamedWithItsRemedyAndItsRunsWait() throws Exception {
        String name = folder.getFileName().toString();
        String id = mlflow.post("/api/2.0/mlflow/experiments/create", "{\"name\":\"" + name + "\"}")
                .toString();
        mlflow.post("/api/2.0/mlflow/experiments/delete", id);
        Outbox outbox = trained("waits", 100, "weights", "restored", Optional.empty());
        assertThatThrownBy(tracking(name)::probe).hasMessageContainingAll("is deleted", "restore");
        assertThat(tracking(name).artifactTrouble().orElseThrow()).contains("nothing will be logged", "is deleted");
        assertThat(push(outbox).trouble().orElseThrow()).contains("is deleted");

        mlflow.post("/api/2.0/mlflow/experiments/restore", id);
        assertThat(push(outbox).trouble()).isEmpty();
    }

    /** As of a server with --no-serve-artifacts: what the client has to write itself. */
    @Test
    void artifactsThatTheServerDoesNotServeAreWrittenWhereTheyLie() throws Exception {
        mlflow.post(
                "/api/2.0/mlflow/experiments/create",
                "{\"name\":\"own\",\"artifact_location\":\"s3://bucket/mlflow\"}");
        Path file = Files.writeString(folder.resolve("a.json"), "{}");
        Map<String, Path> written = new HashMap<>();
        ArtifactUploader uploader = new ArtifactUploader() {
            @Override
            public boolean accepts(String uri) {
                return uri.startsWith("s3:");
            }

            @Override
            public void upload(String uri, Path content) {
                written.put(uri, content);
            }
        };
        Outbox outbox = new Outbox(folder.resolve("outbox"));
        outbox.append("own-1", new RunStarted("own", "r", 1, Map.of(), Map.of()));
        outbox.append("own-1", new ArtifactLogged(file.toString(), "model/a.json"));
        assertThat(push(outbox).trouble().orElseThrow())
                .contains("s3://bucket/mlflow")
                .contains("--serve-artifacts");
        assertThat(push(outbox, uploader).trouble()).isEmpty();
        String run = mlflow.runs("own").at("/0/info/run_id").asText();
        assertThat(written).containsOnly(Map.entry("s3://bucket/mlflow/" + run + "/artifacts/model/a.json", file));
    }

    @Test
    void anArtifactRootThatCannotBeWrittenIsKnownBeforeAnyRun() throws Exception {
        mlflow.post(
                "/api/2.0/mlflow/experiments/create", "{\"name\":\"google\",\"artifact_location\":\"gs://bucket/x\"}");
        assertThat(tracking("google").artifactTrouble().orElseThrow())
                .contains("gs://bucket/x", "MLFLOW_EXPERIMENT_NAME", "--serve-artifacts");
        assertThat(tracking("not made yet").artifactTrouble()).isEmpty();
    }

    private static Tracking tracking(String experiment) {
        return new Tracking(
                Map.of(Tracking.URI_VARIABLE, mlflow.uri(), "MLFLOW_EXPERIMENT_NAME", experiment), new NoUploader());
    }

    @Test
    void aVersionIsFoundByAliasOrNumberAndDownloadedWhole() throws Exception {
        Outbox outbox = new Outbox(folder.resolve("outbox"));
        outbox.append("train-1", new RunStarted("registry", "train", 1, Map.of(), Map.of()));
        for (String path : List.of("model/MLmodel", "model/data/a b.onnx", "config.json")) {
            Path file = Files.writeString(Files.createTempFile(folder, "", ""), path);
            outbox.append("train-1", new ArtifactLogged(file.toString(), path));
        }
        outbox.append(
                "train-1",
                new TrackingEvent.ModelRegistered("my model", "model", "", "AP", Optional.empty(), "", Map.of()));
        assertThat(push(outbox).trouble()).isEmpty();
        String run = mlflow.runs("registry").at("/0/info/run_id").asText();
        // As a person registers it with MLflow's own client.
        mlflow.post(
                "/api/2.0/mlflow/model-versions/create",
                "{\"name\":\"my model\",\"run_id\":\"%1$s\",\"source\":\"runs:/%1$s/model\"}".formatted(run));

        Tracking tracking = tracking("any");
        ModelVersion champion = tracking.findModel("models:/my model@champion");
        assertThat(champion).isEqualTo(tracking.findModel("models:/my model/1"));
        assertThat(champion.run()).contains(new LinkedRun("train", "registry", "train-1"));
        assertThat(tracking.findModel("models:/my model/2").files())
                .startsWith("mlflow-artifacts:")
                .endsWith(run + "/artifacts/model");
        Path copy = folder.resolve("copy");
        tracking.download(champion, copy);
        assertThat(copy.toFile().list()).containsExactlyInAnyOrder("MLmodel", "data");
        assertThat(copy.resolve("data/a b.onnx")).hasContent("model/data/a b.onnx");
        for (String wrong :
                List.of("models:/my model@nobody", "models:/my model/9", "models:/none/1", "models:/my model")) {
            assertThatThrownBy(() -> tracking.findModel(wrong))
                    .isInstanceOfSatisfying(
                            TrackingException.class,
                            e -> assertThat(e.isTemporary()).isFalse());
        }
    }

    @Test
    void aRunLinksToRunsThatAreThereAndToThoseThatComeLater() throws Exception {
        Outbox outbox = new Outbox(folder.resolve("outbox"));
        outbox.append("a-labels", new RunStarted("sources", "label", 1, Map.of(), Map.of()));
        outbox.append(
                "b-dataset", new RunStarted("linked", "assemble", 2, Map.of(), Map.of("mlflow.note.content", "Mine.")));
        outbox.append(
                "b-dataset",
                new RunsLinked(
                        "labels",
                        List.of(
                                new LinkedRun("label `](x)<b>", "sources", "a-labels"),
                                new LinkedRun("late", "not made", "c-labels"))));
        assertThat(push(outbox).trouble()).isEmpty();
        JsonNode source = mlflow.runs("sources").at("/0/info");
        Map<String, String> tags = MlflowServer.tags(mlflow.runs("linked").at("/0/data"));
        assertThat(tags)
                .containsEntry("flowcut.runs.labels", source.get("run_id").asText());
        assertThat(tags.get("mlflow.note.content"))
                .startsWith("Mine.")
                .contains("(#/experiments/" + source.get("experiment_id").asText() + "/runs/"
                        + source.get("run_id").asText())
                .contains("searchFilter=", "c-labels")
                .doesNotContain("](x)", "<b>");
    }

    @Test
    void aLateEventKeepsTheNameThatAPersonGaveAndBringsBackADeletedRunWhole() throws Exception {
        Outbox outbox = new Outbox(folder.resolve("outbox"));
        outbox.append("late-1", new RunStarted("late", "r", 1, Map.of("a", "1"), Map.of("mlflow.runName", "ours")));
        outbox.append("late-1", new RunEnded(Status.FINISHED, 2));
        push(outbox);
        String id = mlflow.runs("late").at("/0/info/run_id").asText();
        mlflow.post("/api/2.0/mlflow/runs/update", "{\"run_id\":\"" + id + "\",\"run_name\":\"theirs\"}");
        outbox.append("late-1", new MetricsLogged(List.of(new MetricPoint("J", 0.5, 3, 0))));
        push(outbox);
        assertThat(mlflow.runs("late").at("/0/info/run_name").asText()).isEqualTo("theirs");

        mlflow.post("/api/2.0/mlflow/runs/delete", "{\"run_id\":\"" + id + "\"}");
        outbox.append("late-1", new MetricsLogged(List.of(new MetricPoint("F", 0.5, 4, 0))));
        push(outbox);
        JsonNode run = mlflow.runs("late").get(0);
        assertThat(run.at("/info/status").asText()).isEqualTo("FINISHED");
        assertThat(run.at("/data/params")).hasSize(1);
        assertThat(run.at("/data/metrics")).hasSize(2);
    }

    @Test
    void aRunWithoutAnEndGoesOn() throws Exception {
        Outbox first = new Outbox(folder.resolve("first"));
        first.append("again-1", new RunStarted("again", "r", 1, Map.of(), Map.of()));
        first.append("again-1", new RunEnded(Status.FAILED, 5));
        push(first);
        assertThat(mlflow.runs("again").at("/0/info/status").asText()).isEqualTo("FAILED");
        Outbox second = new Outbox(folder.resolve("second"));
        second.append("again-1", new RunStarted("again", "r", 1, Map.of(), Map.of()));
        Pushed pushed = push(second);
        JsonNode info = mlflow.runs("again").at("/0/info");
        assertThat(info.get("status").asText()).isEqualTo("RUNNING");
        assertThat(pushed.pages())
                .containsExactly(Map.entry(
                        "again-1",
                        mlflow.uri() + "/#/experiments/"
                                + info.get("experiment_id").asText() + "/runs/"
                                + info.get("run_id").asText() + "?workflowType=machine_learning"));
    }

    @Test
    void aRefusedHostNameIsToldWithItsRemedy() throws Exception {
        try (RealMlflow strict = RealMlflow.start(folder, Map.of(), "--allowed-hosts=mlflow.example")) {
            assertThatThrownBy(
                            () -> new Tracking(Map.of(Tracking.URI_VARIABLE, strict.uri()), new NoUploader()).probe())
                    .hasMessageContainingAll("403", "Invalid Host header", "--allowed-hosts");
        }
    }
}
