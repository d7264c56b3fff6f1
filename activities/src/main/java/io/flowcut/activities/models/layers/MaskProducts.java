package io.flowcut.activities.models.layers;

import ai.onnx.proto.OnnxMl.AttributeProto;
import ai.onnx.proto.OnnxMl.GraphProto;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.NodeProto;
import ai.onnx.proto.OnnxMl.TensorProto.DataType;
import com.google.common.collect.Iterables;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Moves the matrix products of a SOLO head's mask kernels to double precision. A kernel holds {@code -penalty * (pixel - centre)^2}
 * multiplied out, so terms in the thousands cancel in these products. GPUs since Ampere round the factors of a product of floats to the
 * 11 bits of TF32, which would leave errors as large as the logits. They do not round doubles.
 *
 * <p>This works on a finished graph, so that it serves both a new model and those that earlier releases wrote.
 */
public final class MaskProducts {
    private MaskProducts() {}

    /** A model that computes the same; this very one where it has no such products of floats. */
    public static ModelProto inDoubles(ModelProto model) {
        List<NodeProto> nodes = model.getGraph().getNodeList();
        Set<NodeProto> products = productsOfKernels(nodes);
        if (products.isEmpty()) {
            return model;
        }
        GraphProto.Builder graph = model.getGraph().toBuilder().clearNode();
        for (NodeProto node : nodes) {
            if (products.contains(node)) {
                addInDoubles(node, graph);
            } else {
                graph.addNode(node);
            }
        }
        return model.toBuilder().setGraph(graph).build();
    }

    /** In every release, the kernels are the only concatenation of ours that ends with a negated value, the penalty. */
    private static Set<NodeProto> productsOfKernels(List<NodeProto> nodes) {
        Set<String> negated = new HashSet<>();
        Set<String> kernels = new HashSet<>();
        Set<NodeProto> products = new HashSet<>();
        for (NodeProto node : Iterables.filter(nodes, OnnxGraph::wrote)) {
            String operator = node.getOpType();
            if (operator.equals("Neg")) {
                negated.add(node.getOutput(0));
            } else if (operator.equals("Concat")
                    && negated.contains(node.getInputList().getLast())) {
                kernels.add(node.getOutput(0));
            } else if (operator.equals("MatMul") && kernels.contains(node.getInput(0))) {
                // Kernels times features are the logits of masks.
                products.add(node);
            } else if (operator.equals("MatMul") && kernels.contains(node.getInput(1))) {
                // Votes times kernels are kernels again.
                products.add(node);
                kernels.add(node.getOutput(0));
            }
        }
        return products;
    }

    private static void addInDoubles(NodeProto product, GraphProto.Builder graph) {
        String output = product.getOutput(0);
        String left = output + "/left";
        String right = output + "/right";
        String exact = output + "/double";
        graph.addNode(cast(product.getInput(0), DataType.DOUBLE, left))
                .addNode(cast(product.getInput(1), DataType.DOUBLE, right))
                .addNode(
                        product.toBuilder().setInput(0, left).setInput(1, right).setOutput(0, exact))
                .addNode(cast(exact, DataType.FLOAT, output));
    }

    private static NodeProto.Builder cast(String input, DataType type, String output) {
        AttributeProto.Builder to = AttributeProto.newBuilder()
                .setName("to")
                .setType(AttributeProto.AttributeType.INT)
                .setI(type.getNumber());
        return NodeProto.newBuilder()
                .setOpType("Cast")
                .addInput(input)
                .addOutput(output)
                .addAttribute(to);
    }
}
