package io.flowcut.activities.models.store.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.models.python.Interpreter;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.install.ModelTrial.Comparison;
import io.flowcut.activities.testing.ExportedModels;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FlowConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real architectures with random weights, exported by export_models.py: Java's engines give torch's outputs. */
@Tag("slow")
@Tag("extended")
class ExportedModelsTest {
    @ParameterizedTest
    @ValueSource(strings = {"dino-vits8", "dinov2-vits14", "dinov3-vits16", "raft-small", "raft-large"})
    void bothEnginesGiveTorchsOutputAtTwoSizes(String model) {
        Path folder = ExportedModels.beside(
                model,
                "model",
                "export_models.py",
                model,
                "--random-weights",
                "--format",
                "torchscript",
                "onnx",
                "--out");
        for (ModelFolder.Engine engine : List.of(ModelFolder.Engine.PYTORCH, ModelFolder.Engine.ONNX_RUNTIME)) {
            boolean onnx = engine == ModelFolder.Engine.ONNX_RUNTIME;
            ModelFolder exported = ModelFolder.open(folder.resolve(onnx ? "model-onnx" : "model"));
            exported.checkDigest();
            assertThat(exported.engine()).isEqualTo(engine);
            assertThat(exported.card().origin().randomSeed()).hasValue(1);
            List<Comparison> comparisons = new ModelTrial(
                            "cpu", FlowConfig.DEFAULT, FeaturesConfig.DEFAULT, Interpreter.DEFAULT)
                    .compare(exported);
            assertThat(comparisons).hasSize(2).allMatch(comparison -> comparison.difference() < 1e-3);
        }
    }
}
