package io.flowcut.activities.models.solo;

import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import java.util.List;
import java.util.Map;

/**
 * Non-maximum suppression as ONNX operators, so that a served model returns each object once. All pairs of patches are compared at once
 * (Fast NMS of Bolya et al., YOLACT, ICCV 2019). The patches that agree on an object then vote on its mask and its class.
 */
final class MaskNms {
    /** Patches whose masks have this IoU show the same object. */
    private static final double SAME = 0.6;

    /** A mask is suppressed when this share of it lies in a better one. */
    private static final double COVERED = 0.6;

    private static final double EPSILON = 1e-3;

    private MaskNms() {}

    /**
     * The instances of B images, the best first.
     *
     * @param scores (B, count) from 0 to 1; 0 where there are fewer instances
     * @param masks (B, count, pixels) logits
     * @param classes (B, count, classes) probabilities
     */
    record Instances(Value scores, Value masks, Value classes) {}

    /** @param count at most the number of patches */
    static Instances export(SoloHead.Output<Value> head, int count) {
        OnnxGraph graph = head.kernels().graph();
        Value epsilon = graph.constant(EPSILON);
        // Masks are compared at half of their resolution, which takes a quarter of the time.
        long[] half = {2, 2};
        Value pooled = head.features().apply("AveragePool", Map.of("kernel_shape", half, "strides", half));
        Value probabilities = head.kernels().matMul(pooled.reshape(0, 0, -1)).apply("Sigmoid");
        Value inside = probabilities.greater(graph.constant(0.5));
        Value areas = inside.sum();
        Value maskness = probabilities.mul(inside).sum().div(areas.add(epsilon));
        Value scores = head.objectness()
                .apply("Sigmoid")
                .mul(head.quality().apply("Sigmoid"))
                .mul(maskness);

        Value shared = inside.integerProduct(inside.transpose(0, 2, 1));
        Value unions = areas.add(areas.transpose(0, 2, 1)).sub(shared);
        Value votes = shared.greater(unions.mul(graph.constant(SAME))).mul(scores.transpose(0, 2, 1));
        Value suppressed = scores.transpose(0, 2, 1)
                .greater(scores)
                .mul(shared.greater(areas.mul(graph.constant(COVERED))))
                .apply("ReduceMax", graph.integers(-1));
        List<Value> best = scores.mul(graph.constant(1).sub(suppressed))
                .apply("TopK", 2, Map.of("axis", 1), graph.integers(count));

        Value chosen = votes.apply("GatherND", Map.of("batch_dims", 1), best.get(1));
        Value voters = chosen.div(chosen.sum().add(graph.constant(Float.MIN_NORMAL)));
        return new Instances(
                best.get(0).reshape(0, count),
                voters.matMul(head.kernels()).matMul(head.features().reshape(0, 0, -1)),
                voters.matMul(head.classes().apply("Softmax")));
    }
}
