package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import com.google.common.primitives.Bytes;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.mask2former.ClipMatcher.Pair;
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
    MaskLoss.Terms of(NetworkOutput output, List<TrainingClip> clips, SplittableRandom random) {
        NDArray classes = NDArrays.stack(output.classLogits());
        NDArray masks = NDArrays.stack(output.maskLogits());
        NDArray truth = truth(masks.getManager(), clips);
        ClipMatcher matcher = new ClipMatcher(points);
        ClipMatcher.Matches matches = matcher.match(classes.stopGradient(), masks.stopGradient(), clips, truth, random);
        NDList terms = new NDList(EngineArrays.scale(classification(classes, matches), CLASS_WEIGHT));
        terms.addAll(maskTerms(masks, truth, matches.pairs(), random));
        NDArray layers = NDArrays.stack(terms);
        return new MaskLoss.Terms(layers.sum(), layers.stopGradient());
    }

    /** (objects of all clips, T, H, W): 1 inside, 0 outside. */
    private static NDArray truth(NDManager manager, List<TrainingClip> clips) {
        byte[] pixels = Bytes.concat(clips.stream().map(TrainingClip::masks).toArray(byte[][]::new));
        float[] masks = new float[pixels.length];
        for (int i = 0; i < masks.length; i++) {
            masks[i] = pixels[i];
        }
        TrainingClip first = clips.get(0);
        int objects = clips.stream().mapToInt(TrainingClip::instances).sum();
        return EngineArrays.create(manager, masks, new Shape(objects, first.frames(), first.height(), first.width()));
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
            for (Pair pair : matches.pairs().get(layer)) {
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
        NDArray ofObjects = likelihood.get("..., 0").mul(object);
        NDArray right = ofObjects.add(likelihood.get("..., 1").mul(object.neg().add(1)));
        return EngineArrays.scale(right.mul(weight).sum(new int[] {1}), -1 / weightSum);
    }

    /** Cross entropy and dice, each (L), over R masks a layer: one for every pair and frame. */
    private NDList maskTerms(NDArray masks, NDArray truth, List<List<Pair>> pairs, SplittableRandom random) {
        int frames = (int) masks.size(2);
        int rows = pairs.get(0).size() * frames;
        if (rows == 0) {
            // Nothing to compare, but every weight gets a gradient.
            NDArray none = EngineArrays.scale(masks.sum(), 0).broadcast(new Shape(pairs.size()));
            return new NDList(none, none);
        }
        long[][] predicted = new long[pairs.size()][rows];
        long[][] labelled = new long[pairs.size()][rows];
        for (int layer = 0; layer < pairs.size(); layer++) {
            for (int row = 0; row < rows; row++) {
                Pair pair = pairs.get(layer).get(row / frames);
                predicted[layer][row] =
                        ClipMatcher.mask(masks.getShape(), layer, pair.clip(), row % frames, pair.query());
                labelled[layer][row] = (long) pair.instance() * frames + row % frames;
            }
        }
        NDManager manager = truth.getManager();
        NDArray candidateX = PointSampler.random(manager, random, rows, (int) (OVERSAMPLE * points));
        NDArray candidateY = PointSampler.random(manager, random, rows, (int) (OVERSAMPLE * points));
        int uncertain = (int) (UNCERTAIN * points);
        // The most uncertain candidates are those with logits nearest to 0.
        NDArray certainty = PointSampler.sample(masks.stopGradient(), predicted, candidateX, candidateY)
                .abs();
        NDArray chosen = certainty.topK(uncertain, 2, false, false).get(1).toType(DataType.INT64, false);
        NDArray x = coordinates(candidateX, chosen, PointSampler.random(manager, random, rows, points - uncertain));
        NDArray y = coordinates(candidateY, chosen, PointSampler.random(manager, random, rows, points - uncertain));
        NDArray logits = PointSampler.sample(masks, predicted, x, y);
        NDArray targets = PointSampler.sample(truth, labelled, x, y);
        return new NDList(
                EngineArrays.scale(MaskLoss.crossEntropy(logits, targets).mean(new int[] {1}), MaskLoss.MASK_WEIGHT),
                EngineArrays.scale(MaskLoss.dice(logits, targets).mean(new int[] {1}), MaskLoss.DICE_WEIGHT));
    }

    /** (L, R, N): for each layer the candidates (R, C) that it has chosen, and then the others, which all layers share. */
    private static NDArray coordinates(NDArray candidates, NDArray chosen, NDArray others) {
        UnaryOperator<NDArray> forAll = rows ->
                rows.expandDims(0).broadcast(chosen.getShape().slice(0, 1).addAll(rows.getShape()));
        return forAll.apply(candidates).gather(chosen, 2).concat(forAll.apply(others), 2);
    }
}
