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
        return Linear.linear(input, matrix(pass), pass.weight(bias)).singletonOrThrow();
    }

    /** This map and then another one, as the one map that they are together. */
    NDArray applyWith(Pass pass, Pointwise next, NDArray input) {
        NDArray both = next.matrix(pass).matMul(matrix(pass));
        NDArray shift = next.apply(pass, pass.weight(bias).reshape(1, out)).reshape(next.out);
        return Linear.linear(input, both, shift).singletonOrThrow();
    }

    private NDArray matrix(Pass pass) {
        return pass.weight(weight).reshape(out, -1);
    }
}
