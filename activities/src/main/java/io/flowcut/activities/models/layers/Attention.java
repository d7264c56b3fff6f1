package io.flowcut.activities.models.layers;

import ai.djl.ndarray.NDArray;

/**
 * Attention (Vaswani et al. 2017) without ever holding how all tokens compare with all others (Dao et al., FlashAttention,
 * 2022): in memory, that takes half of the time of a transformer. PyTorch has it, DJL has no call for it, so a program of one
 * line for PyTorch makes the call.
 */
public final class Attention {
    private static final TorchFunction ATTENTION = new TorchFunction("attention");

    private Attention() {}

    /** Queries (B, N, Q, D), keys and values (B, N, K, D) to (B, N, Q, D). PyTorch holds all comparisons of fewer dimensions. */
    public static NDArray attend(NDArray queries, NDArray keys, NDArray values) {
        return ATTENTION.apply(queries, keys, values);
    }
}
