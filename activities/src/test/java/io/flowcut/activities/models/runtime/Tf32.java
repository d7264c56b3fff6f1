package io.flowcut.activities.models.runtime;

import ai.onnx.proto.OnnxMl.GraphProto;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.NodeProto;
import ai.onnx.proto.OnnxMl.TensorProto.DataType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Emulates on a CPU how GPUs since Ampere multiply floats: they round both factors of a matrix product or a convolution to 11 bits. */
public final class Tf32 {
    private static final Set<String> PRODUCTS = Set.of("MatMul", "Gemm", "Einsum", "Conv", "ConvTranspose");
    private static final String SPLITTER = "tf32/splitter";

    private Tf32() {}

    /** Returns the graph with that rounding before each product of floats. */
    public static ModelProto emulated(ModelProto model) {
        return withFewerBits(model, 13);
    }

    /** Returns the graph with factors that lose so many of their 24 bits. */
    public static ModelProto withFewerBits(ModelProto model, int lost) {
        GraphProto.Builder graph = model.getGraph().toBuilder().clearNode();
        graph.addInitializerBuilder()
                .setName(SPLITTER)
                .setDataType(DataType.FLOAT_VALUE)
                .addFloatData((1 << lost) + 1);
        Set<String> doubles = new HashSet<>();
        for (NodeProto node : model.getGraph().getNodeList()) {
            NodeProto.Builder copy = node.toBuilder();
            if (castsToDouble(node)) {
                doubles.add(node.getOutput(0));
            } else if (PRODUCTS.contains(node.getOpType()) && !doubles.contains(node.getInput(0))) {
                for (int i = 0; i < 2; i++) {
                    copy.setInput(i, rounded(node.getInput(i), node.getOutput(0) + "/tf32/" + i, graph));
                }
            }
            graph.addNode(copy);
        }
        return model.toBuilder().setGraph(graph).build();
    }

    private static boolean castsToDouble(NodeProto node) {
        return node.getOpType().equals("Cast")
                && node.getAttributeList().stream()
                        .anyMatch(one -> one.getName().equals("to") && one.getI() == DataType.DOUBLE_VALUE);
    }

    /** Veltkamp's splitting: with {@code c = (2^n + 1) x}, {@code c - (c - x)} is {@code x} rounded to n fewer bits. */
    private static String rounded(String value, String name, GraphProto.Builder graph) {
        add(graph, "Mul", name + "/scaled", value, SPLITTER);
        add(graph, "Sub", name + "/excess", name + "/scaled", value);
        add(graph, "Sub", name, name + "/scaled", name + "/excess");
        return name;
    }

    private static void add(GraphProto.Builder graph, String operator, String output, String... inputs) {
        graph.addNodeBuilder().setOpType(operator).addAllInput(List.of(inputs)).addOutput(output);
    }
}
