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

/**
 * Attention (Vaswani et al. 2017) without ever holding how all tokens compare with all others (Dao et al., FlashAttention,
 * 2022): in memory, that takes half of the time of a transformer. PyTorch has it, DJL has no call for it, so a program of one
 * line for PyTorch makes the call.
 */
public final class Attention {
    /** Made by {@code tools/models/attention.py}. */
    private static final String PROGRAM = "/layers/attention.pt";

    private Attention() {}

    /** One for the process: it holds no numbers. */
    private static final class Program {
        private static final PtSymbolBlock CALL = load();

        private static PtSymbolBlock load() {
            try (InputStream stream = Attention.class.getResourceAsStream(PROGRAM)) {
                return JniUtils.loadModule(
                        (PtNDManager) NDManager.newBaseManager(Device.cpu(), PtEngine.ENGINE_NAME),
                        stream,
                        false,
                        false);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Queries (B, N, Q, D), keys and values (B, N, K, D) to (B, N, Q, D). PyTorch holds all comparisons of fewer dimensions. */
    public static NDArray attend(NDArray queries, NDArray keys, NDArray values) {
        try (IValue asked = IValue.from((PtNDArray) queries);
                IValue compared = IValue.from((PtNDArray) keys);
                IValue seen = IValue.from((PtNDArray) values);
                IValue result = Program.CALL.forward(asked, compared, seen)) {
            return result.toTensor((PtNDManager) queries.getManager());
        }
    }
}
