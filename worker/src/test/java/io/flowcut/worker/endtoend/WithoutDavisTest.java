package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.worker.service.ProgramProcess;
import io.flowcut.workflows.request.SelfTrainStage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program runs with empty files in the place of all weights that learned from DAVIS, so that any use of them fails. */
@Tag("slow")
@Tag("extended")
class WithoutDavisTest {
    @TempDir
    Path folder;

    @Test
    void oneSettingLabelsTrainsAndPredictsWithoutAnyWeightThatLearnedFromDavis() throws Exception {
        for (String file : List.of(
                "objectness/model.onnx", "fusion/model.onnx", "instances/model.onnx", "instances/model.safetensors")) {
            Path empty = folder.resolve("weights/model/" + file);
            Files.createDirectories(empty.getParent());
            Files.createFile(empty);
        }
        String clip = Outputs.clip(folder.resolve("clip"), 24).toString();

        try (ProgramProcess usual = start("label", List.of("label", clip))) {
            assertThat(usual.waitFor(120)).isEqualTo(1);
            assertThat(usual.err()).contains("objectness/model.onnx");
        }
        try (ProgramProcess without = start(
                "self-train",
                List.of(
                        "self-train",
                        clip,
                        "--set=features.model=no-davis",
                        "--set=training.steps=2",
                        "--set=assembly.confirm=false"))) {
            assertThat(without.waitFor(300)).as(without.err()).isZero();
        }
        assertThat(folder.resolve("self-train/labels/run.json")).content().contains("flowcut-open-objectness");
        assertThat(folder.resolve("self-train/predicted/annotations.json")).isNotEmptyFile();
        assertThat(folder.resolve("self-train/" + SelfTrainStage.TRAIN.folder() + "/model/model.json"))
                .content()
                .contains("flowcut-open-instances")
                .doesNotContain("DAVIS");

        // A model keeps its backbone, whatever the settings of the training that starts from it.
        Path loop = folder.resolve("self-train");
        String dataset = "--data=" + loop.resolve(SelfTrainStage.ASSEMBLE.folder());
        String start = "--set=network.weights=" + loop.resolve(SelfTrainStage.TRAIN.folder() + "/model");
        assertTrainsWithoutDavis("further", dataset, start);
        assertTrainsWithoutDavis("tiny", dataset, "--preset=tiny", "--set=features.model=no-davis");
    }

    private void assertTrainsWithoutDavis(String name, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("train", "--set=training.steps=2"));
        arguments.addAll(List.of(options));
        try (ProgramProcess training = start(name, arguments)) {
            assertThat(training.waitFor(300)).as(training.err()).isZero();
        }
        assertThat(folder.resolve(name + "/model/model.json")).content().doesNotContain("DAVIS");
    }

    /** @param name of its output */
    private ProgramProcess start(String name, List<String> command) {
        List<String> arguments = new ArrayList<>(command);
        arguments.add("--out=" + folder.resolve(name));
        return ProgramProcess.start(
                folder, name, Map.of("JDK_JAVA_OPTIONS", "-Xbootclasspath/a:" + folder.resolve("weights")), arguments);
    }
}
