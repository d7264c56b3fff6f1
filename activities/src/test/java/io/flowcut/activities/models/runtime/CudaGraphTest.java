package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.offset;

import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.NodeProto;
import ai.onnx.proto.OnnxMl.TensorProto;
import com.google.common.io.Resources;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ShippedModel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CudaGraphTest {
    @TempDir
    Path folder;

    private final OnnxGraph graph = new OnnxGraph("test");

    private static Tensor random(long... shape) {
        int size = (int) Arrays.stream(shape).reduce(1, Math::multiplyExact);
        return new Tensor(shape, Layer.Start.normal(1).values(new SplittableRandom(1), size));
    }

    private void assertSameWhenRewritten(ModelProto model, Tensor... inputs) throws IOException {
        Path file = Files.write(folder.resolve("model.onnx"), model.toByteArray());
        List<Tensor> expected = CudaGraphs.run(file, loaded -> loaded.run(List.of(inputs)));
        List<Tensor> found = CudaGraphs.run(CudaGraphs.rewritten(file), loaded -> loaded.run(List.of(inputs)));
        for (int i = 0; i < expected.size(); i++) {
            assertThat(found.get(i).shape()).isEqualTo(expected.get(i).shape());
            assertThat(found.get(i).values()).containsExactly(expected.get(i).values(), offset(1e-3f));
        }
    }

    @Test
    void theTableIsThatOfTheOnnxRuntimeInUse() throws IOException {
        assertThat(Resources.toString(Resources.getResource(getClass(), CudaKernels.TABLE), StandardCharsets.UTF_8))
                .contains("onnxruntime-gpu " + new Engines(1).version(Engines.ONNX_RUNTIME) + ",");
    }

    /** The CUDA provider itself, with stubs for NVIDIA's libraries, finds no kernel for these nodes. */
    @Test
    void theTableFindsTheNodesOfTheStoredBackboneThatHaveNoKernel() throws IOException {
        assertThat(CudaKernels.missing(ModelProto.parseFrom(ShippedModel.OBJECTNESS.read())))
                .containsOnly(
                        entry("DynamicQuantizeLinear (opset 20, float)", 28),
                        entry("Equal (opset 20, int64)", 1),
                        entry("MatMulInteger (opset 20, uint8)", 28),
                        entry("ReduceMax (opset 20, float)", 28));
    }

    @Test
    void cudaHasAKernelForEachNodeOfTheShippedNetworks() throws IOException {
        for (ShippedModel model : ShippedModel.ALL) {
            assertThat(CudaKernels.missing(CudaGraph.of(ModelProto.parseFrom(model.read()))))
                    .as(model.card().name())
                    .isEmpty();
        }
    }

    @Test
    @Tag("slow")
    void theInstanceNetworkGivesTheSameWhenRewritten() throws IOException {
        assertSameWhenRewritten(
                ModelProto.parseFrom(ShippedModel.INSTANCES.read()), random(1, 3, 160, 160), random(1, 100, 384));
    }

    @ParameterizedTest
    @CsvSource({"9, 14", "40, 64", "23, 31", "23, 5"})
    void matrixProductsResizeABatchAsTheOperatorDoes(int height, int width) throws IOException {
        graph.output("y", graph.floatInput("x", "batch", 3, "h", "w").resize(height, width), "batch", 3, height, width);

        assertThat(CudaGraph.of(graph.model()).getGraph().getNodeList())
                .extracting(NodeProto::getOpType)
                .doesNotContain("Resize");
        assertSameWhenRewritten(graph.model(), random(2, 3, 23, 31));
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 22})
    void aUsersGraphOfANewOpsetGivesTheSameInAnOlderOne(int opset) throws IOException {
        Value x = graph.floatInput("x", 1, 2, 4, 2);
        long[] ones = {1, 1};
        Value y = x.apply("Gelu", Map.of("approximate", "tanh"))
                .apply("Gelu", Map.of("approximate", "none"))
                .apply("GridSample", Map.of("mode", "linear"), x)
                .apply("AveragePool", Map.of("kernel_shape", new long[] {2, 2}, "dilations", ones))
                .apply("Cast", Map.of("to", TensorProto.DataType.FLOAT_VALUE, "saturate", 1))
                // The provider lacks this one from opset 20 on.
                .apply("ReduceMax", Map.of("noop_with_empty_axes", 1));
        graph.output("y", y, 1, 2, 1, 3);
        ModelProto.Builder model = graph.model().toBuilder().setProducerName("pytorch");
        model.getOpsetImportBuilder(0).setVersion(opset);

        assertSameWhenRewritten(model.build(), random(1, 2, 4, 2));
    }

    @Test
    void aGraphThatNeedsItsOpsetStaysAndItsNodesAreNamed() {
        Value x = graph.floatInput("x", 4);
        graph.output(
                "y",
                x.apply("Pad", Map.of("mode", "wrap"), graph.integers(1, 1)).apply("ReduceMax"),
                1);
        graph.write(folder.resolve("wrap.onnx"));
        OnnxGraph other = new OnnxGraph("any");
        Value any = other.floatInput("x", 4).apply("Greater", other.constant(0)).apply("ReduceMax");
        other.output("y", any.toFloat(), 1);
        other.write(folder.resolve("any.onnx"));

        assertThat(CudaKernels.leftOnCpu(folder.resolve("wrap.onnx")))
                .containsOnly(entry("ReduceMax (opset 20, float)", 1));
        assertThat(CudaKernels.leftOnCpu(folder.resolve("any.onnx")))
                .containsOnly(entry("ReduceMax (opset 20, bool)", 1));
    }
}
