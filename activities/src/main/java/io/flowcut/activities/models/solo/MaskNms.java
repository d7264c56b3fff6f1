package io.flowcut.activities.models.solo;

import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import java.util.List;
import java.util.Map;

/**
 * Non-maximum suppression as ONNX operators, so that a served model returns each object once. Where the head predicts boxes, these are
 * compared first, which separates neighbours better and leaves only a few masks to compute. The score of an instance is the product of its
 * objectness, its quality and the mean probability of its mask.
 */
record MaskNms(SoloRecipe.Suppression limits) {

    /** Patches whose masks have this IoU show the same object. */
    private static final double SAME = 0.6;

    private static final double EPSILON = 1e-3;

    /**
     * The instances of B images, the best first.
     *
     * @param scores (B, count) from 0 to 1; 0 where there are fewer instances
     * @param masks (B, count, pixels) logits
     * @param classes (B, count, classes) probabilities
     */
    record Instances(Value scores, Value masks, Value classes) {}

    /**
     * What K patches of each of B images say of their objects.
     *
     * @param scores (B, K, 1) from 0 to 1
     * @param kernels (B, K, numbers of a kernel)
     * @param classes (B, K, classes) probabilities
     */
    private record Candidates(Value scores, Value kernels, Value classes) {

        /**
         * The best ones that no better one suppresses. All pairs are compared at once (Fast NMS of Bolya et al., YOLACT, ICCV 2019). Those that
         * agree on an object then vote on its kernel and its class.
         *
         * @param suppresses (B, K, K): 1 where that of the column, if it is better, suppresses that of the row
         * @param votes (B, K, K): the weight of that of the column in the vote for that of the row
         * @param count at most K; the score is 0 where there are fewer
         */
        Candidates best(Value suppresses, Value votes, int count, int rounds) {
            OnnxGraph graph = scores.graph();
            Value byBetter = scores.transpose(0, 2, 1).greater(scores).mul(suppresses);
            Value kept = graph.constant(1).sub(byBetter.apply("ReduceMax", graph.integers(-1)));
            for (int round = 1; round < rounds; round++) {
                kept = graph.constant(1).sub(byBetter.matMul(kept)).apply("Relu");
            }
            List<Value> best = scores.mul(kept).apply("TopK", 2, Map.of("axis", 1), graph.integers(count));
            Value chosen = votes.apply("GatherND", Map.of("batch_dims", 1), best.get(1));
            Value voters = chosen.div(chosen.sum().add(graph.constant(Float.MIN_NORMAL)));
            return new Candidates(best.get(0), voters.matMul(kernels), voters.matMul(classes));
        }
    }

    /** @param count at most the number of patches */
    Instances export(SoloHead.Output<Value> head, int count) {
        Value scores = head.objectness().apply("Sigmoid").mul(head.quality().apply("Sigmoid"));
        Candidates all = new Candidates(scores, head.kernels(), head.classes().apply("Softmax"));
        Candidates best;
        if (head.boxes().isPresent()) {
            best = byMasks(byBoxes(all, head.boxes().get(), count), head.features(), count);

        } else {
            // The masks of all patches are compared at half of their resolution, which takes a quarter of the time.
            long[] half = {2, 2};
            Value pooled = head.features().apply("AveragePool", Map.of("kernel_shape", half, "strides", half));
            best = byMasks(all, pooled, count);
        }
        Value bestScores = best.scores().reshape(0, count);
        return new Instances(bestScores, best.kernels().matMul(head.features().reshape(0, 0, -1)), best.classes());
    }

    private Candidates byBoxes(Candidates all, SoloHead.Boxes<Value> boxes, int count) {
        OnnxGraph graph = all.scores().graph();
        List<Value> from = boxes.from().split(2, 1, 1);
        List<Value> to = boxes.to().split(2, 1, 1);
        Value shared = overlaps(from.get(0), to.get(0)).mul(overlaps(from.get(1), to.get(1)));
        Value areas = to.get(0).sub(from.get(0)).mul(to.get(1).sub(from.get(1)));
        Value iou = shared.div(areas.add(areas.transpose(0, 2, 1)).sub(shared));
        Value weights = all.scores().mul(all.scores()).transpose(0, 2, 1);
        Value suppresses = iou.greater(graph.constant(limits.overlappingBoxes()));
        // Further rounds would bring back so many boxes of large objects that the small ones of a crowd lose their
        // places.
        return all.best(
                suppresses, iou.greater(graph.constant(limits.sameBox())).mul(weights), count, /* rounds= */ 1);
    }

    /** The length that each pair of intervals has in common: (B, K, 1) to (B, K, K). */
    private static Value overlaps(Value from, Value to) {
        return to.apply("Min", to.transpose(0, 2, 1))
                .sub(from.apply("Max", from.transpose(0, 2, 1)))
                .apply("Relu");
    }

    private Candidates byMasks(Candidates all, Value features, int count) {
        OnnxGraph graph = features.graph();
        Value probabilities = all.kernels().matMul(features.reshape(0, 0, -1)).apply("Sigmoid");
        Value inside = probabilities.greater(graph.constant(0.5));
        Value areas = inside.sum();
        Value maskness = probabilities.mul(inside).sum().div(areas.add(graph.constant(EPSILON)));
        Value scores = all.scores().mul(maskness);
        Value shared = inside.integerProduct(inside.transpose(0, 2, 1));
        Value unions = areas.add(areas.transpose(0, 2, 1)).sub(shared);
        Value votes = shared.greater(unions.mul(graph.constant(SAME))).mul(scores.transpose(0, 2, 1));
        Candidates scored = new Candidates(scores, all.kernels(), all.classes());
        return scored.best(shared.greater(areas.mul(graph.constant(limits.covered()))), votes, count, limits.rounds());
    }
}
