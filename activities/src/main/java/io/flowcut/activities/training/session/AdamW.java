package io.flowcut.activities.training.session;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.nn.Parameter;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.jni.JniUtils;
import io.flowcut.activities.models.layers.Pass;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Adam with decoupled weight decay (Loshchilov and Hutter 2019), numbers as torch's AdamW. Scales, shifts and the learned
 * codes of queries and levels do not decay.
 */
final class AdamW {
    private static final double BETA1 = 0.9;
    private static final double BETA2 = 0.999;
    private static final double EPSILON = 1e-8;
    private static final String MEAN = "mean.";
    private static final String VARIANCE = "variance.";

    /** Endings of the names of learned codes. */
    private static final List<String> CODES = List.of("query_feat", "query_embed", "level_embed");

    private final NDManager manager;
    private final Map<String, Parameter> weights;
    private final Map<String, NDArray> moments = new LinkedHashMap<>();
    private final double weightDecay;
    private final double backboneRate;
    private final boolean muon;

    /**
     * @param backboneRate factor of the rate for weights of the backbone
     * @param muon whether the matrices that suit {@link Muon} get its updates instead
     */
    AdamW(NDManager manager, Map<String, Parameter> weights, double weightDecay, double backboneRate, boolean muon) {
        this.muon = muon;
        this.manager = manager;
        this.weights = weights;
        this.weightDecay = weightDecay;
        this.backboneRate = backboneRate;
        for (String moment : List.of(MEAN, VARIANCE)) {
            weights.forEach((name, weight) ->
                    moments.put(moment + name, manager.zeros(weight.getArray().getShape())));
        }
    }

    /** The first and second moments of the gradients, by their names in a checkpoint. */
    Map<String, NDArray> moments() {
        return moments;
    }

    /**
     * Changes all weights once by their gradients.
     *
     * @param scale factor of all gradients
     */
    void update(long step, double rate, double scale) {
        // Sending a number to a GPU waits for all its work, so each factor is sent once, and not for each weight.
        try (NDArray decay = manager.create(1 - rate * weightDecay);
                NDArray backboneDecay = manager.create(1 - rate * backboneRate * weightDecay)) {
            weights.forEach((name, weight) -> Pass.withoutGradients(() -> name.startsWith("backbone.")
                    ? update(name, weight.getArray(), step, rate * backboneRate, backboneDecay, scale)
                    : update(name, weight.getArray(), step, rate, decay, scale)));
        }
    }

    private NDArray update(String name, NDArray array, long step, double rate, NDArray decay, double scale) {
        double meanPart = 1 - Math.pow(BETA1, (double) step);
        double variancePart = Math.sqrt(1 - Math.pow(BETA2, (double) step));
        if (array.getShape().dimension() > 1 && CODES.stream().noneMatch(name::endsWith)) {
            array.muli(decay);
        }
        if (muon && Muon.suits(array.getShape())) {
            Muon.update(array, Objects.requireNonNull(moments.get(MEAN + name)), rate, scale);
            return array;
        }
        try (NDArray gradient = array.getGradient()) {
            // The engine's denominator lacks the correction of the variance, so rate and epsilon have it.
            array.getNDArrayInternal()
                    .adamUpdate(
                            new NDList(array, gradient, moments.get(MEAN + name), moments.get(VARIANCE + name)),
                            new NDList(array),
                            (float) rate,
                            (float) (rate * variancePart / meanPart),
                            0,
                            (float) scale,
                            -1,
                            (float) BETA1,
                            (float) BETA2,
                            (float) (EPSILON * variancePart),
                            false,
                            true);
        }
        return array;
    }

    void clearGradients() {
        weights.values().forEach(weight -> JniUtils.zeroGrad((PtNDArray) weight.getArray()));
    }

    double gradientNorm(NDManager scope) {
        NDList norms = new NDList(weights.size());
        for (Parameter weight : weights.values()) {
            NDArray gradient = weight.getArray().getGradient();
            gradient.attach(scope);
            norms.add(gradient.norm());
        }
        double sum = 0;
        for (float norm : NDArrays.stack(norms).toFloatArray()) {
            sum += (double) norm * norm;
        }
        return Math.sqrt(sum);
    }
}
