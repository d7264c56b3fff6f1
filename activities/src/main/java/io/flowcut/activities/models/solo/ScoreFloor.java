package io.flowcut.activities.models.solo;

import ai.onnx.proto.OnnxMl.GraphProto;
import ai.onnx.proto.OnnxMl.NodeProto;
import ai.onnx.proto.OnnxMl.TensorProto;
import com.google.common.collect.Maps;
import io.flowcut.activities.models.layers.OnnxGraph;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Gives the head of a finished model a further input, the score that an instance must exceed. Its outputs then have room for the fullest frame of a batch, in
 * place of a hundred masks for each, which would take half of its time and would all come back from a GPU.
 */
final class ScoreFloor {
    static final String INPUT = "score_floor";

    private static final String SCORES = "candidate_scores";

    private ScoreFloor() {}

    /** @param count the instances that the graph has room for */
    static GraphProto addTo(GraphProto whole, int count) {
        Map<String, TensorProto> constants = Maps.uniqueIndex(whole.getInitializerList(), TensorProto::getName);
        GraphProto.Builder graph = whole.toBuilder().clearNode();
        boolean chosen = false;
        for (NodeProto node : whole.getNodeList()) {
            NodeProto.Builder changed = node.toBuilder();
            TensorProto shape = chosen && node.getOpType().equals("Reshape") ? constants.get(node.getInput(1)) : null;
            if (node.getOpType().equals("TopK")) {
                chosen = true;
                limit(changed, count, graph);
            } else if (shape != null && shape.getInt64Data(1) == count) {
                // A length of 0 stays what it is.
                changed.setInput(1, node.getOutput(0) + "/shape");
                graph.addInitializer(
                        shape.toBuilder().setName(changed.getInput(1)).setInt64Data(1, 0));
            }
            graph.addNode(changed);
        }
        return graph.build();
    }

    /** Lower scores become 0, so that the instances of a frame do not depend on the room that the other frames of its batch need. */
    private static void limit(NodeProto.Builder topK, int count, GraphProto.Builder graph) {
        OnnxGraph part = new OnnxGraph("limit");
        OnnxGraph.Value scores = part.floatInput(SCORES);
        OnnxGraph.Value kept = scores.greater(part.floatInput(INPUT));
        scores.mul(kept).named("kept");
        kept.apply("ReduceSum", part.integers(1))
                .apply("ReduceMax", part.integers(0))
                .reshape(1)
                .apply("Max", part.constant(1))
                .apply("Min", part.constant(count))
                .toIntegers()
                .named("count");
        Map<String, String> given = Map.of(SCORES, topK.getInput(0), INPUT, INPUT);
        UnaryOperator<String> rename = name -> given.getOrDefault(name, topK.getOutput(0) + "/" + name);
        GraphProto added = part.model().getGraph();
        added.getInitializerList()
                .forEach(constant ->
                        graph.addInitializer(constant.toBuilder().setName(rename.apply(constant.getName()))));
        for (NodeProto node : added.getNodeList()) {
            graph.addNode(node.toBuilder()
                    .clearInput()
                    .addAllInput(node.getInputList().stream().map(rename).toList())
                    .setOutput(0, rename.apply(node.getOutput(0))));
        }
        topK.setInput(0, rename.apply("kept")).setInput(1, rename.apply("count"));
    }
}
