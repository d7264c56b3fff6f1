package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.testing.Npy;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TinyModels;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelRuntimeTest {
    @TempDir
    Path root;

    private ModelCache cache;

    @BeforeEach
    void models() {
        cache = TinyModels.create(root);
    }

    private ModelRuntime runtime() {
        return new ModelRuntime(cache, "auto", 0);
    }

    private static Tensor golden(String name) {
        Npy array = Npy.read(TestData.golden("vit").resolve(name));
        return new Tensor(Arrays.stream(array.shape()).asLongStream().toArray(), array.floats());
    }

    @ParameterizedTest
    @ValueSource(strings = {"vit", "vit-onnx"})
    void runsOneModelForSeveralActivitiesAtATime(String name) throws InterruptedException, ExecutionException {
        ExecutorService activities = Executors.newFixedThreadPool(4);
        try (ModelRuntime runtime = runtime()) {
            List<Future<Tensor>> results = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                String input = "case" + i % 3 + "_image.npy";
                results.add(activities.submit(() -> {
                    try (Model<Graph> model = Architectures.open(runtime, name, ModelCard.Kind.FEATURES, Graph.class)) {
                        return model.run(
                                "an image",
                                graph -> graph.run(List.of(golden(input))).get(0));
                    }
                }));
            }
            for (int i = 0; i < 12; i++) {
                Tensor expected = golden("case" + i % 3 + "_keys.npy");
                float[] actual = results.get(i).get().values();
                for (int k = 0; k < actual.length; k++) {
                    assertThat(actual[k]).isCloseTo(expected.values()[k], within(1e-4f));
                }
            }
        } finally {
            activities.shutdownNow();
        }
    }

    @Test
    void saysWhatRunsWhere() {
        try (ModelRuntime runtime = new ModelRuntime(cache, "cpu", 1)) {
            assertThat(runtime.describe(cache.find("vit-onnx")))
                    .startsWith("features: vit-onnx (tiny-vit, random weights, ")
                    .endsWith(") on cpu, OnnxRuntime 1.26.0, fp32, 1 threads");
        }
    }

    @Test
    void identitiesTellModelsApartWithoutLoadingThem() {
        try (ModelRuntime runtime = runtime();
                Model<Graph> one = Architectures.open(runtime, "vit", ModelCard.Kind.FEATURES, Graph.class);
                Model<Graph> again = Architectures.open(
                        runtime, root.resolve("vit").toString(), ModelCard.Kind.FEATURES, Graph.class);
                Model<Graph> other = Architectures.open(runtime, "vit-onnx", ModelCard.Kind.FEATURES, Graph.class)) {
            assertThat(one.identity()).isEqualTo(again.identity()).contains("-fp32-PyTorch");
            assertThat(other.identity()).isNotEqualTo(one.identity()).contains("-fp32-OnnxRuntime");
        }
    }

    @Test
    void refusesWhatIsMissingOrOfAnotherKind() {
        try (ModelRuntime runtime = runtime()) {
            assertThatThrownBy(() -> Architectures.open(runtime, "absent", ModelCard.Kind.FLOW, Graph.class))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageStartingWith("model absent: not in " + root)
                    .extracting(thrown -> ((FlowCutException) thrown).type())
                    .isEqualTo(ErrorType.MISSING_MODEL);
            assertThatThrownBy(() -> Architectures.open(runtime, "vit", ModelCard.Kind.FLOW, Graph.class))
                    .hasMessage(root.resolve("vit") + ": a model for features, not for flow");
        }
    }

    @Test
    void refusesAModelWhoseFileWasChanged() throws IOException {
        Files.write(root.resolve("vit/model.pt"), new byte[] {1}, StandardOpenOption.APPEND);
        try (ModelRuntime runtime = runtime();
                Model<Graph> model = Architectures.open(runtime, "vit", ModelCard.Kind.FEATURES, Graph.class)) {
            assertThatThrownBy(() -> model.run(
                            "an image",
                            graph -> graph.run(List.of(golden("case0_image.npy")))
                                    .get(0)))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessageContaining("model.pt: SHA-256 is ");
        }
    }

    @Test
    void refusesAGpuThatIsNotThere() {
        assertThatThrownBy(() -> new ModelRuntime(cache, "gpu:99", 0))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith("models.device: gpu:99 is not available: this machine shows ");
    }
}
