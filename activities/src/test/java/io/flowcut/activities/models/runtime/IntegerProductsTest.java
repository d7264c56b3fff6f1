package io.flowcut.activities.models.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.NodeProto;
import ai.onnx.proto.OnnxMl.TensorProto;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.objects.Embedding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IntegerProductsTest {
    private static final int LENGTH = 64;

    @TempDir
    Path folder;

    /** Multiplies a row of bytes with a column of the largest weight. */
    private byte[] product() throws IOException {
        OnnxGraph graph = new OnnxGraph("product");
        float[] column = new float[LENGTH * LENGTH];
        Arrays.fill(column, 127);
        Value weights = graph.constant(new Tensor(new long[] {LENGTH, LENGTH}, column));
        Map<String, Object> toInt8 = Map.of("to", TensorProto.DataType.INT8_VALUE);
        Value zero = graph.constant(0);
        Value sums = graph.bytesInput("row", LENGTH, LENGTH)
                .apply(
                        "MatMulInteger",
                        weights.apply("Cast", toInt8),
                        zero.apply("Cast", Map.of("to", TensorProto.DataType.UINT8_VALUE)),
                        zero.apply("Cast", toInt8));
        graph.output("sums", sums.toFloat(), LENGTH, LENGTH);
        graph.write(folder.resolve("product.onnx"));
        return Files.readAllBytes(folder.resolve("product.onnx"));
    }

    private static byte[] floats(byte[] graph) throws IOException {
        return CudaGraph.of(ModelProto.parseFrom(graph)).toByteArray();
    }

    private float[] run(byte[] graph, Function<Graph, List<Tensor>> work) throws IOException {
        Files.write(folder.resolve("model.onnx"), graph);
        Files.writeString(folder.resolve("card.json"), """
            {"name": "m", "kind": "flow", "file": "model.onnx", "precision": "int8"}""");
        try (Graph loaded = Graph.load(
                ModelFolder.open(folder), new Placement(new Engines(1), Engines.ONNX_RUNTIME, ComputeDevice.CPU, 1))) {
            return work.apply(loaded).get(0).values();
        }
    }

    @Test
    void weightsOfEightBitsGiveExactSumsAlsoWithoutVnniAndInFloats() throws IOException {
        byte[] row = new byte[LENGTH * LENGTH];
        Arrays.fill(row, (byte) 255);

        for (byte[] graph : List.of(product(), floats(product()))) {
            assertThat(run(graph, loaded -> loaded.run(row, LENGTH, LENGTH))).containsOnly(LENGTH * 255 * 127);
        }
    }

    @Test
    void theBackboneForAGpuHasNoIntegerOperatorsAndGivesTheSameTokens() throws IOException {
        byte[] integers = ShippedModel.OBJECTNESS.read();
        byte[] floats = floats(integers);
        float[] pixels = new float[3 * 56 * 70];
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] = (float) (0.5 + 0.4 * Math.sin(i % 70 / 9.0) * Math.cos(i / 70 / 7.0));
        }
        List<Tensor> image = List.of(new Tensor(new long[] {1, 3, 56, 70}, pixels));

        assertThat(ModelProto.parseFrom(floats).getGraph().getNodeList())
                .extracting(NodeProto::getOpType)
                .doesNotContain("MatMulInteger", "DynamicQuantizeLinear");
        assertThat(Embedding.of(run(floats, graph -> graph.run(image)))
                        .similarity(Embedding.of(run(integers, graph -> graph.run(image)))))
                .isGreaterThan(0.99);
    }

    @Test
    void aGraphOfFloatsIsLoadedAsItIs() throws IOException {
        ModelProto fusion = ModelProto.parseFrom(ShippedModel.FUSION.read());

        assertThat(CudaGraph.of(fusion)).isSameAs(fusion);
    }
}
