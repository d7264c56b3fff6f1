package io.flowcut.activities.models.scene;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.Shape;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.scene.SceneCrops.Crop;
import io.flowcut.activities.models.trained.MaskLoss;
import java.util.List;

/**
 * The loss of {@link SceneNetwork}: the cross entropy of the foreground and of the classes, and the distance of each vote from its object's centre.
 *
 * <p>Unlabelled pixels count as background with a low weight (Liu et al., biased learning from positive and unlabelled examples, ICDM 2003). That
 * is enough for what looks like no object. Unlabelled objects are outweighed by the labelled ones, which most crops show.
 */
final class SceneLoss {
    private static final float UNLABELLED_WEIGHT = 0.15f;

    /** A cell that is wholly wrong weighs so much more than one that is right. */
    private static final float HARD_WEIGHT = 2;

    /** Cells beside an object learn its centre too, since masks may reach them. */
    private static final float RIM_WEIGHT = 0.3f;

    private static final double OFFSET_WEIGHT = 2;
    private static final double CLASS_WEIGHT = 0.5;

    /** Added to the cells of objects before the loss is divided by them: a share of all cells, and for the offsets a number. */
    private static final double LEAST_SHARE = 0.1;

    private static final double LEAST_CELLS = 50;

    /** Keeps the gradient of a distance finite at 0. */
    private static final double SMOOTH = 0.01;

    /** Below it, gradients would be subnormal numbers, with which a CPU computes many times as slowly. */
    private static final float LOWEST_LOGIT = -15;

    private final int rows;
    private final int columns;
    private final int classCount;
    private final float[] foreground;
    private final float[] weights;
    private final float[] offsets;
    private final float[] offsetWeights;
    private final float[] classes;

    private SceneLoss(Shape output) {
        rows = (int) output.get(1);
        columns = (int) output.get(2);
        classCount = (int) output.get(3) - 3;
        foreground = new float[(int) output.get(0) * rows * columns];
        weights = new float[foreground.length];
        offsets = new float[2 * foreground.length];
        offsetWeights = new float[foreground.length];
        classes = new float[classCount * foreground.length];
    }

    /** @param output as {@link SceneNetwork#apply} gives it */
    static MaskLoss.Terms of(Pass pass, NDArray output, List<Crop> crops) {
        SceneLoss loss = new SceneLoss(output.getShape());
        NDList parts = output.reshape(loss.foreground.length, -1).split(new long[] {1, 3}, 1);
        float[] logits = parts.get(0).toFloatArray();
        for (int i = 0; i < crops.size(); i++) {
            int first = i * loss.rows * loss.columns;
            loss.aim(crops.get(i), loss.cover(crops.get(i), first, logits), first);
        }
        return loss.compare(pass, parts);
    }

    /** Sets the foreground of a crop's cells and their weights, and returns the object of each. */
    private int[] cover(Crop crop, int first, float[] logits) {
        int[] owners = new int[rows * columns];
        float part = 1f / (SceneNetwork.STRIDE * SceneNetwork.STRIDE);
        float[] unlabelled = new float[owners.length];
        for (int y = 0, pixel = 0; y < crop.height(); y++) {
            for (int x = 0; x < crop.width(); x++) {
                int cell = y / SceneNetwork.STRIDE * columns + x / SceneNetwork.STRIDE;
                int owner = crop.owners()[pixel++];
                owners[cell] = owners[cell] > 0 ? owners[cell] : Math.max(0, owner);
                foreground[first + cell] += owner > 0 ? part : 0;
                weights[first + cell] += owner >= 0 ? part : 0;
                unlabelled[cell] += owner == SceneImage.UNLABELLED ? part : 0;
            }
        }
        for (int cell = 0, at = first; cell < owners.length; cell++, at++) {
            float error = Math.abs(1 / (1 + (float) Math.exp(-logits[at])) - foreground[at]);
            weights[at] = weights[at] * (1 + HARD_WEIGHT * error) + unlabelled[cell] * UNLABELLED_WEIGHT;
        }
        return owners;
    }

    /** Sets the offsets and classes of a crop's cells. */
    private void aim(Crop crop, int[] owners, int first) {
        double[][] centres = centres(owners, crop.categories().size());
        for (int cell = 0, at = first; cell < owners.length; cell++, at++) {
            int owner = owners[cell] > 0 ? owners[cell] : neighbour(owners, cell / columns, cell % columns);
            if (owner > 0) {
                offsets[2 * at] = (float) (centres[owner][0] - row(cell)) / SceneNetwork.OFFSET_UNIT;
                offsets[2 * at + 1] = (float) (centres[owner][1] - cell % columns) / SceneNetwork.OFFSET_UNIT;
                offsetWeights[at] = owners[cell] > 0 ? 1 : RIM_WEIGHT;
                classes[at * classCount + crop.categories().get(owner - 1)] = foreground[at];
            }
        }
    }

    private int row(int cell) {
        return cell / columns;
    }

    private int neighbour(int[] owners, int row, int column) {
        int owner = 0;
        for (int y = Math.max(0, row - 1); y <= Math.min(rows - 1, row + 1); y++) {
            for (int x = Math.max(0, column - 1); x <= Math.min(columns - 1, column + 1); x++) {
                owner = Math.max(owner, owners[y * columns + x]);
            }
        }
        return owner;
    }

    /** The row and column of each object's centroid. Where that lies outside a bent object, its nearest cell stands in. */
    private double[][] centres(int[] owners, int count) {
        double[][] sums = new double[count + 1][3];
        for (int cell = 0; cell < owners.length; cell++) {
            sums[owners[cell]][0] += row(cell);
            sums[owners[cell]][1] += cell % columns;
            sums[owners[cell]][2]++;
        }
        double[][] centres = new double[count + 1][];
        double[] nearest = new double[count + 1];
        for (int cell = 0; cell < owners.length; cell++) {
            int owner = owners[cell];
            double y = sums[owner][0] / sums[owner][2];
            double x = sums[owner][1] / sums[owner][2];
            double distance = Math.max(Math.abs(y - row(cell)), Math.abs(x - cell % columns));
            if (centres[owner] == null || distance < nearest[owner]) {
                nearest[owner] = distance;
                centres[owner] = distance <= 0.5 ? new double[] {y, x} : new double[] {row(cell), cell % columns};
            }
        }
        return centres;
    }

    private MaskLoss.Terms compare(Pass pass, NDList output) {
        int cells = foreground.length;
        NDArray covered = pass.constant(foreground, cells, 1);
        double area = EngineArrays.sum(pass.manager(), foreground);
        float votes = EngineArrays.sum(pass.manager(), offsetWeights);
        NDArray entropy = MaskLoss.crossEntropy(EngineArrays.atLeast(output.get(0), LOWEST_LOGIT), covered)
                .mul(pass.constant(weights, cells));
        NDArray errors = output.get(1).sub(pass.constant(offsets, cells, 2));
        NDArray voters = pass.constant(offsetWeights, cells);
        NDArray distances =
                errors.mul(errors).sum(new int[] {1}).add(SMOOTH).sqrt().mul(voters);
        NDArray named = output.get(2).logSoftmax(1).mul(pass.constant(classes, cells, classCount));
        NDArray terms = NDArrays.stack(new NDList(
                        EngineArrays.scale(named.sum(), -CLASS_WEIGHT / (area + LEAST_CELLS)),
                        EngineArrays.scale(entropy.sum(), 1 / (area + LEAST_SHARE * cells)),
                        EngineArrays.scale(distances.sum(), OFFSET_WEIGHT / (votes + LEAST_CELLS))))
                .reshape(3, 1);
        return new MaskLoss.Terms(terms.sum(), terms.stopGradient());
    }
}
