package io.flowcut.worker.training;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.training.input.RedBoxes;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.worker.training.TrainingProgram.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A model with classes is trained and registered, and then runs in FlowCut, in Python's ONNX Runtime and behind MLflow's REST server. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ServedModelTest {
    private static final String CHAMPION = "models:/flowcut@champion";

    @TempDir
    Path folder;

    private void succeed(Map<String, String> environment, String command, String... settings) {
        List<String> arguments = new ArrayList<>();
        for (String word : command.split(" ")) {
            arguments.add(
                    word.startsWith("./") ? folder.resolve(word).normalize().toString() : word);
        }
        Stream.concat(Stream.of(settings), Stream.of("storage.scratch=" + folder.resolve("scratch")))
                .forEach(setting -> arguments.addAll(List.of("--set", setting)));
        Run run = TrainingProgram.run(environment, new StandardPipeline(environment), arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
    }

    @Test
    void allThreeFindTheSameInstances() throws Exception {
        try (RealMlflow mlflow = RealMlflow.start(Files.createDirectory(folder.resolve("mlflow")))) {
            RedBoxes.local(folder, new LocalStorage(new MemoryStore()), 4, 2)
                    .named("red", "blue <box>")
                    .write(2);
            AssembledFolder.describe(folder.resolve("dataset"));
            Map<String, String> environment = Map.of(Tracking.URI_VARIABLE, mlflow.uri());
            succeed(
                    environment,
                    "train --data ./dataset --out ./training",
                    "training.steps=100",
                    "training.batch=2",
                    "network.height=" + RedBoxes.HEIGHT,
                    "network.width=" + RedBoxes.WIDTH);
            succeed(environment, "predict ./video1 --model " + CHAMPION + " --out ./predicted", "prediction.rate=1000");

            JsonNode labels = Json.COMPACT.readTree(
                    folder.resolve("predicted/annotations.json").toFile());
            assertThat(labels.get("categories").findValuesAsText("name")).containsExactly("red", "blue <box>");
            assertThat(labels.get("annotations").findValuesAsText("category_id"))
                    .containsExactlyInAnyOrder("1", "2");

            JsonNode served = ReadBack.run(
                    mlflow.python(),
                    folder,
                    "serve_model.py",
                    mlflow.uri(),
                    CHAMPION,
                    folder.resolve("video1/00002.png").toString(),
                    folder.resolve("predicted/masks/video1/00002.png").toString());
            assertThat(served.get("flavors").toString()).contains("onnx", "python_function");
            assertThat(served.get("requirements").toString()).contains("onnxruntime");
            for (String way : List.of("onnxruntime", "pyfunc", "rest")) {
                assertThat(served.get(way).findValuesAsText("class"))
                        .as(way)
                        .containsExactlyInAnyOrder("red", "blue <box>");
                assertThat(served.get(way).findValues("iou")).as(way).allMatch(iou -> iou.asDouble() > 0.99);
            }
        }
    }
}
