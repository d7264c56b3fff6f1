package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import com.google.common.primitives.Bytes;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.mask2former.ClipMatcher.Pair;
import io.flowcut.activities.models.mask2former.VideoMaskNetwork.NetworkOutput;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.MaskLoss;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The loss of Mask2Former for video: queries are matched to objects over the whole clip, then classes, and masks at points
 * that are mostly near their borders (Kirillov et al. 2020, PointRend), are compared; the same at every layer. All constants are the paper's.
 *
 * @param published whether the mask terms are summed over the frames of a clip, as VideoMask2Former's are. Otherwise they are means over the frames, and
 *     a query that found what no label covers is not told that it is wrong
 */
record SetLoss(int points, boolean published) {
    /** Weight of the class, in the loss and in the cost of matching. */
    static final double CLASS_WEIGHT = 2;

    /** Weight of a query without an object in the classification. */
    private static final double NO_OBJECT = 0.1;

    /** Candidates for each point from which the most uncertain are taken. */
    private static final double OVERSAMPLE = 3;

    /** Share of the points that is taken for its uncertainty; the rest is random. */
    private static final double UNCERTAIN = 0.75;

    /** @param random decides the points */
    MaskLoss.Terms of(Pass pass, NetworkOutput output, List<TrainingClip> clips, RandomGenerator random) {
        NDArray allTruth = truth(pass.manager(), clips);
        ClipMatcher matcher = new ClipMatcher(points, /* dropLoss= */ !published);
        NDList terms = new NDList();
        for (int layer = 0; layer < output.maskLogits().size(); layer++) {
            NDArray classes = output.classLogits().get(layer);
            terms.add(pass.apart(output.maskLogits().get(layer), (part, masks) -> {
                NDArray truth = part.view(allTruth);
                ClipMatcher.Matches matches =
                        matcher.match(classes.stopGradient(), masks.stopGradient(), clips, truth, random);
                NDList own = new NDList(EngineArrays.scale(classification(classes, matches), CLASS_WEIGHT));
                return NDArrays.stack(own.addAll(maskTerms(masks, truth, matches.pairs(), random)));
            }));
        }
        NDArray layers = NDArrays.stack(terms, 1);
        return new MaskLoss.Terms(layers.sum(), layers.stopGradient());
    }

    /** (objects of all clips, T, H, W): 1 inside, 0 outside. */
    private static NDArray truth(NDManager manager, List<TrainingClip> clips) {
        byte[] pixels = Bytes.concat(clips.stream().map(TrainingClip::masks).toArray(byte[][]::new));

        TrainingClip first = clips.get(0);
        int objects = clips.stream().mapToInt(TrainingClip::instances).sum();
        Shape shape = new Shape(objects, first.frames(), first.height(), first.width());
        return objects == 0
                ? manager.zeros(shape)
                : manager.create(ByteBuffer.wrap(pixels), shape, DataType.UINT8).toType(DataType.FLOAT32, false);
    }

    /**
     * Whether the right queries say that they are objects: the weighted mean of the cross entropy.
     *
     * @param logits (B, Q, 2): of being an object, and of being none
     */
    static NDArray classification(NDArray logits, ClipMatcher.Matches matches) {
        int queries = (int) logits.size(1);
        int all = (int) logits.size(0) * queries;
        float[] weights = new float[2 * all];
        for (int i = 0; i < all; i++) {
            weights[2 * i + 1] = matches.unknown().get(i) ? 0 : (float) NO_OBJECT;
        }
        for (Pair pair : matches.pairs()) {
            int at = pair.clip() * queries + pair.query();
            weights[2 * at] = 1;
            weights[2 * at + 1] = 0;
        }
        int found = matches.pairs().size();
        NDArray weight = EngineArrays.create(logits.getManager(), weights, logits.getShape());
        return EngineArrays.scale(logits.logSoftmax(2).mul(weight).sum(), -1 / (found + NO_OBJECT * (all - found)));
    }

    /** Cross entropy and dice, over a mask for every pair and frame. */
    private NDList maskTerms(NDArray masks, NDArray truth, List<Pair> pairs, RandomGenerator random) {
        if (pairs.isEmpty()) {
            // Nothing to compare, but every weight gets a gradient.
            NDArray none = EngineArrays.scale(masks.sum(), 0);
            return new NDList(none, none);
        }
        long frames = masks.size(1);
        long[] predicted = new long[pairs.size() * (int) frames];
        long[] labelled = new long[predicted.length];
        for (int row = 0; row < predicted.length; row++) {
            Pair pair = pairs.get((int) (row / frames));
            predicted[row] = (pair.clip() * frames + row % frames) * masks.size(2) + pair.query();
            labelled[row] = pair.instance() * frames + row % frames;
        }
        NDArray matched = select(masks, predicted);
        NDArray at = uncertainPoints(matched.stopGradient(), random);
        NDArray logits = PointSampler.sample(matched, at);
        NDArray targets = PointSampler.sample(select(truth, labelled), at);
        double count = published ? pairs.size() : predicted.length;
        return new NDList(
                EngineArrays.scale(MaskLoss.crossEntropy(logits, targets).sum(), MaskLoss.MASK_WEIGHT / count),
                EngineArrays.scale(MaskLoss.dice(logits, targets).sum(), MaskLoss.DICE_WEIGHT / count));
    }

    /** (R, 1, h, w): some of the masks (..., h, w), counted through all of them. */
    private static NDArray select(NDArray masks, long[] numbers) {
        Shape size = masks.getShape().slice(masks.getShape().dimension() - 2);
        NDArray rows = EngineArrays.create(masks.getManager(), numbers, new Shape(numbers.length, 1));
        return masks.reshape(-1, size.size())
                .gather(rows.broadcast(numbers.length, size.size()), 0)
                .reshape(new Shape(-1, 1).addAll(size));
    }

    /** (R, P, 2): for each mask the candidates whose logits are nearest to 0, and then random points. */
    private NDArray uncertainPoints(NDArray masks, RandomGenerator random) {
        int rows = (int) masks.size(0);
        int uncertain = (int) (UNCERTAIN * points);
        NDArray candidates = PointSampler.random(masks.getManager(), random, rows, (int) (OVERSAMPLE * points));
        NDArray certainty = PointSampler.sample(masks, candidates).abs();
        NDArray chosen = certainty.topK(uncertain, 2, false, false).get(1).toType(DataType.INT64, false);
        return candidates
                .gather(chosen.swapAxes(1, 2).broadcast(rows, uncertain, 2), 1)
                .concat(PointSampler.random(masks.getManager(), random, rows, points - uncertain), 1);
    }
}
