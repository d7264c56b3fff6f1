package io.flowcut.activities.models.runtime;

import ai.onnx.proto.OnnxMl.AttributeProto;
import ai.onnx.proto.OnnxMl.GraphProto;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.NodeProto;
import ai.onnx.proto.OnnxMl.TensorProto;
import java.util.List;

/**
 * Rewrites the 8-bit matrix products of an ONNX graph as products of floats. ONNX Runtime's CUDA provider has neither
 * DynamicQuantizeLinear nor MatMulInteger for unsigned bytes, and would copy every such layer to the CPU and back.
 */
record Dequantiser(GraphProto.Builder graph) {

    private static final String PRODUCT = "MatMulInteger";
    private static final int FLOAT = TensorProto.DataType.FLOAT_VALUE;

    /** Returns the model in floats, or unchanged if it has no 8-bit products or uses its integers in another way as well. */
    static ModelProto apply(ModelProto model) {
        List<NodeProto> nodes = model.getGraph().getNodeList();
        if (nodes.stream().noneMatch(node -> node.getOpType().equals(PRODUCT))
                || !nodes.stream().allMatch(node -> mayGiveFloats(node, nodes))) {
            return model;
        }
        // The types that are noted for values between the nodes no longer hold.
        GraphProto.Builder graph = model.getGraph().toBuilder().clearNode().clearValueInfo();
        nodes.forEach(new Dequantiser(graph)::rewrite);
        return model.toBuilder().setGraph(graph).build();
    }

    private void rewrite(NodeProto node) {
        switch (node.getOpType()) {
            case "DynamicQuantizeLinear" -> {
                // The activations stay as they are, with a scale of 1 and a zero point of 0.
                add("Identity", node.getOutput(0), node.getInput(0));
                constant(node.getOutput(1), 1);
                constant(node.getOutput(2), 0);
            }
            case PRODUCT -> add("MatMul", node.getOutput(0), operand(node, 0), operand(node, 1));
            default -> graph.addNode(node);
        }
    }

    private static boolean mayGiveFloats(NodeProto node, List<NodeProto> nodes) {
        return switch (node.getOpType()) {
            case "DynamicQuantizeLinear" ->
                isReadBy(PRODUCT, node.getOutput(0), nodes) && isReadBy(PRODUCT, node.getOutput(2), nodes);
            case PRODUCT -> isReadBy("Cast", node.getOutput(0), nodes);
            default -> true;
        };
    }

    private static boolean isReadBy(String operator, String value, List<NodeProto> nodes) {
        return nodes.stream()
                .allMatch(node -> node.getOpType().equals(operator)
                        || !node.getInputList().contains(value));
    }

    private void constant(String name, float value) {
        graph.addInitializerBuilder().setName(name).setDataType(FLOAT).addFloatData(value);
    }

    /** A factor of a product less its zero point. Of weights, the engine computes that once. */
    private String operand(NodeProto product, int index) {
        String name = product.getOutput(0) + "/float" + index;
        String values = cast(product.getInput(index), name);
        if (product.getInputCount() <= index + 2 || product.getInput(index + 2).isEmpty()) {
            return values;
        }
        add("Sub", name + "/centred", values, cast(product.getInput(index + 2), name + "/zero"));
        return name + "/centred";
    }

    private String cast(String value, String name) {
        AttributeProto.Builder to = add("Cast", name, value).addAttributeBuilder();
        to.setName("to").setType(AttributeProto.AttributeType.INT).setI(FLOAT);
        return name;
    }

    private NodeProto.Builder add(String operator, String output, String... inputs) {
        return graph.addNodeBuilder()
                .setOpType(operator)
                .addAllInput(List.of(inputs))
                .addOutput(output);
    }
}
