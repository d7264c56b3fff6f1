package io.flowcut.activities.models.layers;

import ai.djl.Device;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.pytorch.engine.PtEngine;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.engine.PtSymbolBlock;
import ai.djl.pytorch.jni.IValue;
import ai.djl.pytorch.jni.JniUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** A function of PyTorch that DJL has no call for, as a TorchScript program without weights. Thread-safe. */
final class TorchFunction {
    private final PtSymbolBlock program;

    /** @param name of a file among the resources in {@code layers}; the script of that name in {@code tools/models} makes it */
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
}
