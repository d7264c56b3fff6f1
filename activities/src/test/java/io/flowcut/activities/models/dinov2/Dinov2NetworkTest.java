package io.flowcut.activities.models.dinov2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.offset;

import ai.djl.Device;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.models.Architectures;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.runtime.CudaKernels;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Dinov2NetworkTest {
    @TempDir
    Path folder;

    private Dinov2Network load(int atATime) {
        return new Dinov2Network(
                new Engines(1).load(Engines.PYTORCH).newBaseManager(Device.cpu()),
                folder.resolve("model.safetensors"),
                atATime);
    }

    private void copy(String resource, String name) throws IOException {
        try (InputStream in = Dinov2NetworkTest.class.getResourceAsStream("/pretrained/" + resource)) {
            Files.copy(in, folder.resolve(name));
        }
    }

    @ParameterizedTest
    @CsvSource({"dinov2-plain", "dinov2-gated", "dinov2-registers"})
    void cudaHasAKernelForEachNodeOfItsExport(String name) throws IOException {
        copy(name + ".safetensors", "model.safetensors");
        copy(name + ".json", "config.json");
        OnnxGraph graph = new OnnxGraph("backbone");
        try (Dinov2Network network = load(1)) {
            graph.output(
                    "tokens",
                    network.export(graph.floatInput("images", "batch", 3, "h", "w"), 2, 3),
                    "batch",
                    6,
                    "width");
        }
        graph.write(folder.resolve("model.onnx"));

        assertThat(CudaKernels.leftOnCpu(folder.resolve("model.onnx"))).isEmpty();
    }

    /** Two images of another size than that of its training, so that places are interpolated. */
    @ParameterizedTest
    @CsvSource({"dinov2-plain, 1", "dinov2-gated, 1", "dinov2-registers, 1", "dinov2-registers, 2"})
    void computesWhatTheAuthorsLibraryDoes(String name, int atATime) throws IOException {
        copy(name + ".safetensors", "model.safetensors");
        copy(name + ".json", "config.json");
        var arrays = WeightsFile.read(folder.resolve("model.safetensors"));
        Tensor expected = arrays.get("expected");
        try (Dinov2Network network = load(atATime)) {
            Tensor found = network.run(List.of(arrays.get("picture"))).get(0);
            assertThat(found.shape()).isEqualTo(expected.shape());
            assertThat(found.values()).containsExactly(expected.values(), offset(1e-4f));
        }
    }

    @ParameterizedTest
    @CsvSource({"dinov2-plain", "dinov2-gated", "dinov2-registers"})
    void itsOnnxExportComputesTheSameTokens(String name) throws IOException {
        copy(name + ".safetensors", "model.safetensors");
        copy(name + ".json", "config.json");
        var arrays = WeightsFile.read(folder.resolve("model.safetensors"));
        Tensor images = arrays.get("picture");
        Tensor expected = arrays.get("expected");
        int patch = Json.COMPACT
                .readTree(folder.resolve("config.json").toFile())
                .get("patch_size")
                .asInt();
        int rows = images.length(2) / patch;
        int columns = images.length(3) / patch;
        OnnxGraph graph = new OnnxGraph(name);
        OnnxGraph.Value input = graph.bytesInput("zero", 1).toFloat().add(graph.constant(images));
        try (Dinov2Network network = load(1)) {
            graph.output("tokens", network.export(input, rows, columns), "batch", "patches", "width");
        }
        graph.write(folder.resolve("model.onnx"));
        try (Network<Graph> exported = Runtimes.CPU.network(name, folder.resolve("model.onnx"))) {
            float[] found =
                    exported.run(name, one -> one.run(new byte[1], 1)).get(0).values();
            int each = rows * columns * expected.length(2);
            int all = expected.length(1) * expected.length(2);
            for (int image = 0; image < images.length(0); image++) {
                assertThat(Arrays.copyOfRange(found, image * each, (image + 1) * each))
                        .containsExactly(
                                Arrays.copyOfRange(expected.values(), (image + 1) * all - each, (image + 1) * all),
                                offset(1e-4f));
            }
        }
    }

    @Test
    void namesTheNetworksThatItKnowsWhenItIsGivenAnother() throws IOException {
        Files.writeString(folder.resolve("config.json"), "{\"model_type\": \"bert\"}");
        assertThatThrownBy(() -> Architectures.of(folder.resolve("config.json")))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining(
                        "config.json: the network is bert, which FlowCut does not know; it knows dinov2,");
    }
}
