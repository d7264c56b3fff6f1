package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import com.google.common.primitives.Ints;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.objects.HungarianAssignment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * Finds for every object of a clip the query that stands for it in all frames: the cheapest one-to-one assignment, for
 * each layer by itself. Costs are taken at random points, the same for all queries, objects and frames of a clip.
 *
 * <p>Labels miss objects. So a query that is sure of something that no label covers may be right, and is told apart from one
 * that repeats a labelled object (DropLoss of Wang et al., "Cut and Learn for Unsupervised Object Detection", CVPR 2023). In a clip
 * that a person marked as complete, it is wrong, and so it is on a refuted pseudo-label. On a doubtful one it is never wrong.
 *
 * @param dropLoss without it, every clip counts as complete
 */
record ClipMatcher(int points, boolean dropLoss) {
    /** Costs that are not numbers must not stop the assignment; the loss will not be finite either. */
    private static final double WORST = 1e9;

    /** Probability of an object from which a query is sure. */
    private static final float SURE = 0.5f;
    /** Share of a mask up to which labels do not cover it. */
    private static final float COVERED = 0.1f;

    /**
     * A query that stands for an object.
     *
     * @param instance number of the object, counted over all clips
     */
    record Pair(int clip, int query, int instance) {}

    /**
     * What the queries of a batch stand for in one layer.
     *
     * @param unknown the queries that found what no label covers, counted as (B, Q)
     */
    record Matches(List<Pair> pairs, BitSet unknown) {}

    /**
     * @param classes (B, Q, 2) logits, without gradient
     * @param masks (B, T, Q, h, w) logits, without gradient
     * @param truth (objects of all clips, T, H, W)
     */
    Matches match(NDArray classes, NDArray masks, List<TrainingClip> clips, NDArray truth, RandomGenerator random) {
        int queries = (int) classes.size(1);
        List<Pair> pairs = new ArrayList<>();
        BitSet unknown = new BitSet();
        int first = 0;
        for (int index = 0; index < clips.size(); index++) {
            TrainingClip clip = clips.get(index);
            int objects = clip.instances();
            if (objects == 0) {
                continue;
            }
            NDArray at = PointSampler.random(masks.getManager(), random, 1, points);
            NDArray logits =
                    PointSampler.sample(masks.get(index), at).swapAxes(0, 1).reshape(queries, -1);
            NDArray targets = PointSampler.sample(truth.get("{}:{}", first, first + objects), at)
                    .reshape(objects, -1);
            NDArray probabilities = classes.softmax(2).get("{}, :, 0", index);

            float[] found = dropLoss && !clip.complete()
                    ? uncovered(probabilities, logits, targets).toFloatArray()
                    : new float[queries];
            IntPredicate doubtful = liesOn(TrainingClip.DOUBTFUL, clip, logits, at);
            IntPredicate refuted = liesOn(TrainingClip.REFUTED, clip, logits, at);
            int[] queryOf = assign(cost(probabilities, logits, targets).toFloatArray(), queries, objects);
            for (int query = 0; query < queries; query++) {
                unknown.set(
                        index * queries + query, (found[query] > 0 && !refuted.test(query)) || doubtful.test(query));
                int object = Ints.indexOf(queryOf, query);
                if (object >= 0) {
                    pairs.add(new Pair(index, query, first + object));
                }
            }
            first += objects;
        }
        return new Matches(pairs, unknown);
    }

    /** Tells the queries most of whose mask has a mark. */
    private static IntPredicate liesOn(byte mark, TrainingClip clip, NDArray logits, NDArray at) {
        if (clip.marks().length == 0) {
            return query -> false;
        }
        float[] votes = new float[clip.marks().length];
        for (int i = 0; i < votes.length; i++) {
            votes[i] = clip.marks()[i] == mark ? 1 : -1;
        }
        NDArray planes = EngineArrays.create(
                logits.getManager(), votes, new Shape(1, clip.frames(), clip.height(), clip.width()));
        NDArray atPoints = PointSampler.sample(planes, at).reshape(-1);
        float[] sums = logits.gt(0)
                .toType(DataType.FLOAT32, false)
                .mul(atPoints)
                .sum(new int[] {-1})
                .toFloatArray();
        return query -> sums[query] > 0;
    }

    /** (Q): above 0 for queries that are sure of a mask which no label covers; takes what {@link #cost} takes. */
    static NDArray uncovered(NDArray probabilities, NDArray logits, NDArray targets) {
        NDArray inside = logits.gt(0).toType(DataType.FLOAT32, false);
        NDArray labelled = targets.max(new int[] {0});
        NDArray covered = inside.mul(labelled).sum(new int[] {-1});
        NDArray beyond = inside.sum(new int[] {-1}).mul(COVERED).sub(covered);
        return beyond.mul(probabilities.gte(SURE).toType(DataType.FLOAT32, false));
    }

    /**
     * What it costs to take a query for an object: Mask2Former's sum of class, cross entropy and dice, over the whole clip.
     *
     * @param probabilities (Q): of being an object
     * @param logits (Q, P): masks at P points of the clip
     * @param targets (K, P): truth at the same points, 0 to 1
     * @return (Q, K)
     */
    static NDArray cost(NDArray probabilities, NDArray logits, NDArray targets) {
        long points = targets.getShape().get(1);
        NDArray truth = targets.transpose();
        NDArray inside = Activation.sigmoid(logits);
        // The entropy of a point is softplus(x) - x * target, so two products suffice.
        NDArray softPlus = Activation.softPlus(logits).sum(new int[] {-1}, true);
        NDArray entropy = softPlus.sub(logits.matMul(truth)).div(points);
        NDArray common = inside.matMul(truth).mul(2).add(1);
        NDArray areas = targets.sum(new int[] {1});
        NDArray both = inside.sum(new int[] {-1}, true).add(areas).add(1);
        NDArray dice = common.div(both).neg().add(1);
        return entropy.mul(MaskLoss.MASK_WEIGHT)
                .add(dice.mul(MaskLoss.DICE_WEIGHT))
                .sub(probabilities.expandDims(-1).mul(SetLoss.CLASS_WEIGHT));
    }

    private static int[] assign(float[] costs, int queries, int objects) {
        double[][] matrix = new double[objects][queries];
        for (int query = 0; query < queries; query++) {
            for (int k = 0; k < objects; k++) {
                double value = costs[query * objects + k];
                matrix[k][query] = Double.isFinite(value) ? value : WORST;
            }
        }
        return HungarianAssignment.solve(matrix);
    }
}
