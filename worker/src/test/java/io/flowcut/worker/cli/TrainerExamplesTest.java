package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.worker.service.StandardPipeline;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ultralytics and the manual's example train at a tiny size, and compete with a model that was trained elsewhere in a real registry. */
@Tag("slow")
class TrainerExamplesTest extends CommandTest {

    private final String name = "examples-" + UUID.randomUUID();

    private JsonNode command(String line) throws IOException {
        out.getBuffer().setLength(0);
        succeed(Stream.of((line + " --json").split(" "))
                .map(word -> word.startsWith("./") ? path(word.substring(2)) : word)
                .toArray(String[]::new));
        return Json.COMPACT.readTree(out.toString().lines().toList().getLast());
    }

    @Test
    void modelsOfAllKindsCompeteAndPredictByTheirRegisteredName() throws Exception {
        RealMlflow mlflow = RealMlflow.shared();
        environment = Map.of(
                Tracking.URI_VARIABLE,
                mlflow.uri(),
                Tracking.EXPERIMENT_VARIABLE,
                name,
                "FLOWCUT_MODELS_CACHE",
                path("cache"),
                "FLOWCUT_MODELS_PYTHON",
                MakersPython.python("FLOWCUT_DETECTORS_PYTHON"));
        pipeline = new StandardPipeline(environment);
        succeed("generate", "--clips=2", "--seed=5", "--frames=6", "--size=96x64", "--out", path("labels"));
        succeed("dataset", "assemble", path("labels"), "--out", path("data"));
        String train = "train --data ./data --register " + name + " --trainer ";

        JsonNode yolo =
                command(train + "yolo11n-seg.yaml --out ./yolo --param epochs=2 --param imgsz=64 --param batch=3");
        assertThat(yolo.get("steps").asInt()).isEqualTo(2);
        assertThat(json("yolo/model/card.json").at("/detector/masks").asBoolean())
                .isTrue();

        assertThat(yolo.get("warnings").toString()).contains("has learned next to nothing");
        mlflow.post(
                "/api/2.0/mlflow/registered-models/alias",
                "{\"name\":\"" + name + "\",\"alias\":\"champion\",\"version\":\"1\"}");

        JsonNode own = command(train + "../docs/examples/torch_trainer.py --out ./own --param epochs=3");
        assertThat(own.at("/contest/championVersion").asText()).isEqualTo("1");

        JsonNode entered = command("models register ./yolo/model/best.pt --data ./data --name " + name);
        assertThat(entered.at("/registered/0").asText()).isEqualTo("models:/" + name + "/3");
        assertThat(entered.at("/contest/segments").asInt())
                .isEqualTo(json("data/statistics.json").at("/val/segments").asInt());

        JsonNode uncompared = command("models register ./yolo/model/detector.onnx --name " + name);
        assertThat(uncompared.get("warnings").toString()).contains("no --data was given");

        JsonNode runs = mlflow.runs(name);
        assertThat(runs.findValuesAsText("run_name"))
                .filteredOn(run -> run.startsWith("train"))
                .hasSize(2);
        assertThat(runs.toString())
                .contains("trainer.params.epochs", "trainer.sha256", "train/seg_loss", "ultralytics 8.");
        Files.copy(folder.resolve("yolo/model/detector.onnx"), folder.resolve("exported.onnx"));
        command("predict ./labels/frames/seed5-00000 --model ./exported.onnx --out ./exported");
        assertThat(json("exported/run.json").get("labelledBy").asText()).startsWith("detector exported-");
        for (int version = 1; version <= 4; version++) {
            command("predict ./labels/frames/seed5-00000 --model models:/" + name + "/" + version + " --out ./"
                    + version);
            assertThat(json(version + "/run.json").get("labelledBy").asText()).contains(name + " version " + version);
        }
    }
}
