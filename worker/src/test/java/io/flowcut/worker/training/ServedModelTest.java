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
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Models are trained, and then run in FlowCut, in Python's ONNX Runtime, as MLflow's Python function and behind its REST server. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ServedModelTest {
    private static final String CHAMPION = "models:/flowcut@champion";

    @TempDir
    Path folder;

    private static RealMlflow mlflow;

    private RedBoxes boxes;

    @BeforeAll
    static void start() throws Exception {
        mlflow = RealMlflow.shared();
    }

    @BeforeEach
    void writeDataset() throws IOException {
        boxes = RedBoxes.local(folder, new LocalStorage(new MemoryStore()), 4, 2)
                .named("red", "blue <box>")
                .write(2);
        AssembledFolder.describe(folder.resolve("dataset"));
    }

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
        Map<String, String> environment = Map.of(Tracking.URI_VARIABLE, mlflow.uri());
        succeed(
                environment,
                "train --data ./dataset --out ./training",
                "training.steps=100",
                "training.batch=2",
                "network.height=" + RedBoxes.HEIGHT,
                "network.width=" + RedBoxes.WIDTH);
        succeed(
                environment,
                "predict ./video1 --model " + CHAMPION + " --out ./predicted",
                "prediction.rate=1000",
                "crf.enabled=false");

        JsonNode labels = Json.COMPACT.readTree(
                folder.resolve("predicted/annotations.json").toFile());
        assertThat(labels.get("categories").findValuesAsText("name")).containsExactly("red", "blue <box>");
        assertThat(labels.get("annotations").findValuesAsText("category_id")).containsExactlyInAnyOrder("1", "2");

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
            // The inputs of the backbone differ in their last digits. FlowCut rounds the resized frame to bytes, which
            // the graph does not, and Python has another version of ONNX Runtime. The 8-bit backbone enlarges any such
            // difference. Of 16 masks of about 490 pixels, either cause alone changed up to 16 or 20 pixels, and
            // both together gave an IoU of 0.969 to 1. Without either, one pixel differed in all, and with a backbone
            // in
            // floats the rounding changed none.
            assertThat(served.get(way).findValues("iou")).as(way).allMatch(iou -> iou.asDouble() > 0.95);
        }
    }

    @Test
    void theOtherFamiliesLoadInMlflowAndRoundsOfLearningLeaveNoRunAtWork() throws Exception {
        String[] brief = {"training.steps=2", "training.batch=1", "network.height=32", "network.width=32"};
        succeed(Map.of(), "train --data ./dataset --out ./offline --preset tiny --register=", brief);

        Map<String, String> environment =
                Map.of(Tracking.URI_VARIABLE, mlflow.uri(), "MLFLOW_EXPERIMENT_NAME", "learning");
        for (int frame = 0; frame < 2; frame++) {
            BufferedImage mask = new BufferedImage(RedBoxes.WIDTH, RedBoxes.HEIGHT, BufferedImage.TYPE_BYTE_GRAY);
            mask.getRaster()
                    .setDataElements(
                            0,
                            0,
                            RedBoxes.WIDTH,
                            RedBoxes.HEIGHT,
                            boxes.box(0, frame).pixels());
            Path file = Files.createDirectories(folder.resolve("first/video0")).resolve("%05d.png".formatted(frame));
            ImageIO.write(mask, "png", file.toFile());
            succeed(environment, "label ./video0 --out ./learning --learn-from ./first", brief);
        }
        JsonNode runs = mlflow.runs("learning");
        assertThat(runs.findValuesAsText("value"))
                .anyMatch(text -> text.contains("The labelled frames: "))
                .noneMatch(text -> text.contains("comparison.png"));
        assertThat(runs.findValuesAsText("status")).containsOnly("FINISHED");
        List<JsonNode> trainings = runs.valueStream()
                .filter(run -> run.at("/info/run_name").asText().matches("train .* segments"))
                .toList();
        assertThat(trainings)
                .hasSize(2)
                .allSatisfy(run ->
                        assertThat(run.at("/data/tags").findValuesAsText("key")).contains("mlflow.parentRunId"));

        JsonNode outputs = ReadBack.run(
                mlflow.python(),
                folder,
                "load_models.py",
                mlflow.uri(),
                folder.resolve("video0/00000.png").toString(),
                folder.resolve("offline/model").toString(),
                folder.resolve("learning/learned/training/model").toString(),
                "runs:/" + trainings.get(0).at("/info/run_id").asText() + "/model");
        assertThat(outputs)
                .extracting(JsonNode::asText)
                .containsExactly("scores maskLogits", "scores labels classes", "scores labels classes");
    }
}
