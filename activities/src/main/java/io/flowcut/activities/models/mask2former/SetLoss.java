package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.mask2former.ClipMatcher.Pair;
import io.flowcut.activities.models.mask2former.VideoMaskNetwork.NetworkOutput;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.MaskLoss;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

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
    /** The floats from which points are sent at once. Those of a crowd in all layers would not fit Java's heap. */
    private static final int MOST_IN_A_COPY = 8 << 20;

    /**
     * The random points of one layer.
     *
     * @param matching (clips with objects, P, 2)
     * @param candidates (matched masks, more than P, 2), of which the most uncertain are compared
     * @param others (matched masks, the rest of P, 2)
     */
    private record Points(NDArray matching, NDArray candidates, NDArray others) {}

    /** @param random decides the points */
    MaskLoss.Terms of(Pass pass, NetworkOutput output, List<TrainingClip> clips, RandomGenerator random) {
        NDArray truth = truth(pass.manager(), clips);
        List<Points> drawn = draw(pass, output, clips, random);
        List<ClipMatcher.Prediction> predictions = IntStream.range(0, drawn.size())
                .mapToObj(layer -> new ClipMatcher.Prediction(
                        output.classLogits().get(layer),
                        output.maskLogits().get(layer),
                        drawn.get(layer).matching()))
                .toList();
        List<ClipMatcher.Matches> matches =
                new ClipMatcher(/* dropLoss= */ !published).match(pass, predictions, clips, truth);
        NDList weights = EngineArrays.createAll(
                pass.manager(),
                Lists.transform(
                        matches, own -> classWeights(output.classLogits().head().getShape(), own)));
        NDList rows = EngineArrays.createAll(
                pass.manager(),
                Lists.transform(matches, own -> rows(output.maskLogits().head().getShape(), own.pairs())));
        NDList terms = new NDList();
        for (int index = 0; index < drawn.size(); index++) {
            int layer = index;
            terms.add(pass.apart(output.maskLogits().get(layer), (part, masks) -> {
                NDArray classes = classification(
                        output.classLogits().get(layer),
                        weights.get(layer),
                        matches.get(layer).pairs().size());
                NDList own = new NDList(EngineArrays.scale(classes, CLASS_WEIGHT));
                return NDArrays.stack(
                        own.addAll(maskTerms(masks, part.view(truth), rows.get(layer), drawn.get(layer))));
            }));
        }
        NDArray layers = NDArrays.stack(terms, 1);
        return new MaskLoss.Terms(layers.sum(), layers.stopGradient());
    }

    /** The points of all layers. Their numbers are known before the matching, so they go to a GPU in few copies. */
    private List<Points> draw(Pass pass, NetworkOutput output, List<TrainingClip> clips, RandomGenerator random) {
        int queries = (int) output.classLogits().head().size(1);
        int withObjects =
                (int) clips.stream().filter(clip -> clip.instances() > 0).count();
        int masks = clips.stream()
                .mapToInt(clip -> Math.min(queries, clip.instances()) * clip.frames())
                .sum();
        int layers = output.maskLogits().size();
        NDList arrays = new NDList();
        List<Tensor> waiting = new ArrayList<>();
        for (int layer = 0; layer < layers; layer++) {
            waiting.add(PointSampler.random(random, withObjects, points));
            waiting.add(PointSampler.random(random, masks, (int) (OVERSAMPLE * points)));
            waiting.add(PointSampler.random(random, masks, points - (int) (UNCERTAIN * points)));
            if (layer == layers - 1
                    || waiting.stream().mapToLong(one -> one.values().length).sum() > MOST_IN_A_COPY) {
                arrays.addAll(EngineArrays.createAll(pass.manager(), waiting));
                waiting.clear();
            }
        }
        return Lists.partition(arrays, 3).stream()
                .map(own -> new Points(own.get(0), own.get(1), own.get(2)))
                .toList();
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
     * @param weights as {@link #classWeights} gives them
     * @param found the number of matched queries
     */
    static NDArray classification(NDArray logits, NDArray weights, int found) {
        long others = logits.size(0) * logits.size(1) - found;
        return EngineArrays.scale(logits.logSoftmax(2).mul(weights).sum(), -1 / (found + NO_OBJECT * others));
    }

    /** The weight of each logit of this shape. */
    static Tensor classWeights(Shape logits, ClipMatcher.Matches matches) {
        int queries = (int) logits.get(1);
        int all = (int) logits.get(0) * queries;
        float[] weights = new float[2 * all];
        for (int i = 0; i < all; i++) {
            weights[2 * i + 1] = matches.unknown().get(i) ? 0 : (float) NO_OBJECT;
        }
        for (Pair pair : matches.pairs()) {
            int at = pair.clip() * queries + pair.query();
            weights[2 * at] = 1;
            weights[2 * at + 1] = 0;
        }
        return new Tensor(logits.getShape(), weights);
    }

    /** (2, pairs * T): the number of each matched mask among the predicted ones, which have this shape, and that of its label. */
    private static Tensor rows(Shape masks, List<Pair> pairs) {
        int frames = (int) masks.get(1);
        int count = pairs.size() * frames;
        float[] numbers = new float[2 * count];
        for (int row = 0; row < count; row++) {
            Pair pair = pairs.get(row / frames);
            numbers[row] = (pair.clip() * frames + row % frames) * (int) masks.get(2) + pair.query();
            numbers[count + row] = pair.instance() * frames + row % frames;
        }
        return new Tensor(new long[] {2, count}, numbers);
    }

    /** Cross entropy and dice, over a mask for every pair and frame. */
    private NDList maskTerms(NDArray masks, NDArray truth, NDArray rows, Points drawn) {
        if (rows.isEmpty()) {
            // Nothing to compare, but every weight gets a gradient.
            NDArray none = EngineArrays.scale(masks.sum(), 0);
            return new NDList(none, none);
        }
        NDArray matched = select(masks, rows.get(0));
        NDArray at = uncertainPoints(matched.stopGradient(), drawn);
        NDArray logits = PointSampler.sample(matched, at);
        NDArray targets = PointSampler.sample(select(truth, rows.get(1)), at);
        double count = (double) rows.size(1) / (published ? masks.size(1) : 1);
        return new NDList(
                EngineArrays.scale(MaskLoss.crossEntropy(logits, targets).sum(), MaskLoss.MASK_WEIGHT / count),
                EngineArrays.scale(MaskLoss.dice(logits, targets).sum(), MaskLoss.DICE_WEIGHT / count));
    }

    /** (R, 1, h, w): some of the masks (..., h, w), counted through all of them. */
    private static NDArray select(NDArray masks, NDArray numbers) {
        Shape size = masks.getShape().slice(masks.getShape().dimension() - 2);
        NDArray rows = numbers.toType(DataType.INT64, false).expandDims(1);
        return masks.reshape(-1, size.size())
                .gather(rows.broadcast(numbers.size(), size.size()), 0)
                .reshape(new Shape(-1, 1).addAll(size));
    }

    /** (R, P, 2): for each mask the candidates whose logits are nearest to 0, and then random points. */
    private NDArray uncertainPoints(NDArray masks, Points drawn) {
        int rows = (int) masks.size(0);
        int uncertain = (int) (UNCERTAIN * points);
        NDArray candidates = drawn.candidates();
        NDArray certainty = PointSampler.sample(masks, candidates).abs();
        NDArray chosen = certainty.topK(uncertain, 2, false, false).get(1).toType(DataType.INT64, false);
        return candidates
                .gather(chosen.swapAxes(1, 2).broadcast(rows, uncertain, 2), 1)
                .concat(drawn.others(), 1);
    }
}
