package io.flowcut.activities.models.layers;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;

/**
 * Attention (Vaswani et al. 2017) without ever holding how all tokens compare with all others (Dao et al., FlashAttention,
 * 2022): in memory, that takes half of the time of a transformer. PyTorch has it, DJL has no call for it, so a program of one
 * line for PyTorch makes the call.
 */
public final class Attention {

    /** Comparisons up to which holding them all in bfloat16 is faster; PyTorch's own attention gains nothing by that type. */
    private static final long MOST_HELD = 1 << 22;

    private Attention() {}

    /** Attention in bfloat16, where the pass allows it. Values may have fewer channels than keys. */
    public static NDArray attend(Pass pass, NDArray queries, NDArray keys, NDArray values) {
        long comparisons =
                queries.size() / queries.getShape().tail() * keys.getShape().get(2);
        if (pass.usesBfloat16() && comparisons <= MOST_HELD) {
            return TorchFunction.BFLOAT16_ATTENTION.apply(queries, keys, values);
        }
        return attend(queries, keys, values);
    }

    /** Queries (B, N, Q, D), keys and values (B, N, K, D) to (B, N, Q, D). PyTorch holds all comparisons of fewer dimensions. */
    public static NDArray attend(NDArray queries, NDArray keys, NDArray values) {
        return TorchFunction.ATTENTION.apply(queries, keys, values);
    }

    /** Self-attention with several heads: three times (B, N, C), which are projected already, to the same. */
    public static NDArray multiHead(int heads, NDArray queries, NDArray keys, NDArray values) {
        return attend(splitHeads(queries, heads), splitHeads(keys, heads), splitHeads(values, heads))
                .swapAxes(1, 2)
                .reshape(queries.getShape());
    }

    /** (B, N, C) to (B, heads, N, C / heads). */
    public static NDArray splitHeads(NDArray tokens, int heads) {
        Shape shape = tokens.getShape();
        return tokens.reshape(shape.get(0), shape.get(1), heads, -1).swapAxes(1, 2);
    }
}
