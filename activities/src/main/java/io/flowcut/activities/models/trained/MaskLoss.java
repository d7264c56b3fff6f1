package io.flowcut.activities.models.trained;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Activation;
import io.flowcut.activities.models.layers.EngineArrays;

/** The terms by which masks are compared in training, with the weights that Mask2Former gives them. */
public final class MaskLoss {

    public static final double MASK_WEIGHT = 5;
    public static final double DICE_WEIGHT = 5;

    private MaskLoss() {}

    /**
     * The loss of a batch.
     *
     * @param total the weighted sum over all terms and layers, a scalar to go backward from
     * @param layers (3, L): class, mask and dice of each layer, weighted, without gradient
     */
    public record Terms(NDArray total, NDArray layers) {}

    /** Binary cross entropy of masks, the mean over the points: (..., N) and (..., N) to (...). */
    public static NDArray crossEntropy(NDArray logits, NDArray targets) {
        int axis = logits.getShape().dimension() - 1;
        return Activation.softPlus(logits).sub(logits.mul(targets)).mean(new int[] {axis});
    }

    /**
     * One less the dice coefficient, with one point added above and below as in Mask2Former: (..., N) and (..., N) to
     * (...).
     */
    public static NDArray dice(NDArray logits, NDArray targets) {
        int[] axis = {logits.getShape().dimension() - 1};
        NDArray inside = Activation.sigmoid(logits);
        return diceOfSums(inside.mul(targets).sum(axis), inside.sum(axis).add(targets.sum(axis)));
    }

    /** The dice loss from what two masks have in common, and the sum of their sizes. */
    public static NDArray diceOfSums(NDArray common, NDArray both) {
        NDArray one = EngineArrays.number(common.getManager(), 1);
        return EngineArrays.scale(common, 2).add(one).div(both.add(one)).neg().add(one);
    }
}
