package io.flowcut.activities.models.runtime;

import ai.onnx.proto.OnnxMl.AttributeProto;
import ai.onnx.proto.OnnxMl.GraphProto;
import ai.onnx.proto.OnnxMl.ModelProto;
import ai.onnx.proto.OnnxMl.NodeProto;
import ai.onnx.proto.OnnxMl.TensorProto;
import ai.onnx.proto.OnnxMl.TensorShapeProto;
import ai.onnx.proto.OnnxMl.ValueInfoProto;
import com.google.common.collect.Iterables;
import io.flowcut.activities.models.layers.MaskProducts;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Rewrites an ONNX graph for the CUDA provider, which would copy the data to the CPU and back for each node that it has no kernel for,
 * and would round the {@link MaskProducts} of the shipped head and of earlier models. This happens at load time, because step keys follow the digests of the files.
 */
public final class CudaGraph {
    /** The newest opset for which the provider has all common operators. */
    private static final int OPSET = 18;

    /** Up to this one, the operators that the provider has gained only types, and what {@link #lower} knows. */
    private static final int NEWEST_OPSET = 23;

    private static final String CONTRIB = "com.microsoft";
    private static final Set<String> NEWER_MODES = Set.of("wrap", "half_pixel_symmetric");
    private static final Set<String> NOT_LOWERED = Set.of("If", "Loop", "Scan", "QuantizeLinear", "DequantizeLinear");

    private CudaGraph() {}

    /** A model that computes the same; this very one where there is nothing to gain. */
    public static ModelProto of(ModelProto model) {
        // Weights in other files are found only beside the graph's own file.
        if (model.getGraph().getInitializerList().stream().anyMatch(one -> one.getExternalDataCount() > 0)) {
            return model;
        }
        ModelProto floats = Dequantiser.apply(MaskProducts.inDoubles(model));
        ModelProto own = model.getProducerName().equals(OnnxGraph.PRODUCER) ? ofOwn(floats) : floats;
        int opset = CudaKernels.opset(own, "");
        if (opset <= OPSET || opset > NEWEST_OPSET || CudaKernels.missing(own).isEmpty()) {
            return own;
        }
        ModelProto lowered = lower(own);
        // A kernel for each node also shows that the older opset has all operators and types of this graph.
        boolean fits = lowered.getGraph().getNodeList().stream().noneMatch(CudaGraph::needsItsOpset);
        return fits && CudaKernels.missing(lowered).isEmpty() ? lowered : own;
    }

    private static ModelProto lower(ModelProto model) {
        ModelProto.Builder lowered = model.toBuilder();
        lowered.getOpsetImportBuilderList().stream()
                .filter(one -> one.getDomain().isEmpty())
                .forEach(one -> one.setVersion(OPSET));
        if (CudaKernels.opset(model, CONTRIB) == 0) {
            lowered.addOpsetImportBuilder().setDomain(CONTRIB).setVersion(1);
        }
        lowered.getGraphBuilder().getNodeBuilderList().forEach(CudaGraph::lower);
        return lowered.build();
    }

    private static void lower(NodeProto.Builder node) {
        List<AttributeProto> attributes = new ArrayList<>(node.getAttributeList());
        switch (node.getOpType()) {
            case "Gelu" -> {
                boolean tanh = attributes.removeIf(one -> text(one).equals("tanh"));
                node.setDomain(CONTRIB).setOpType(tanh ? "FastGelu" : "Gelu");
                attributes.clear();
            }
            // Linear is the default, which had another name.
            case "GridSample" -> attributes.removeIf(one -> text(one).equals("linear"));
            case "Cast", "CastLike" -> attributes.removeIf(one -> one.getName().equals("saturate"));
            case "AveragePool" ->
                attributes.removeIf(one -> one.getName().equals("dilations")
                        && one.getIntsList().stream().allMatch(step -> step == 1));
            default -> {}
        }
        node.clearAttribute().addAllAttribute(attributes);
    }

    private static boolean needsItsOpset(NodeProto node) {
        String operator = node.getOpType();
        Predicate<AttributeProto> isNewer = one -> NEWER_MODES.contains(text(one))
                || (operator.equals("GridSample") && text(one).equals("cubic"))
                || (operator.equals("AveragePool") && one.getName().equals("dilations"));
        return NOT_LOWERED.contains(operator)
                || node.getAttributeList().stream().anyMatch(isNewer);
    }

    private static String text(AttributeProto attribute) {
        return attribute.getS().toStringUtf8();
    }

    /** Of graphs that {@link OnnxGraph} wrote, more is known than their nodes say. */
    private static ModelProto ofOwn(ModelProto model) {
        GraphProto.Builder graph = model.getGraph().toBuilder().clearNode();
        for (NodeProto node : model.getGraph().getNodeList()) {
            // Only the one with antialiasing is given its sizes, as a fourth input.
            if (node.getOpType().equals("Resize") && node.getInputCount() == 4) {
                resizeByProducts(node, graph);
            } else {
                graph.addNode(node);
            }
        }
        if (graph.getName().equals("detr")) {
            takeBatches(graph);
        }
        return model.toBuilder().setGraph(graph).build();
    }

    /**
     * {@link Value#resize} as a matrix product for each axis. The provider's kernel for antialiasing, in resize_antialias_impl.cu, has
     * room for only one image of a batch between its two passes.
     */
    private static void resizeByProducts(NodeProto resize, GraphProto.Builder graph) {
        OnnxGraph part = new OnnxGraph("resize");
        Value images = part.floatInput("images");
        Value sizes = part.floatInput("sizes");
        Value rows = filter(images, sizes, 2);
        part.output(
                "resized", rows.matMul(images.matMul(filter(images, sizes, 3).transpose(1, 0))));

        String output = resize.getOutput(0);
        Map<String, String> ports =
                Map.of("images", resize.getInput(0), "sizes", resize.getInput(3), "resized", output);
        UnaryOperator<String> rename = name -> ports.getOrDefault(name, output + "/" + name);
        GraphProto added = part.model().getGraph();
        added.getInitializerList()
                .forEach(one -> graph.addInitializer(one.toBuilder().setName(rename.apply(one.getName()))));
        for (NodeProto node : added.getNodeList()) {
            graph.addNode(node.toBuilder()
                    .clearInput()
                    .addAllInput(node.getInputList().stream().map(rename).toList())
                    .setOutput(0, rename.apply(node.getOutput(0))));
        }
    }

    /** (new length, old length): the weights of a triangle, which is wider where the axis shrinks. */
    private static Value filter(Value images, Value sizes, int axis) {
        OnnxGraph graph = images.graph();
        Value one = graph.constant(1);
        UnaryOperator<Value> centres = length ->
                one.apply("Expand", length).apply("CumSum", graph.integers(0)).sub(graph.constant(0.5));
        Value from = images.lengths(axis, axis + 1);
        Value to = sizes.apply("Gather", graph.integers(axis));
        Value length = from.toFloat();
        Value scale = length.div(to.toFloat());
        Value pixels = centres.apply(from);
        Value targets = centres.apply(to).mul(scale).reshape(-1, 1);
        UnaryOperator<Value> triangle =
                at -> one.sub(targets.sub(at).apply("Abs").div(scale.apply("Max", one)))
                        .apply("Relu");
        // The first and the last pixel also get the weights of what lies beyond them.
        Value first = graph.constant(1.5).sub(pixels).apply("Relu");
        Value last = graph.constant(1.5).sub(length.sub(pixels)).apply("Relu");
        Value weights = triangle.apply(pixels)
                .add(triangle.apply(pixels.sub(length)).sum().mul(first))
                .add(triangle.apply(pixels.add(length)).sum().mul(last));
        return weights.div(weights.sum());
    }

    /** DETR is written for one image. A length of 0 in a shape keeps the batch, over which its queries are broadcast. */
    private static void takeBatches(GraphProto.Builder graph) {
        Set<String> shapes = graph.getNodeList().stream()
                .filter(node -> node.getOpType().equals("Reshape"))
                .map(node -> node.getInput(1))
                .collect(Collectors.toSet());
        for (TensorProto.Builder shape : graph.getInitializerBuilderList()) {
            if (shapes.contains(shape.getName()) && shape.getInt64Data(0) == 1) {
                shape.setInt64Data(0, 0);
            }
        }
        for (ValueInfoProto.Builder port :
                Iterables.concat(graph.getInputBuilderList(), graph.getOutputBuilderList())) {
            TensorShapeProto.Builder shape =
                    port.getTypeBuilder().getTensorTypeBuilder().getShapeBuilder();
            shape.getDimBuilder(0).setDimParam("batch");
        }
    }
}
