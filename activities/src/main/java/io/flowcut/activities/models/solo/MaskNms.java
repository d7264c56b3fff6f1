package io.flowcut.activities.models.solo;

import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import java.util.List;
import java.util.Map;

/**
 * Non-maximum suppression as ONNX operators, so that a served model returns each object once. Where the head predicts boxes, these are
 * compared first, which separates neighbours better and leaves only a few masks to compute.
 */
final class MaskNms {
    /** IoU of boxes from which the better one suppresses the other, and from which they vote together. */
    private static final double OVERLAPPING_BOXES = 0.55;

    private static final double SAME_BOX = 0.6;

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
        Candidates all = Candidates.of(head);
        Candidates best;
        if (head.boxes().isPresent()) {
            best = byMasks(byBoxes(all, head.boxes().get(), count), head.features(), count);

        } else {
            // The masks of all patches are compared at half of their resolution, which takes a quarter of the time.
            long[] half = {2, 2};
            best = byMasks(
                    all, head.features().apply("AveragePool", Map.of("kernel_shape", half, "strides", half)), count);
        }
        return new Instances(
                best.scores().reshape(0, count),
                best.kernels().matMul(head.features().reshape(0, 0, -1)),
                best.classes());
    }

    private static Candidates byBoxes(Candidates all, SoloHead.Boxes<Value> boxes, int count) {
        OnnxGraph graph = all.scores().graph();
        List<Value> from = boxes.from().split(2, 1, 1);
        List<Value> to = boxes.to().split(2, 1, 1);
        Value shared = overlaps(from.get(0), to.get(0)).mul(overlaps(from.get(1), to.get(1)));
        Value areas = to.get(0).sub(from.get(0)).mul(to.get(1).sub(from.get(1)));
        Value iou = shared.div(areas.add(areas.transpose(0, 2, 1)).sub(shared));
        Value weights = all.scores().mul(all.scores()).transpose(0, 2, 1);
        return all.best(
                iou.greater(graph.constant(OVERLAPPING_BOXES)),
                iou.greater(graph.constant(SAME_BOX)).mul(weights),
                count);
    }

    /** The length that each pair of intervals has in common: (B, K, 1) to (B, K, K). */
    private static Value overlaps(Value from, Value to) {
        return to.apply("Min", to.transpose(0, 2, 1))
                .sub(from.apply("Max", from.transpose(0, 2, 1)))
                .apply("Relu");
    }

    private static Candidates byMasks(Candidates all, Value features, int count) {
        OnnxGraph graph = features.graph();
        Value probabilities = all.kernels().matMul(features.reshape(0, 0, -1)).apply("Sigmoid");
        Value inside = probabilities.greater(graph.constant(0.5));
        Value areas = inside.sum();
        Value maskness = probabilities.mul(inside).sum().div(areas.add(graph.constant(EPSILON)));
        Value scores = all.scores().mul(maskness);
        Value shared = inside.integerProduct(inside.transpose(0, 2, 1));
        Value unions = areas.add(areas.transpose(0, 2, 1)).sub(shared);
        Value votes = shared.greater(unions.mul(graph.constant(SAME))).mul(scores.transpose(0, 2, 1));
        return all.scored(scores).best(shared.greater(areas.mul(graph.constant(COVERED))), votes, count);
    }
}
