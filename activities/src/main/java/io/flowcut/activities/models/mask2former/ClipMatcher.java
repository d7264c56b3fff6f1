package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.objects.HungarianAssignment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Finds for every object of a clip the query that stands for it in all frames: the cheapest one-to-one assignment, for
 * each layer by itself. Costs are taken at random points, the same for all queries, objects and frames of a clip.
 *
 * <p>Labels miss objects. So a query that is sure of something that no label covers may be right, and is told apart from one
 * that repeats a labelled object (DropLoss of Wang et al., "Cut and Learn for Unsupervised Object Detection", CVPR 2023). In a clip
 * that a person marked as complete, it is wrong, and so it is on a refuted pseudo-label. On a doubtful one it is never wrong.
 */
record ClipMatcher(int points) {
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
     * What the queries of a batch stand for.
     *
     * @param pairs for each layer its pairs; as many in each
     * @param unknown the queries that found what no label covers, counted as (L, B, Q)
     */
    record Matches(List<List<Pair>> pairs, BitSet unknown) {}

    /**
     * @param classes (L, B, Q, 2) logits, without gradient
     * @param masks (L, B, T, Q, h, w) logits, without gradient
     * @param truth (objects of all clips, T, H, W)
     */
    Matches match(NDArray classes, NDArray masks, List<TrainingClip> clips, NDArray truth, SplittableRandom random) {
        int layers = (int) classes.size(0);
        int queries = (int) classes.size(2);
        List<List<Pair>> pairs =
                Stream.<List<Pair>>generate(ArrayList::new).limit(layers).toList();
        BitSet unknown = new BitSet();
        int first = 0;
        for (int clip = 0; clip < clips.size(); clip++) {
            int objects = clips.get(clip).instances();
            if (objects == 0) {
                continue;
            }
            NDArray x = PointSampler.random(truth.getManager(), random, 1, points);
            NDArray y = PointSampler.random(truth.getManager(), random, 1, points);
            NDArray logits = PointSampler.sample(masks, masksOf(clip, masks.getShape()), x, y)
                    .reshape(layers, queries, -1);
            long[] own = LongStream.range(first * truth.size(1), (first + objects) * truth.size(1))
                    .toArray();
            NDArray targets =
                    PointSampler.sample(truth, new long[][] {own}, x, y).reshape(objects, -1);
            NDArray probabilities = classes.softmax(3).get(":, " + clip + ", :, 0");
            float[] found = uncovered(probabilities, logits, targets).toFloatArray();
            IntPredicate doubtful = liesOn(TrainingClip.DOUBTFUL, clips.get(clip), logits, x, y);
            IntPredicate refuted = liesOn(TrainingClip.REFUTED, clips.get(clip), logits, x, y);
            for (int i = 0; i < found.length; i++) {
                boolean unlabelled = found[i] > 0 && !clips.get(clip).complete() && !refuted.test(i);
                unknown.set(
                        (i / queries * clips.size() + clip) * queries + i % queries, unlabelled || doubtful.test(i));
            }
            float[] costs = cost(probabilities, logits, targets).toFloatArray();
            for (int layer = 0; layer < layers; layer++) {
                int[] queryOf = assign(costs, layer, queries, objects);
                for (int k = 0; k < objects; k++) {
                    if (queryOf[k] >= 0) {
                        pairs.get(layer).add(new Pair(clip, queryOf[k], first + k));
                    }
                }
            }
            first += objects;
        }
        return new Matches(pairs, unknown);
    }

    /** Tells the queries, counted as (L, Q), most of whose mask has a mark. */
    private static IntPredicate liesOn(byte mark, TrainingClip clip, NDArray logits, NDArray x, NDArray y) {
        if (clip.marks().length == 0) {
            return query -> false;
        }
        float[] votes = new float[clip.marks().length];
        for (int i = 0; i < votes.length; i++) {
            votes[i] = clip.marks()[i] == mark ? 1 : -1;
        }
        NDArray planes = EngineArrays.create(
                logits.getManager(), votes, new Shape(1, clip.frames(), clip.height(), clip.width()));
        long[][] frames = {LongStream.range(0, clip.frames()).toArray()};
        NDArray atPoints = PointSampler.sample(planes, frames, x, y).reshape(-1);
        float[] sums = logits.gt(0)
                .toType(DataType.FLOAT32, false)
                .mul(atPoints)
                .sum(new int[] {2})
                .toFloatArray();
        return query -> sums[query] > 0;
    }

    /** The number of the mask of a query in a frame, counted through masks (L, B, T, Q, h, w). */
    static long mask(Shape masks, int layer, int clip, long frame, long query) {
        return ((layer * masks.get(1) + clip) * masks.get(2) + frame) * masks.get(3) + query;
    }

    /** (L, Q * T): the numbers of all masks of a clip. */
    private static long[][] masksOf(int clip, Shape masks) {
        long frames = masks.get(2);
        IntFunction<long[]> ofLayer = layer -> LongStream.range(0, masks.get(3) * frames)
                .map(i -> mask(masks, layer, clip, i % frames, i / frames))
                .toArray();
        return IntStream.range(0, (int) masks.get(0)).mapToObj(ofLayer).toArray(long[][]::new);
    }

    /** (L, Q): above 0 for queries that are sure of a mask which no label covers; takes what {@link #cost} takes. */
    static NDArray uncovered(NDArray probabilities, NDArray logits, NDArray targets) {
        NDArray inside = logits.gt(0).toType(DataType.FLOAT32, false);
        NDArray labelled = targets.max(new int[] {0});
        NDArray covered = inside.mul(labelled).sum(new int[] {2});
        NDArray beyond = inside.sum(new int[] {2}).mul(COVERED).sub(covered);
        return beyond.mul(probabilities.gte(SURE).toType(DataType.FLOAT32, false));
    }

    /**
     * What it costs to take a query for an object: Mask2Former's sum of class, cross entropy and dice, over the whole clip.
     *
     * @param probabilities (L, Q): of being an object
     * @param logits (L, Q, P): masks at P points of the clip
     * @param targets (K, P): truth at the same points, 0 to 1
     * @return (L, Q, K)
     */
    static NDArray cost(NDArray probabilities, NDArray logits, NDArray targets) {
        long points = targets.getShape().get(1);
        NDArray truth = targets.transpose();
        NDArray inside = Activation.sigmoid(logits);
        // The entropy of a point is softplus(x) - x * target, so two products suffice.
        NDArray softPlus = Activation.softPlus(logits).sum(new int[] {2}, true);
        NDArray entropy = softPlus.sub(logits.matMul(truth)).div(points);
        NDArray common = inside.matMul(truth).mul(2).add(1);
        NDArray areas = targets.sum(new int[] {1});
        NDArray both = inside.sum(new int[] {2}, true).add(areas).add(1);
        NDArray dice = common.div(both).neg().add(1);
        return entropy.mul(MaskLoss.MASK_WEIGHT)
                .add(dice.mul(MaskLoss.DICE_WEIGHT))
                .sub(probabilities.expandDims(2).mul(SetLoss.CLASS_WEIGHT));
    }

    private static int[] assign(float[] costs, int layer, int queries, int objects) {
        double[][] matrix = new double[objects][queries];
        for (int query = 0; query < queries; query++) {
            for (int k = 0; k < objects; k++) {
                double value = costs[(layer * queries + query) * objects + k];
                matrix[k][query] = Double.isFinite(value) ? value : WORST;
            }
        }
        return HungarianAssignment.solve(matrix);
    }
}
