package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import com.google.common.primitives.Ints;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.objects.HungarianAssignment;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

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
record ClipMatcher(boolean dropLoss) {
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
     * What one layer predicts.
     *
     * @param classes (B, Q, 2) logits
     * @param masks (B, T, Q, h, w) logits
     * @param points (clips with objects, P, 2): where the masks are compared
     */
    record Prediction(NDArray classes, NDArray masks, NDArray points) {}

    /**
     * The matches of each layer. A GPU is waited for once, for the costs of all layers and clips.
     *
     * @param truth (objects of all clips, T, H, W)
     */
    List<Matches> match(Pass pass, List<Prediction> layers, List<TrainingClip> clips, NDArray truth) {
        Optional<NDArray> marks = marks(pass, clips);
        List<NDArray> tables = new ArrayList<>();
        for (Prediction layer : layers) {
            for (int clip = 0, first = 0, compared = 0;
                    clip < clips.size();
                    first += clips.get(clip++).instances()) {
                if (clips.get(clip).instances() > 0) {
                    NDArray at = EngineArrays.slice(layer.points(), 0, compared, compared + 1);
                    NDArray objects = EngineArrays.slice(
                            truth, 0, first, first + clips.get(clip).instances());
                    tables.add(compare(pass, layer, clip, objects, marks, at));
                    compared++;
                }
            }
        }
        Iterator<Tensor> read = EngineArrays.tensors(tables).iterator();
        return layers.stream().map(layer -> matches(clips, read)).toList();
    }

    /** (B, 2, T, H, W): 1 on doubtful and on refuted pixels, and -1 elsewhere. Empty where no clip has marks. */
    private static Optional<NDArray> marks(Pass pass, List<TrainingClip> clips) {
        if (clips.stream().allMatch(clip -> clip.marks().length == 0)) {
            return Optional.empty();
        }
        TrainingClip any = clips.get(0);
        int pixels = any.frames() * any.height() * any.width();
        FloatBuffer votes = FloatBuffer.allocate(2 * pixels * clips.size());
        for (TrainingClip clip : clips) {
            for (byte mark : new byte[] {TrainingClip.DOUBTFUL, TrainingClip.REFUTED}) {
                for (byte own : Arrays.copyOf(clip.marks(), pixels)) {
                    votes.put(own == mark ? 1 : -1);
                }
            }
        }
        return Optional.of(pass.constant(votes.array(), clips.size(), 2, any.frames(), any.height(), any.width()));
    }

    /** A row for each query of a clip: its cost for each object, and three numbers that are above 0 where it is uncovered, doubtful and refuted. */
    private static NDArray compare(
            Pass pass, Prediction layer, int clip, NDArray objects, Optional<NDArray> marks, NDArray at) {
        long queries = layer.classes().size(1);
        return pass.apart(layer.masks().stopGradient(), (part, masks) -> {
            NDArray logits =
                    PointSampler.sample(masks.get(clip), at).swapAxes(0, 1).reshape(queries, -1);
            NDArray targets = PointSampler.sample(part.view(objects), at).reshape(objects.size(0), -1);
            NDArray probabilities = layer.classes().stopGradient().softmax(2).get("{}, :, 0", clip);
            NDArray votes = marks.map(all ->
                            PointSampler.sample(part.view(all).get(clip), at).reshape(2, -1))
                    .map(atPoints -> EngineArrays.above(logits, 0).matMul(atPoints.transpose()))
                    .orElseGet(() -> part.manager().zeros(new Shape(queries, 2)));
            return NDArrays.concat(
                    new NDList(
                            cost(probabilities, logits, targets),
                            uncovered(probabilities, logits, targets).expandDims(1),
                            votes),
                    1);
        });
    }

    /** @param tables gives what {@link #compare} has made of each clip with objects */
    private Matches matches(List<TrainingClip> clips, Iterator<Tensor> tables) {
        List<Pair> pairs = new ArrayList<>();
        BitSet unknown = new BitSet();
        for (int clip = 0, first = 0;
                clip < clips.size();
                first += clips.get(clip++).instances()) {
            int objects = clips.get(clip).instances();
            if (objects == 0) {
                continue;
            }
            Tensor table = tables.next();
            int queries = table.length(0);
            int[] queryOf = assign(table, objects);
            for (int query = 0; query < queries; query++) {
                float[] row = table.item(query).values();
                boolean uncovered = dropLoss && !clips.get(clip).complete() && row[objects] > 0;
                boolean doubtful = row[objects + 1] > 0;
                boolean refuted = row[objects + 2] > 0;
                unknown.set(clip * queries + query, (uncovered && !refuted) || doubtful);
                int object = Ints.indexOf(queryOf, query);
                if (object >= 0) {
                    pairs.add(new Pair(clip, query, first + object));
                }
            }
        }
        return new Matches(pairs, unknown);
    }

    /** (Q): above 0 for queries that are sure of a mask which no label covers; takes what {@link #cost} takes. */
    static NDArray uncovered(NDArray probabilities, NDArray logits, NDArray targets) {
        NDArray inside = EngineArrays.above(logits, 0);
        NDArray labelled = targets.max(new int[] {0});
        NDArray covered = inside.mul(labelled).sum(new int[] {-1});
        NDArray beyond = EngineArrays.scale(inside.sum(new int[] {-1}), COVERED).sub(covered);
        return beyond.mul(probabilities
                .gte(EngineArrays.number(logits.getManager(), SURE))
                .toType(DataType.FLOAT32, false));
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
        NDArray entropy =
                softPlus.sub(logits.matMul(truth)).div(EngineArrays.number(logits.getManager(), (double) points));
        NDArray both = inside.sum(new int[] {-1}, true).add(targets.sum(new int[] {1}));
        NDArray dice = MaskLoss.diceOfSums(inside.matMul(truth), both);
        return EngineArrays.scale(entropy, MaskLoss.MASK_WEIGHT)
                .add(EngineArrays.scale(dice, MaskLoss.DICE_WEIGHT))
                .sub(EngineArrays.scale(probabilities.expandDims(-1), SetLoss.CLASS_WEIGHT));
    }

    private static int[] assign(Tensor table, int objects) {
        int queries = table.length(0);
        double[][] matrix = new double[objects][queries];
        for (int query = 0; query < queries; query++) {
            for (int k = 0; k < objects; k++) {
                double value = table.values()[query * table.length(1) + k];
                matrix[k][query] = Double.isFinite(value) ? value : WORST;
            }
        }
        return HungarianAssignment.solve(matrix);
    }
}
