package io.flowcut.activities.training.session;

import static io.flowcut.activities.models.layers.EngineArrays.scale;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import io.flowcut.activities.models.layers.EngineArrays;

/**
 * Momentum that is orthogonalised by a Newton-Schulz iteration (Jordan et al., Muon, 2024). Rare directions, such as those of small objects, then learn as
 * fast as common ones.
 */
final class Muon {
    private static final double MOMENTUM = 0.9;

    /** The published polynomial, which drives all singular values close to 1 in so many iterations. */
    private static final double LINEAR = 3.4445;

    private static final double CUBIC = -4.775;
    private static final double QUINTIC = 2.0315;
    private static final int ITERATIONS = 5;

    /** The root mean square of an update, in learning rates; about three times that of AdamW's. */
    private static final double SIZE = 0.6;

    /** Layers with fewer outputs give scores and boxes, and are left to AdamW. */
    private static final int FEWEST_ROWS = 16;

    private Muon() {}

    static boolean suits(Shape weight) {
        return weight.dimension() > 1 && weight.get(0) >= FEWEST_ROWS;
    }

    /**
     * Changes a weight and its momentum in place.
     *
     * @param factor of the gradient
     */
    static void update(NDArray weight, NDArray momentum, double rate, double factor) {
        try (NDManager scope = weight.getManager().newSubManager()) {
            NDArray raw = weight.getGradient();
            raw.attach(scope);
            NDArray gradient = scale(raw, factor);
            NDArray decay = EngineArrays.number(scope, MOMENTUM);
            momentum.muli(decay).addi(gradient);
            NDArray nesterov = gradient.add(decay.mul(momentum)).reshape(weight.size(0), -1);
            double length = SIZE * Math.sqrt((double) Math.max(nesterov.size(0), nesterov.size(1)));
            weight.subi(scale(orthogonalised(nesterov), rate * length).reshape(weight.getShape()));
        }
    }

    static NDArray orthogonalised(NDArray matrix) {
        if (matrix.size(0) > matrix.size(1)) {
            return orthogonalised(matrix.transpose()).transpose();
        }
        NDArray x = matrix.div(EngineArrays.atLeast(matrix.norm(), 1e-7f));
        for (int i = 0; i < ITERATIONS; i++) {
            NDArray gram = x.matMul(x.transpose());
            x = scale(gram, CUBIC)
                    .addi(scale(gram.matMul(gram), QUINTIC))
                    .matMul(x)
                    .addi(scale(x, LINEAR));
        }
        return x;
    }
}
