package io.flowcut.activities.models.solo;

import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import java.util.List;
import java.util.Map;

/**
 * What K patches of each of B images say of their objects.
 *
 * @param scores (B, K, 1) from 0 to 1
 * @param kernels (B, K, numbers of a kernel)
 * @param classes (B, K, classes) probabilities
 */
record Candidates(Value scores, Value kernels, Value classes) {

    static Candidates of(SoloHead.Output<Value> head) {
        return new Candidates(
                head.objectness().apply("Sigmoid").mul(head.quality().apply("Sigmoid")),
                head.kernels(),
                head.classes().apply("Softmax"));
    }

    Candidates scored(Value newScores) {
        return new Candidates(newScores, kernels, classes);
    }

    /**
     * The best ones that no better one suppresses. All pairs are compared at once (Fast NMS of Bolya et al., YOLACT, ICCV 2019). Those that
     * agree on an object then vote on its kernel and its class.
     *
     * @param suppresses (B, K, K): 1 where that of the column, if it is better, suppresses that of the row
     * @param votes (B, K, K): the weight of that of the column in the vote for that of the row
     * @param count at most K; the score is 0 where there are fewer
     */
    Candidates best(Value suppresses, Value votes, int count) {
        OnnxGraph graph = scores.graph();
        Value suppressed =
                scores.transpose(0, 2, 1).greater(scores).mul(suppresses).apply("ReduceMax", graph.integers(-1));
        List<Value> best = scores.mul(graph.constant(1).sub(suppressed))
                .apply("TopK", 2, Map.of("axis", 1), graph.integers(count));
        Value chosen = votes.apply("GatherND", Map.of("batch_dims", 1), best.get(1));
        Value voters = chosen.div(chosen.sum().add(graph.constant(Float.MIN_NORMAL)));
        return new Candidates(best.get(0), voters.matMul(kernels), voters.matMul(classes));
    }
}
