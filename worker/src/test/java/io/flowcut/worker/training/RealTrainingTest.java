package io.flowcut.worker.training;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.worker.training.TrainingProgram.Run;
import java.awt.image.BufferedImage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** From generated clips to predictions with the real model, small, on a CPU. */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class RealTrainingTest {

    @TempDir
    Path folder;

    private static Run run(List<String> arguments) {
        Run run = TrainingProgram.run(Map.of(), new StandardPipeline(Map.of()), arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private List<String> train(String out) {
        List<String> arguments = new ArrayList<>(List.of("train", "--json"));
        arguments.addAll(List.of("--data", folder.resolve("data").toString()));
        arguments.addAll(List.of("--out", folder.resolve(out).toString()));
        for (String setting : List.of(
                "training.steps=12",
                "training.batch=1",
                "training.checkpointSteps=3",
                "training.validationSteps=6",
                "training.device=cpu",
                "network.height=64",
                "network.width=96",
                "network.queries=6")) {
            arguments.addAll(List.of("--set", setting));
        }
        return arguments;
    }

    @Test
    void itTrainsValidatesAndPredicts() throws Exception {
        Path truth = folder.resolve("truth");
        run(List.of("generate", "--clips", "4", "--frames", "8", "--size", "96x64", "--out", truth.toString()));
        run(List.of(
                "dataset",
                "assemble",
                truth.toString(),
                "--out",
                folder.resolve("data").toString(),
                "--set",
                "assembly.valShare=0.3",
                "--set",
                "assembly.minScore=0"));
        JsonNode result = new ObjectMapper()
                .readTree(run(train("plain")).out().strip().lines().reduce("", (a, b) -> b));
        assertThat(result.get("ap50").asDouble()).isBetween(0.0, 1.0);

        BufferedImage samples =
                ImageIO.read(folder.resolve("plain/samples/round-1.png").toFile());
        assertThat(samples.getWidth()).isGreaterThan(2 * 320);

        run(List.of(
                "predict",
                "--model",
                folder.resolve("plain").resolve("model").toString(),
                truth.resolve("frames").toString(),
                "--out",
                folder.resolve("predicted").toString()));
        assertThat(Files.readString(folder.resolve("predicted").resolve("annotations.json")))
                .contains("\"videos\"");
    }
}
