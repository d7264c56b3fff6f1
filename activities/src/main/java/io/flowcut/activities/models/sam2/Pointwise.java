package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Parameter;
import ai.djl.nn.core.Linear;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;

/** A convolution of single pixels: a linear map of the last axis. */
final class Pointwise extends Layer {
    private final Parameter weight;
    private final Parameter bias;
    private final int out;

    Pointwise(int in, int out) {
        weight = pretrained("weight", out, in, 1, 1);
        bias = pretrained("bias", out);
        this.out = out;
    }

    NDArray apply(Pass pass, NDArray input) {
        return Linear.linear(input, matrix(), pass.operand(bias)).singletonOrThrow();
    }

    /** This map and then another one, as the one map that they are together. */
    NDArray applyWith(Pointwise next, NDArray input) {
        NDArray both = constant(next.weight, pass -> pass.view(next.matrix()).matMul(matrix()));
        NDArray shift = constant(
                next.bias,
                pass -> next.apply(pass, pass.exact(bias).reshape(1, out)).reshape(next.out));
        return Linear.linear(input, both, shift).singletonOrThrow();
    }

    private NDArray matrix() {
        return constant(weight, pass -> pass.exact(weight).reshape(out, -1));
    }
}
