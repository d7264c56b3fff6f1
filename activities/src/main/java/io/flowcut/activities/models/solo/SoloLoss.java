package io.flowcut.activities.models.solo;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.DataType;
import ai.djl.nn.Activation;
import com.google.common.collect.Streams;
import com.google.common.primitives.Floats;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.solo.EncodedSample.Target;
import io.flowcut.activities.models.trained.ClipSource.TrainingClip;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Scores;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The loss of {@link SoloHead}. It needs no matching: a patch belongs to the object that covers it. All patches learn objectness, those on
 * objects learn their class, box and quality, and a random few of these learn their object's mask. Corrected objects weigh more than pseudo-labels.
 * Where the head predicts boxes, the quality to learn is the IoU of a patch's box times the square root of its label's score.
 *
 * <p>Pseudo-labels miss objects. So a confident patch that no label touches is not penalised (DropLoss of Wang et al., Cut and Learn for
 * Unsupervised Object Detection and Instance Segmentation, CVPR 2023), nor is one that {@linkplain ObjectLikeness looks like}
 * the labelled objects. A complete frame keeps the full penalty, and so does a refuted pseudo-label. A doubtful one has none.
 */
final class SoloLoss {

    private static final double CLASS_WEIGHT = 1;
    private static final double QUALITY_WEIGHT = 2;

    private static final double MASK_WEIGHT = 1.5;

    /** How many pseudo-labels a corrected object outweighs. */
    static final float CORRECTED_WEIGHT = 4;

    /** The logit of objectness from which a patch is confident: a probability of 0.7. */
    private static final double CONFIDENT = 0.85;

    /** The {@link ObjectLikeness} from which a patch may be on an object. */
    private static final double ALIKE = 0.5;

    /** A patch is on an object if the object covers this share of what it covers of its best patch. Thin objects fill none. */
    private static final double ON_OBJECT = 0.5;

    /** The patches of a small object weigh as much as so many together, but each at most {@link #HEAVIEST}. */
    private static final float LEAST_PATCHES = 8;

    private static final float HEAVIEST = 4;

    /** Pixels that are added to the area of a mask before its cross entropy is divided by it. */
    private static final float LEAST_AREA = 8;

    /** Far from its box, a mask's gradients would be subnormal numbers, with which a CPU computes many times as slowly. */
    private static final float LOWEST_LOGIT = -15;

    private static final int CELLS = SoloHead.PATCH / SoloHead.STRIDE;

    private final SoloHead.Output<NDArray> output;
    private final SoloRecipe.Loss recipe;
    private final int patches;
    private final int classCount;
    private final int width;
    private final int pixels;
    private final float[] objectness;
    private final float[] patchWeights;
    private final float[] quality;

    /** The weight of a patch among those of its object. */
    private final float[] shares;

    /** (B, P, classes): the weight of a patch at its class. */
    private final float[] classWeights;

    /** (B, P, 2): the corners of the box of each patch's object. */
    private final float[] from;

    private final float[] to;

    private final IdentityHashMap<float[], NDArray> uploaded = new IdentityHashMap<>();

    /**
     * An object, and where it is.
     *
     * @param covered for each patch, what the object covers of it, relative to its best patch
     * @param on the patches that are on it
     * @param box in pixels of the masks
     */
    private record Extent(Target target, float[] covered, int[] on, Box box) {

        float weight() {
            return Scores.isChecked(target.score()) ? CORRECTED_WEIGHT : 1;
        }
    }

    private SoloLoss(SoloRecipe.Loss recipe, SoloHead.Output<NDArray> output) {
        this.recipe = recipe;
        this.output = output;
        patches = (int) output.classes().size(1);
        classCount = (int) output.classes().size(2);
        width = (int) output.features().size(3);
        pixels = (int) output.features().size(2) * width;
        int all = (int) output.objectness().size();
        objectness = new float[all];
        patchWeights = new float[all];
        Arrays.fill(patchWeights, 1);
        quality = new float[all];
        shares = new float[all];
        classWeights = new float[all * classCount];
        from = new float[2 * all];
        to = new float[2 * all];
    }

    /**
     * @param trusted whether the head has learned enough for DropLoss
     * @param random chooses the patches whose masks are compared
     */
    static MaskLoss.Terms of(
            SoloRecipe.Loss recipe,
            SoloHead.Output<NDArray> output,
            List<EncodedSample> samples,
            boolean trusted,
            SplittableRandom random) {
        SoloLoss loss = new SoloLoss(recipe, output);
        float[] predicted = output.objectness().toFloatArray();
        List<List<Extent>> extents = new ArrayList<>();
        for (int image = 0; image < samples.size(); image++) {
            EncodedSample sample = samples.get(image);
            extents.add(sample.targets().stream().map(loss::extent).toList());
            if (recipe.calibrated() && sample.complete()) {
                loss.weighBackground(image, extents.get(image));
            }
            loss.assignPatches(image, extents.get(image));
            if (trusted && !sample.complete()) {
                loss.drop(image, extents.get(image), predicted, sample.tokens());
            }
            loss.weighMarks(image, sample.marks());
        }
        NDList all =
                new NDList(loss.detection(extents.stream().mapToInt(List::size).sum()));
        NDArray terms =
                NDArrays.stack(all.addAll(loss.maskTerms(extents, random))).reshape(3, 1);
        return new MaskLoss.Terms(terms.sum(), terms.stopGradient());
    }

    private Extent extent(Target target) {
        byte[] coverage = target.coverage();
        float[] covered = new float[patches];
        int fullest = 0;
        for (int pixel = 0; pixel < pixels; pixel++) {
            covered[pixel / width / CELLS * (width / CELLS) + pixel % width / CELLS] += coverage[pixel];
            fullest = Math.max(fullest, coverage[pixel]);
        }
        float most = Floats.max(covered);
        for (int patch = 0; patch < patches; patch++) {
            covered[patch] /= most;
        }
        int[] on = IntStream.range(0, patches)
                .filter(patch -> covered[patch] > ON_OBJECT)
                .toArray();
        // The box leaves out the pixels that the object hardly reaches into.
        int least = fullest / 4;
        BinaryMask body = BinaryMask.where(width, pixels / width, pixel -> coverage[pixel] > least);
        return new Extent(target, covered, on, body.box().orElseThrow());
    }

    private void weighBackground(int image, List<Extent> extents) {
        float weight =
                (float) extents.stream().mapToDouble(Extent::weight).average().orElse(1);
        Arrays.fill(patchWeights, image * patches, (image + 1) * patches, weight);
    }

    /** A patch that is on two objects goes to the one that needs it more. */
    private void assignPatches(int image, List<Extent> extents) {
        float[] best = new float[patches];
        for (Extent extent : extents) {
            int count = extent.on().length;
            for (int patch : extent.on()) {
                if (extent.covered()[patch] <= best[patch]) {
                    continue;
                }
                best[patch] = extent.covered()[patch];
                int at = image * patches + patch;
                objectness[at] = 1;
                patchWeights[at] = extent.weight() * Math.max(1, Math.min(HEAVIEST, LEAST_PATCHES / count));
                quality[at] = (float) extent.target().score();
                shares[at] = extent.weight() / count;
                Arrays.fill(classWeights, at * classCount, (at + 1) * classCount, 0);
                classWeights[at * classCount + extent.target().category()] = shares[at];
                from[2 * at] = (float) extent.box().top() / CELLS;
                from[2 * at + 1] = (float) extent.box().left() / CELLS;
                to[2 * at] = (float) extent.box().bottom() / CELLS;
                to[2 * at + 1] = (float) extent.box().right() / CELLS;
            }
        }
    }

    private void drop(int image, List<Extent> extents, float[] predicted, float[] tokens) {
        int first = image * patches;
        double[] likeness = ObjectLikeness.of(tokens, Arrays.copyOfRange(objectness, first, first + patches));
        IntStream.range(0, patches)
                .filter(patch -> predicted[first + patch] > CONFIDENT || likeness[patch] > ALIKE)
                .filter(patch -> extents.stream().allMatch(extent -> extent.covered()[patch] == 0))
                .forEach(patch -> patchWeights[first + patch] = 0);
    }

    private void weighMarks(int image, byte[] marks) {
        for (int patch = 0, at = image * patches; patch < marks.length; patch++, at++) {
            if (marks[patch] != 0 && objectness[at] == 0) {
                patchWeights[at] = marks[patch] == TrainingClip.DOUBTFUL ? 0 : 1;
            }
        }
    }

    /** The sum of the terms of objectness, class, box and quality. */
    private NDArray detection(int objectCount) {
        int objects = Math.max(1, objectCount);
        upload(objectness, patchWeights, classWeights, quality, shares, from, to);
        NDArray found = MaskLoss.crossEntropy(output.objectness(), like(output.objectness(), objectness));
        NDArray sum = weighted(found, patchWeights, recipe.objectnessWeight() / objectness.length)
                .sub(weighted(output.classes().logSoftmax(2), classWeights, CLASS_WEIGHT / objects));
        NDArray expected = like(output.quality(), quality);
        if (output.boxes().isPresent()) {
            SoloHead.Boxes<NDArray> boxes = output.boxes().get();
            NDArray trueFrom = like(boxes.from(), from);
            NDArray trueTo = like(boxes.to(), to);
            NDArray shared = area(boxes.from().maximum(trueFrom), boxes.to().minimum(trueTo));
            NDArray union =
                    area(boxes.from(), boxes.to()).add(area(trueFrom, trueTo)).sub(shared);
            NDArray hull = area(boxes.from().minimum(trueFrom), boxes.to().maximum(trueTo));
            NDArray iou = shared.div(union);
            // The generalised IoU (Rezatofighi et al., CVPR 2019) also has a gradient where boxes do not meet.
            NDArray generalised = iou.sub(hull.sub(union).div(hull));
            sum = sum.add(weighted(EngineArrays.shift(generalised.neg(), 1), shares, recipe.boxWeight() / objects));
            expected = expected.sqrt().mul(iou.stopGradient());
        }
        return sum.add(weighted(MaskLoss.crossEntropy(output.quality(), expected), shares, QUALITY_WEIGHT / objects));
    }

    /** Cross entropy and dice of the masks of random patches. */
    private NDList maskTerms(List<List<Extent>> images, SplittableRandom random) {
        int batch = images.size();
        float[] chosen = new float[batch * recipe.masks()];
        float[] masks = new float[chosen.length * pixels];
        float[] weights = new float[chosen.length];
        // Turns the mean over the pixels of an image into the sum per pixel of the object.
        float[] perArea = new float[chosen.length];
        int count = 0;
        for (int image = 0; image < batch; image++) {
            List<Extent> extents = images.get(image);
            int first = random.nextInt(Math.max(1, extents.size()));
            List<Extent> byArea = new ArrayList<>();
            extents.forEach(extent -> byArea.addAll(Collections.nCopies(extent.on().length, extent)));
            for (int i = 0; i < recipe.masks() && !extents.isEmpty(); i++, count++) {
                Extent extent = i < recipe.masks() - recipe.byArea()
                        ? extents.get((first + i) % extents.size())
                        : byArea.get(random.nextInt(byArea.size()));
                int row = image * recipe.masks() + i;
                chosen[row] = extent.on()[random.nextInt(extent.on().length)];
                weights[row] = extent.weight();
                float area = LEAST_AREA;
                for (int pixel = 0; pixel < pixels; pixel++) {
                    masks[row * pixels + pixel] = (float) extent.target().coverage()[pixel] / EncodedSample.FULL;
                    area += masks[row * pixels + pixel];
                }
                perArea[row] = pixels / area;
            }
        }
        NDArray kernels = output.kernels();
        upload(chosen, masks, weights, perArea);
        NDArray rows = onDevice(chosen).toType(DataType.INT64, false).reshape(batch, recipe.masks(), 1);
        NDArray products = kernels.gather(rows.broadcast(batch, recipe.masks(), kernels.size(2)), 1)
                .matMul(output.features().reshape(batch, -1, pixels));
        NDArray logits = EngineArrays.atLeast(products, LOWEST_LOGIT);
        NDArray truth = like(logits, masks);
        NDArray entropy = MaskLoss.crossEntropy(logits, truth);
        // Small objects count as much as large ones. The logarithm keeps a bad mask from outweighing the rest.
        NDArray errors =
                EngineArrays.shift(entropy.mul(like(entropy, perArea)), 1).log();
        return new NDList(
                weighted(errors, weights, MASK_WEIGHT / Math.max(1, count)),
                weighted(
                        recipe.calibrated() ? squaredDice(logits, truth) : MaskLoss.dice(logits, truth),
                        weights,
                        MaskLoss.DICE_WEIGHT / Math.max(1, count)));
    }

    /** One less the dice coefficient of Milletari et al. (V-Net, 2016): (B, M, pixels) to (B, M). */
    private static NDArray squaredDice(NDArray logits, NDArray truth) {
        int[] axis = {2};
        NDArray inside = Activation.sigmoid(logits);
        NDArray common = inside.mul(truth).sum(axis);
        NDArray both = inside.square().sum(axis).add(truth.square().sum(axis));
        return MaskLoss.diceOfSums(common, both);
    }

    private static NDArray area(NDArray from, NDArray to) {
        NDList sides = Activation.relu(to.sub(from)).split(2, 2);
        return sides.get(0).mul(sides.get(1));
    }

    private NDArray weighted(NDArray values, float[] weights, double factor) {
        return EngineArrays.scale(values.mul(like(values, weights)).sum(), factor);
    }

    /** Copies finished targets and weights to the device together. */
    private void upload(float[]... all) {
        NDList arrays = EngineArrays.createAll(
                output.kernels().getManager(),
                Stream.of(all)
                        .map(values -> new Tensor(new long[] {values.length}, values))
                        .toList());
        Streams.forEachPair(Stream.of(all), arrays.stream(), uploaded::put);
    }

    private NDArray onDevice(float[] values) {
        return Objects.requireNonNull(uploaded.get(values));
    }

    /** Uploaded numbers as an array of another one's shape. */
    private NDArray like(NDArray other, float[] values) {
        return onDevice(values).reshape(other.getShape());
    }
}
