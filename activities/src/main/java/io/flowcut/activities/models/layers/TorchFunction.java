package io.flowcut.activities.models.layers;

import ai.djl.Device;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.pytorch.engine.PtEngine;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.engine.PtSymbolBlock;
import ai.djl.pytorch.jni.IValue;
import ai.djl.pytorch.jni.IValueUtils;
import ai.djl.pytorch.jni.JniUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The functions of PyTorch that DJL has no call for, as TorchScript programs without weights. Thread-safe. */
enum TorchFunction {
    ATTENTION("attention"),
    GRID_SAMPLE("grid-sample"),
    AT_LEAST("at-least"),
    /** Attention that holds all comparisons, in bfloat16. Arguments and result are FLOAT32. */
    BFLOAT16_ATTENTION("bfloat16-attention"),
    /** A linear layer in bfloat16. Input, weight, bias and result are FLOAT32. */
    BFLOAT16_LINEAR("bfloat16");

    @SuppressWarnings("ImmutableEnumChecker") // A program without weights has no state.
    private final PtSymbolBlock program;

    /** @param name of a file among the resources in {@code layers}; {@code tools/models/torch_functions.py} makes it */
    TorchFunction(String name) {
        try (InputStream stream = TorchFunction.class.getResourceAsStream("/layers/" + name + ".pt")) {
            program = JniUtils.loadModule(
                    (PtNDManager) NDManager.newBaseManager(Device.cpu(), PtEngine.ENGINE_NAME), stream, false, false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The result belongs to the manager of the first argument. PyTorch refuses to change it in place. */
    NDArray apply(NDArray first, NDArray second, NDArray third) {
        try (IValue one = IValue.from((PtNDArray) first);
                IValue two = IValue.from((PtNDArray) second);
                IValue three = IValue.from((PtNDArray) third);
                IValue result = program.forward(one, two, three)) {
            return result.toTensor((PtNDManager) first.getManager());
        }
    }

    /** Applies the function with gradients, where this thread records them. */
    NDArray applyWithGradients(NDArray... arguments) {
        return IValueUtils.forward(program, new NDList(arguments), /* isTrain= */ true)
                .singletonOrThrow();
    }
}
