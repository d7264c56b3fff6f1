package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.mask2former.VideoMaskNetwork.NetworkOutput;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.MaskLoss;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/**
 * The loss of Mask2Former for video: queries are matched to objects over the whole clip, then classes, and masks at points
 * that are mostly near their borders (Kirillov et al. 2020, PointRend), are compared; the same at every layer. The mask
 * terms are means over objects and frames. All constants are the paper's. A query that found what no label covers is not told
 * that it is wrong.
 */
record SetLoss(int points) {
    /** Weight of the class, in the loss and in the cost of matching. */
    static final double CLASS_WEIGHT = 2;

    /** Weight of a query without an object in the classification. */
    private static final double NO_OBJECT = 0.1;

    /** Candidates for each point from which the most uncertain are taken. */
    private static final double OVERSAMPLE = 3;

    /** Share of the points that is taken for its uncertainty; the rest is random. */
    private static final double UNCERTAIN = 0.75;

    /** @param random decides the points */
    public MaskLoss.Terms of(NetworkOutput output, List<TrainingClip> clips, SplittableRandom random) {
        Predictions predictions = Predictions.of(output);
        ClipTargets targets = ClipTargets.of(clips);
        NDManager manager = predictions.masks().getManager();
        NDArray truth = EngineArrays.create(manager, targets.masks(), new Shape(targets.masks().length));
        ClipMatcher.Matches matches = new ClipMatcher(points).match(predictions.fixed(), targets, truth, random);
        List<List<ClipMatcher.Pair>> pairs = matches.pairs();
        NDArray classes = EngineArrays.scale(classification(predictions.classes(), matches), CLASS_WEIGHT);
        NDArray masks;
        NDArray dice;
        if (pairs.get(0).isEmpty()) {
            // Nothing to compare, but every weight gets a gradient.
            masks = EngineArrays.scale(predictions.masks().sum(), 0).broadcast(new Shape(predictions.layers()));
            dice = masks;
        } else {
            Rows rows = rows(predictions, targets, pairs, manager);
            Compared compared = compare(predictions, targets, truth, rows, random);
            NDArray entropy = MaskLoss.crossEntropy(compared.logits(), compared.targets());
            masks = EngineArrays.scale(entropy.mean(new int[] {1}), MaskLoss.MASK_WEIGHT);
            NDArray apart = MaskLoss.dice(compared.logits(), compared.targets());
            dice = EngineArrays.scale(apart.mean(new int[] {1}), MaskLoss.DICE_WEIGHT);
        }
        NDArray layers = NDArrays.stack(new NDList(classes, masks, dice));
        return new MaskLoss.Terms(layers.sum(), layers.stopGradient());
    }

    /**
     * Whether the right queries say that they are objects: the weighted mean of the cross entropy.
     *
     * @param logits (L, B, Q, 2)
     * @return (L)
     */
    static NDArray classification(NDArray logits, ClipMatcher.Matches matches) {
        Shape shape = logits.getShape();
        int layers = (int) shape.get(0);
        int queries = (int) shape.get(2);
        int perLayer = (int) shape.get(1) * queries;
        float[] objects = new float[layers * perLayer];
        float[] weights = new float[objects.length];
        for (int i = 0; i < weights.length; i++) {
            weights[i] = matches.unknown().get(i) ? 0 : (float) NO_OBJECT;
        }
        for (int layer = 0; layer < layers; layer++) {
            for (ClipMatcher.Pair pair : matches.pairs().get(layer)) {
                int at = layer * perLayer + pair.clip() * queries + pair.query();
                objects[at] = 1;
                weights[at] = 1;
            }
        }
        int found = matches.pairs().get(0).size();
        double weightSum = found + NO_OBJECT * (perLayer - found);
        Shape rows = new Shape(layers, perLayer);
        NDArray object = EngineArrays.create(logits.getManager(), objects, rows);
        NDArray weight = EngineArrays.create(logits.getManager(), weights, rows);
        NDArray likelihood = logits.reshape(layers, perLayer, 2).logSoftmax(2);
        NDArray right = likelihood
                .get("..., 0")
                .mul(object)
                .add(likelihood.get("..., 1").mul(object.neg().add(1)));
        return EngineArrays.scale(right.mul(weight).sum(new int[] {1}), -1 / weightSum);
    }

    /**
     * The masks to compare: one row for every layer, pair and frame.
     *
     * @param predicted (L, R, 1): where the predicted mask begins
     * @param target (L, R, 1): where the true one begins
     * @param count R
     */
    private record Rows(NDArray predicted, NDArray target, int count) {}

    private static Rows rows(
            Predictions predictions, ClipTargets targets, List<List<ClipMatcher.Pair>> pairs, NDManager manager) {
        int frames = targets.frames();
        int count = pairs.get(0).size() * frames;
        int layers = pairs.size();
        long[] predicted = new long[layers * count];
        long[] target = new long[layers * count];
        int at = 0;
        for (int layer = 0; layer < layers; layer++) {
            for (ClipMatcher.Pair pair : pairs.get(layer)) {
                for (int t = 0; t < frames; t++) {
                    predicted[at] = predictions.offset(layer, pair.clip(), t, pair.query());
                    target[at++] = targets.offset(pair.instance(), t);
                }
            }
        }
        Shape shape = new Shape(layers, count, 1);
        return new Rows(
                EngineArrays.create(manager, predicted, shape), EngineArrays.create(manager, target, shape), count);
    }

    /** Logits and truth at the points: (L, R, N) each. */
    private record Compared(NDArray logits, NDArray targets) {}

    private Compared compare(
            Predictions predictions, ClipTargets targets, NDArray truth, Rows rows, SplittableRandom random) {
        NDManager manager = truth.getManager();
        int uncertain = (int) (UNCERTAIN * points);
        int candidates = (int) (OVERSAMPLE * points);
        NDArray candidateX = PointSampler.random(manager, random, rows.count(), candidates);
        NDArray candidateY = PointSampler.random(manager, random, rows.count(), candidates);
        NDArray chosen = mostUncertain(predictions.fixed(), rows, candidateX, candidateY, uncertain);
        NDArray otherX = PointSampler.random(manager, random, rows.count(), points - uncertain);
        NDArray otherY = PointSampler.random(manager, random, rows.count(), points - uncertain);
        NDArray x = coordinates(candidateX, chosen, otherX);
        NDArray y = coordinates(candidateY, chosen, otherY);
        return new Compared(
                new PointSampler(x, y, predictions.height(), predictions.width())
                        .sample(predictions.masks(), rows.predicted()),
                new PointSampler(x, y, targets.height(), targets.width()).sample(truth, rows.target()));
    }

    /** (L, R, N): for each layer the candidates (R, C) that it has chosen, and then the others, which all layers share. */
    private static NDArray coordinates(NDArray candidates, NDArray chosen, NDArray others) {
        UnaryOperator<NDArray> forAll = rows ->
                rows.expandDims(0).broadcast(chosen.getShape().slice(0, 1).addAll(rows.getShape()));
        return forAll.apply(candidates).gather(chosen, 2).concat(forAll.apply(others), 2);
    }

    /** The candidates with logits nearest to 0: (L, R, count) indices. */
    private static NDArray mostUncertain(Predictions fixed, Rows rows, NDArray x, NDArray y, int count) {
        NDArray logits = new PointSampler(x, y, fixed.height(), fixed.width()).sample(fixed.masks(), rows.predicted());
        return logits.abs().topK(count, 2, false, false).get(1).toType(DataType.INT64, false);
    }
}
