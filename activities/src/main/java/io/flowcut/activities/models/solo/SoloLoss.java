package io.flowcut.activities.models.solo;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.solo.EncodedSample.Target;
import io.flowcut.activities.models.trained.MaskLoss;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The loss of {@link SoloHead}. It needs no matching: a patch belongs to the object that covers it. All patches learn objectness, those on
 * objects learn their class, box and quality, and a random few of these learn their object's mask. Corrected objects weigh more than pseudo-labels.
 *
 * <p>Pseudo-labels miss objects. So a confident patch that no label touches is not penalised (DropLoss of Wang et al., Cut and Learn for
 * Unsupervised Object Detection and Instance Segmentation, CVPR 2023), nor is one that {@linkplain ObjectLikeness looks like}
 * the labelled objects. A complete frame keeps the full penalty.
 */
final class SoloLoss {
    private static final double OBJECTNESS_WEIGHT = 10;
    private static final double CLASS_WEIGHT = 1;
    private static final double QUALITY_WEIGHT = 2;
    private static final double BOX_WEIGHT = 5;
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

    /** Masks that are compared in each image. Its objects take turns, except for the last few, which go by area: pasted crowds would leave a large object almost none. */
    private static final int MASKS = 10;

    private static final int BY_AREA = 4;

    private static final int CELLS = SoloHead.PATCH / SoloHead.STRIDE;

    private final int batch;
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
    private final long[] chosen;
    private final float[] masks;
    private final float[] maskWeights;

    /** What turns the mean over the pixels of an image into the sum per pixel of the object. */
    private final float[] perArea;

    private int objectCount;
    private int maskCount;

    /**
     * Where an object is.
     *
     * @param covered for each patch, what the object covers of it, relative to its best patch
     * @param on the patches that are on it
     * @param box in pixels of the masks
     */
    private record Extent(float[] covered, int[] on, Box box) {}

    private SoloLoss(Shape classes, Shape features) {
        batch = (int) classes.get(0);
        patches = (int) classes.get(1);
        classCount = (int) classes.get(2);
        width = (int) features.get(3);
        pixels = (int) features.get(2) * width;
        objectness = new float[batch * patches];
        patchWeights = new float[batch * patches];
        Arrays.fill(patchWeights, 1);
        quality = new float[batch * patches];
        shares = new float[batch * patches];
        classWeights = new float[batch * patches * classCount];
        from = new float[2 * batch * patches];
        to = new float[2 * batch * patches];
        chosen = new long[batch * MASKS];
        masks = new float[batch * MASKS * pixels];
        maskWeights = new float[batch * MASKS];
        perArea = new float[batch * MASKS];
    }

    /**
     * @param trusted whether the head has learned enough for DropLoss
     * @param random chooses the patches whose masks are compared
     */
    public static MaskLoss.Terms of(
            SoloHead.Output<NDArray> output, List<EncodedSample> samples, boolean trusted, SplittableRandom random) {
        SoloLoss loss =
                new SoloLoss(output.classes().getShape(), output.features().getShape());
        float[] predicted = output.objectness().toFloatArray();
        for (int image = 0; image < samples.size(); image++) {
            List<Target> targets = samples.get(image).targets();
            List<Extent> extents = targets.stream().map(loss::extent).toList();
            loss.assignPatches(image, targets, extents);
            loss.assignMasks(image, targets, extents, random);
            if (trusted && !samples.get(image).complete()) {
                loss.drop(image, extents, predicted, samples.get(image).tokens());
            }
        }
        return loss.compare(output);
    }

    private Extent extent(Target target) {
        float[] covered = new float[patches];
        float most = 0;
        int fullest = 0;
        for (int pixel = 0; pixel < pixels; pixel++) {
            int patch = pixel / width / CELLS * (width / CELLS) + pixel % width / CELLS;
            covered[patch] += target.coverage()[pixel];
            most = Math.max(most, covered[patch]);
            fullest = Math.max(fullest, target.coverage()[pixel]);
        }
        for (int patch = 0; patch < patches; patch++) {
            covered[patch] /= most;
        }
        // The box leaves out the pixels that the object hardly reaches into.
        int least = fullest / 4;
        Box all = new Box(0, 0, width, pixels / width);
        return new Extent(
                covered,
                IntStream.range(0, patches)
                        .filter(patch -> covered[patch] > ON_OBJECT)
                        .toArray(),
                BinaryMask.where(all.width(), all.height(), all, pixel -> target.coverage()[pixel] > least)
                        .box()
                        .orElseThrow());
    }

    /** A patch that is on two objects goes to the one that needs it more. */
    private void assignPatches(int image, List<Target> targets, List<Extent> extents) {
        float[] best = new float[patches];
        for (int k = 0; k < targets.size(); k++) {
            Target target = targets.get(k);
            Extent extent = extents.get(k);
            int count = extent.on().length;
            for (int patch : extent.on()) {
                if (extent.covered()[patch] <= best[patch]) {
                    continue;
                }
                best[patch] = extent.covered()[patch];
                int at = image * patches + patch;
                objectness[at] = 1;
                patchWeights[at] = weight(target) * Math.max(1, Math.min(HEAVIEST, LEAST_PATCHES / count));
                quality[at] = (float) target.score();
                shares[at] = weight(target) / count;
                Arrays.fill(classWeights, at * classCount, (at + 1) * classCount, 0);
                classWeights[at * classCount + target.category()] = shares[at];
                from[2 * at] = (float) extent.box().top() / CELLS;
                from[2 * at + 1] = (float) extent.box().left() / CELLS;
                to[2 * at] = (float) extent.box().bottom() / CELLS;
                to[2 * at + 1] = (float) extent.box().right() / CELLS;
            }
            objectCount++;
        }
    }

    private void assignMasks(int image, List<Target> targets, List<Extent> extents, SplittableRandom random) {
        int first = random.nextInt(Math.max(1, targets.size()));
        int[] owners = IntStream.range(0, targets.size())
                .flatMap(k -> IntStream.of(extents.get(k).on()).map(patch -> k))
                .toArray();
        for (int i = 0; i < MASKS && !targets.isEmpty(); i++) {
            int k = i < MASKS - BY_AREA ? (first + i) % targets.size() : owners[random.nextInt(owners.length)];
            int row = image * MASKS + i;
            int[] on = extents.get(k).on();
            chosen[row] = on[random.nextInt(on.length)];
            maskWeights[row] = weight(targets.get(k));
            maskCount++;
            byte[] coverage = targets.get(k).coverage();
            float area = LEAST_AREA;
            for (int pixel = 0; pixel < pixels; pixel++) {
                masks[row * pixels + pixel] = (float) coverage[pixel] / EncodedSample.FULL;
                area += masks[row * pixels + pixel];
            }
            perArea[row] = pixels / area;
        }
    }

    private void drop(int image, List<Extent> extents, float[] predicted, float[] tokens) {
        double[] likeness =
                ObjectLikeness.of(tokens, Arrays.copyOfRange(objectness, image * patches, (image + 1) * patches));
        IntStream.range(0, patches)
                .filter(patch -> predicted[image * patches + patch] > CONFIDENT || likeness[patch] > ALIKE)
                .filter(patch -> extents.stream().allMatch(extent -> extent.covered()[patch] == 0))
                .forEach(patch -> patchWeights[image * patches + patch] = 0);
    }

    private static float weight(Target target) {
        return target.score() >= 1 ? CORRECTED_WEIGHT : 1;
    }

    private MaskLoss.Terms compare(SoloHead.Output<NDArray> output) {
        NDManager manager = output.kernels().getManager();
        Shape perPatch = new Shape(batch, patches, 1);
        int objects = Math.max(1, objectCount);
        NDArray found = MaskLoss.crossEntropy(output.objectness(), EngineArrays.create(manager, objectness, perPatch));
        NDArray detection = weighted(found, patchWeights, OBJECTNESS_WEIGHT / (batch * patches))
                .sub(weighted(output.classes().logSoftmax(2), classWeights, CLASS_WEIGHT / objects));
        NDArray expected = EngineArrays.create(manager, quality, perPatch);
        if (output.boxes().isPresent()) {
            Overlap overlap = overlap(output.boxes().get());
            detection = detection.add(weighted(overlap.generalised().neg().add(1), shares, BOX_WEIGHT / objects));
            expected = expected.sqrt().mul(overlap.iou().stopGradient());
        }
        detection = detection.add(
                weighted(MaskLoss.crossEntropy(output.quality(), expected), shares, QUALITY_WEIGHT / objects));

        long kernel = output.kernels().getShape().get(2);
        NDArray rows =
                EngineArrays.create(manager, chosen, new Shape(batch, MASKS, 1)).broadcast(batch, MASKS, kernel);
        NDArray logits = EngineArrays.atLeast(
                output.kernels().gather(rows, 1).matMul(output.features().reshape(batch, kernel, pixels)),
                LOWEST_LOGIT);
        NDArray truth = EngineArrays.create(manager, masks, logits.getShape());
        int count = Math.max(1, maskCount);
        // Small objects count as much as large ones. The logarithm keeps a mask that is far off from outweighing the
        // rest.
        NDArray errors = MaskLoss.crossEntropy(logits, truth)
                .mul(EngineArrays.create(manager, perArea, new Shape(batch, MASKS)));
        NDArray entropy = weighted(errors.add(1).log(), maskWeights, MASK_WEIGHT / count);
        NDArray dice = weighted(MaskLoss.dice(logits, truth), maskWeights, MaskLoss.DICE_WEIGHT / count);

        NDArray terms = NDArrays.stack(new NDList(detection, entropy, dice)).reshape(3, 1);
        return new MaskLoss.Terms(terms.sum(), terms.stopGradient());
    }

    /** Each (B, P, 1). The generalised IoU (Rezatofighi et al., CVPR 2019) also has a gradient where boxes do not meet. */
    private record Overlap(NDArray iou, NDArray generalised) {}

    private Overlap overlap(SoloHead.Boxes<NDArray> boxes) {
        NDArray trueFrom = EngineArrays.create(
                boxes.from().getManager(), from, boxes.from().getShape());
        NDArray trueTo =
                EngineArrays.create(boxes.to().getManager(), to, boxes.to().getShape());
        NDArray shared = area(boxes.from().maximum(trueFrom), boxes.to().minimum(trueTo));
        NDArray union =
                area(boxes.from(), boxes.to()).add(area(trueFrom, trueTo)).sub(shared);
        NDArray hull = area(boxes.from().minimum(trueFrom), boxes.to().maximum(trueTo));
        NDArray iou = shared.div(union);
        return new Overlap(iou, iou.sub(hull.sub(union).div(hull)));
    }

    private static NDArray area(NDArray from, NDArray to) {
        NDList sides = Activation.relu(to.sub(from)).split(2, 2);
        return sides.get(0).mul(sides.get(1));
    }

    private static NDArray weighted(NDArray values, float[] weights, double factor) {
        NDArray each = EngineArrays.create(values.getManager(), weights, values.getShape());
        return EngineArrays.scale(values.mul(each).sum(), factor);
    }
}
