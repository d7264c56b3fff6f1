package io.flowcut.worker.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.Resources;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.testing.TinyModels;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.worker.config.Preset;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.workflows.config.NetworkConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The presets of the paper's three stages. That for a GPU gets tiny networks in the place of RAFT, DINO and ResNet-50. */
class PaperExperimentTest {

    private static final List<String> TINY = List.of(
            "flow.model=raft",
            "flow.maxSide=96",
            "features.model=vit",
            "features.size=64x96",
            "network.backbone=tiny",
            "network.height=32",
            "network.width=64",
            "network.queries=4",
            "training.steps=1",
            "training.batch=1",
            "training.accumulation=1");

    private static final String METRIC = "ytvis/agnostic/AP";

    @TempDir
    Path folder;

    private final Map<String, String> environment = new HashMap<>();

    private TrainingProgram.Run run(String command) {
        List<String> arguments = Stream.of(command.split(" "))
                .map(word -> word.replace("./", folder + "/"))
                .toList();
        return TrainingProgram.run(environment, new StandardPipeline(environment), arguments);
    }

    private void succeed(String command) {
        TrainingProgram.Run run = run(command);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    private JsonNode json(String file) throws IOException {
        return Json.COMPACT.readTree(folder.resolve(file).toFile());
    }

    /** The generated clips in that layout, with a class for each object. */
    private void asYouTubeVis() throws IOException {
        Path train = Files.createDirectories(folder.resolve("ytvis/train"));
        Files.createSymbolicLink(train.resolve("JPEGImages"), folder.resolve("clips/frames"));
        ObjectNode truth = (ObjectNode) json("clips/annotations.json");
        ArrayNode categories = truth.putArray("categories");
        for (JsonNode track : truth.get("annotations")) {
            int id = categories.size() + 1;
            categories.addObject().put("id", id).put("name", "class " + id);
            ((ObjectNode) track).put("category_id", id);
        }
        Json.COMPACT.writeValue(train.resolve("instances.json").toFile(), truth);
    }

    @ParameterizedTest
    @EnumSource(names = {"PAPER_EXPERIMENT", "PAPER_CPU"})
    void eachSettingSaysWhereItsValueComesFrom(Preset preset) throws IOException {
        assertThat(Resources.readLines(Resources.getResource("presets/" + preset + ".yaml"), StandardCharsets.UTF_8))
                .filteredOn(line -> line.startsWith(" "))
                .hasSize(preset.settings().size())
                .allMatch(line -> line.matches(".* # (paper|related: |ours).*"));
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void oneCommandRunsAllStagesAsOneRunToWhichEvaluationsAddTheirMetrics() throws Exception {
        RealMlflow mlflow = RealMlflow.shared();
        TinyModels.create(folder.resolve("models"));
        succeed("generate --clips 1 --objects 2 --frames 6 --size 96x64 --out ./clips");
        asYouTubeVis();
        environment.put(Tracking.URI_VARIABLE, mlflow.uri());
        environment.put("MLFLOW_EXPERIMENT_NAME", "paper");
        environment.put("FLOWCUT_MODELS_CACHE", folder.resolve("models").toString());
        environment.put("FLOWCUT_STORAGE_SCRATCH", folder.resolve("scratch").toString());
        String experiment =
                "self-train ./ytvis/train/JPEGImages --preset paper-experiment --register= --out ./out --set "
                        + String.join(" --set ", TINY);

        assertThat(run(experiment).err()).contains("network.weights: cutler-r50");
        assertThat(folder.resolve("out/labels"))
                .as("missing weights are noticed at once")
                .doesNotExist();

        succeed(experiment + " --set network.weights=");
        succeed("predict ./clips/frames --preset paper-experiment --model ./out/training/model --out ./out/other --set "
                + String.join(" --set ", TINY));
        // Exact masks take the place of those of the untrained model.
        Files.write(
                folder.resolve("out/other/annotations.json"),
                Files.readAllBytes(folder.resolve("clips/annotations.json")));
        for (String stage : List.of("labels", "predicted", "other")) {
            succeed("evaluate ytvis --gt ./ytvis/train/instances.json --pred ./out/" + stage + "/annotations.json");
        }

        assertThat(json("out/labels/run.json").get("steps").findValuesAsText("step"))
                .contains("flow", "features", "ncut", "crf");
        assertThat(json("out/dataset/train.json").get("annotations").findValues("segmentations"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(
                        json("out/labels/segments.json").get("annotations").findValues("segmentations"));
        NetworkConfig network =
                ModelDescription.read(folder.resolve("out/training/model")).network();
        assertThat(network.published()).isTrue();
        assertThat(List.of(network.channels(), network.encoderLayers(), network.layers()))
                .containsExactly(256, 6, 9);
        assertThat(mlflow.runs("paper"))
                .filteredOn(run -> run.at("/info/run_name").asText().startsWith("self-train"))
                .singleElement()
                .satisfies(run -> {
                    assertThat(run.at("/info/status").asText()).isEqualTo("FINISHED");
                    assertThat(run.at("/data/metrics").findValuesAsText("key"))
                            .contains("labels/" + METRIC, "predicted/" + METRIC, "other/" + METRIC);
                    Map<String, Double> metrics = run.at("/data/metrics")
                            .valueStream()
                            .collect(Collectors.toMap(
                                    one -> one.get("key").asText(),
                                    one -> one.get("value").asDouble()));
                    assertThat(metrics.get("other/" + METRIC)).isCloseTo(1, within(1e-9));
                    assertThat(metrics.get("other/ytvis/AP")).as("with classes").isLessThan(0.6);
                    assertThat(Path.of("../docs/paper.md")).content().contains("`predicted/" + METRIC + "`");
                });
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void theRecipeForACpuNeedsNoModelShowsItsStagesAndKeepsAnArena() throws IOException {
        environment.put("FLOWCUT_MODELS_CACHE", folder.resolve("empty").toString());
        environment.put("FLOWCUT_STORAGE_SCRATCH", folder.resolve("scratch").toString());
        Files.writeString(
                folder.resolve("arena.yaml"),
                "all:\n  size: 160x96\n  scale: 40cm/160\n  regions:\n    cage: 0,0,156,96\n");
        String recipe = " --preset paper-cpu --set features.size=fit140";

        succeed("demo --frames 4 --objects 1 --size 160x96 --out ./demo" + recipe);
        succeed(
                "self-train ./demo/demo-clip/frames --arena ./arena.yaml --set training.steps=1 --set training.batch=1 --set assembly.minScore=0 --set features.flowImage=true --out ./out"
                        + recipe);
        succeed("export ./out/labels --format table --out ./tables");

        assertThat(folder.resolve("demo/report.html")).content().containsOnlyOnce("<section id=\"method\">");
        assertThat(TrackEvaluation.of(folder.resolve("demo/demo-clip/masks"), folder.resolve("demo/masks/demo-clip"))
                        .meanJ())
                .isGreaterThan(0.5);
        assertThat(ModelDescription.read(folder.resolve("out/training/model"))
                        .network()
                        .head())
                .isEqualTo("random");
        assertThat(folder.resolve("tables/tracks.csv")).content().contains(",cm,", "cage");
        assertThat(folder.resolve("out/predicted/arena.yaml")).hasSameBinaryContentAs(folder.resolve("arena.yaml"));
    }
}
