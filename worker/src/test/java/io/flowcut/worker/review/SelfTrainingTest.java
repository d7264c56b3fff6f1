package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.output.StoredSummary;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.worker.FlowCut;
import io.flowcut.worker.cli.ExitCode;
import io.flowcut.worker.cli.Terminal;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.workflows.api.Comparison;
import io.flowcut.workflows.api.SelfTrainResult;
import io.flowcut.workflows.request.SelfTrainStage;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The whole loop with a real training, from one corrected video in S3 to MLflow and the reviews of both labels. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class SelfTrainingTest {
    private static final String OUT = "s3://" + S3Server.BUCKET + "/loop";
    private static final String VIDEO = "clip";

    @TempDir
    Path folder;

    private List<String> storage = List.of();

    private String succeed(Map<String, String> environment, String... arguments) {
        return run(ExitCode.DONE, environment, arguments);
    }

    private String run(int expected, Map<String, String> environment, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        storage.forEach(setting -> all.add("--set=" + setting));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = new FlowCut(
                        new Terminal(new PrintWriter(out), new PrintWriter(err), false),
                        environment,
                        new StandardPipeline(environment))
                .run(all.toArray(String[]::new));
        assertThat(exitCode).as(err.toString()).isEqualTo(expected);
        return out.toString();
    }

    private Reviewed review(String stage) {
        return new Reviewed(OUT + "/" + stage, storage.toArray(String[]::new));
    }

    private static JsonNode read(S3Server s3, String file) throws IOException {
        return Json.COMPACT.readTree(s3.file("loop/" + file).toFile());
    }

    @Test
    void aModelLearnsFromCorrectedLabelsAndItsChangesReachMlflowAndTheReviews() throws Exception {
        TwoBoxes.write(folder);
        // Workers take absolute paths only, and the command any.
        String clip =
                Path.of("").toAbsolutePath().relativize(folder.resolve(VIDEO)).toString();
        try (S3Server s3 = new S3Server(folder.resolve("s3"));
                RealMlflow mlflow = RealMlflow.start(Files.createDirectory(folder.resolve("mlflow")))) {
            storage = List.of(
                    "storage.endpoint=" + s3.endpoint(),
                    "storage.pathStyle=true",
                    "storage.scratch=" + folder.resolve("scratch"));
            succeed(Map.of(), "label", clip, "--out", OUT + "/labels", "--end", "8f", "--count=2");
            try (Reviewed labels = review("labels")) {
                labels.edit(new Edit.Name("box"), VIDEO, 1);
            }

            String printed = run(
                    ExitCode.MODEL_FAILED_CHECK,
                    Map.of(),
                    "self-train",
                    clip,
                    "--out",
                    OUT,
                    "--end",
                    "8f",
                    "--count=2",
                    "--json",
                    "--set=training.steps=20",
                    "--set=rounds.minScore=0.99",
                    "--set=training.batch=2",
                    "--set=network.height=96",
                    "--set=network.width=128");

            SelfTrainResult result =
                    Json.COMPACT.readValue(printed.substring(printed.indexOf("{\"state\"")), SelfTrainResult.class);
            assertThat(read(s3, SelfTrainStage.TRAIN.folder() + "/model/model.json")
                            .get("initialWeights")
                            .asText())
                    .contains("flowcut-instances")
                    .doesNotContain("DAVIS");
            assertThat(result.dataset().val().videos()).isZero();
            assertThat(result.warnings()).noneMatch(warning -> warning.contains("validation"));
            assertThat(read(s3, "dataset/train.json").get("categories").findValuesAsText("name"))
                    .contains("box");
            assertThat(read(s3, "predicted/run.json").get("labelledBy").asText())
                    .matches("model training/model");
            assertThat(read(s3, "predicted/run.json")
                            .findValue("fixed")
                            .get("count")
                            .asInt())
                    .isEqualTo(2);
            assertThat(s3.keys("loop/predicted/masks/")).hasSize(8);
            Comparison.Counts total = result.comparison().total();
            assertThat(total.keptTracks() + total.droppedTracks())
                    .isPositive()
                    .isEqualTo(result.labels().counts().tracks());
            assertThat(total.keptMasks() + total.droppedMasks())
                    .isEqualTo(result.labels().counts().masks());
            assertThat(printed).containsPattern(" %d +%d  clip".formatted(total.droppedMasks(), total.keptMasks()));
            JsonNode compared = read(s3, "comparison.json").at("/videos/0");
            assertThat(Json.COMPACT.treeToValue(compared.get("counts"), Comparison.Counts.class))
                    .isEqualTo(total);

            assertThat(compared.at("/advice/use").asText()).isEqualTo("labels");
            assertThat(printed).contains("labels     clip: they include manual work", "the model fails its check");
            assertThat(s3.keys("loop/mirrored/masks/")).hasSize(8);
            assertThat(s3.file("loop/dataset/pseudo-labels.png")).isNotEmptyFile();
            assertChanged("labels", "dropped", compared);
            assertChanged("predicted", "added", compared);

            succeed(Map.of(Tracking.URI_VARIABLE, mlflow.uri()), "tracking", "push", OUT);
            assertNested(mlflow.runs("flowcut"), total);
            JsonNode registered = mlflow.get("/api/2.0/mlflow/registered-models/get?name=flowcut")
                    .get("registered_model");
            assertThat(registered.get("latest_versions")).hasSize(1);
            assertThat(registered.path("aliases"))
                    .as("a model that fails its check is no champion")
                    .isEmpty();
        }
    }

    @Test
    void theModelOfASceneLearnsFromAPackedSampleAndPredictsAllVideos() throws IOException {
        TwoBoxes.write(folder);
        Path out = folder.resolve("sampled");
        storage = List.of("storage.scratch=" + folder.resolve("scratch"));

        String printed = run(
                ExitCode.MODEL_FAILED_CHECK,
                Map.of(),
                "self-train",
                folder.resolve(VIDEO).toString(),
                folder.resolve("copy").toString(),
                "--out=" + out,
                "--count=2",
                "--scene",
                "--sample=1",
                "--layout=packed",
                "--set=training.steps=2");

        assertThat(StoredSummary.in(out.resolve("labels")).orElseThrow().byId()).containsOnlyKeys(VIDEO);
        assertThat(StoredSummary.in(out.resolve("predicted")).orElseThrow().byId())
                .containsOnlyKeys(VIDEO, "copy");
        assertThat(printed)
                .as("two steps teach nothing")
                .contains("the model fails its check", "neither    copy", "samples these first: copy");
    }

    /** The review finds the store by itself, and has the same tracks as the comparison. */
    private void assertChanged(String stage, String change, JsonNode compared) throws Exception {
        try (Reviewed labels = review(stage)) {
            Reviewed.await(
                    "the tracks", () -> labels.state().at("/changes/unread").asInt() == 0);
            JsonNode changes = labels.state().get("changes");
            assertThat(changes.get("compared").asText()).isEqualTo(change);
            assertThat(changes.at("/videos/0/tracks")
                            .valueStream()
                            .filter(track -> track.get("unmatched").asDouble() > 0.5)
                            .map(track -> track.get("id")))
                    .containsExactlyInAnyOrderElementsOf(compared.get(change));
        }
    }

    private static void assertNested(JsonNode runs, Comparison.Counts total) {
        JsonNode parent = runs.valueStream()
                .filter(run -> run.at("/info/run_name").asText().equals("self-train loop"))
                .findFirst()
                .orElseThrow();
        assertThat(runs.findValuesAsText("status")).containsOnly("FINISHED");
        assertThat(value(parent, "metrics", "comparison/keptMasks").asLong()).isEqualTo(total.keptMasks());
        assertThat(value(parent, "metrics", "pseudoLabels/confirmed").asLong()).isPositive();
        assertThat(value(parent, "metrics", "check/useLabels").asLong()).isOne();
        assertThat(value(parent, "metrics", "curves/loss").asDouble()).isPositive();
        assertThat(value(parent, "tags", "mlflow.note.content").asText()).contains(OUT, "/runs/");
        assertThat(value(parent, "tags", "flowcut.failure").isMissingNode()).isTrue();
        assertThat(parent.at("/outputs/model_outputs")).hasSize(1);
        assertThat(parent.at("/inputs/dataset_inputs").size()).isGreaterThanOrEqualTo(2);
        assertThat(runs.valueStream()
                        .filter(run -> value(run, "tags", "mlflow.parentRunId").equals(parent.at("/info/run_id")))
                        .map(run -> value(run, "tags", "mlflow.source.name").asText()))
                .containsExactly(
                        "flowcut label", "flowcut label", "flowcut assemble", "flowcut train", "flowcut label");
    }

    private static JsonNode value(JsonNode run, String kind, String key) {
        return run.get("data")
                .path(kind)
                .valueStream()
                .filter(one -> one.get("key").asText().equals(key))
                .map(one -> one.get("value"))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}
