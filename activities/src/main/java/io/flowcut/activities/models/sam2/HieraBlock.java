package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import java.util.Optional;

/**
 * A block of Hiera: attention within windows or over the whole image, then two layers for each token. The first block of a
 * stage may halve height and width, by pooling what asks.
 */
final class HieraBlock extends ConfiguredLayer {
    /** Tokens that go through the two layers at once on a CPU; the wide numbers between them would fill memory. */
    private static final long TOGETHER = 8192;

    private final int out;
    private final int heads;
    private final boolean halves;
    /** Height and width of a window; 0 for the whole image. */
    private final int windowSide;

    private final LayerNormalization before;
    private final Dense asked;
    private final Dense mixed;
    private final Optional<Dense> shortcut;
    private final LayerNormalization between;
    private final Dense widening;
    private final Dense narrowing;

    /**
     * @param number counts the blocks of all stages
     * @param first whether it is the first block of a later stage, which has the input and the windows of the stage before
     */
    HieraBlock(JsonNode config, int number, int stage, boolean first) {
        super(config);
        int inputStage = first ? stage - 1 : stage;
        int in = size("embed_dim_per_stage/" + inputStage);
        out = size("embed_dim_per_stage/" + stage);
        heads = size("num_attention_heads_per_stage/" + stage);
        halves = first && stage <= size("num_query_pool_stages");
        windowSide = lists("global_attention_blocks", number) ? 0 : size("window_size_per_stage/" + inputStage);
        int hidden = (int) (out * config.path("mlp_ratio").asDouble());
        double epsilon = config.path("layer_norm_eps").asDouble();
        before = part("layer_norm1", new LayerNormalization(in, epsilon));
        asked = part("attn.qkv", new Dense(in, 3 * out));
        mixed = part("attn.proj", new Dense(out, out));
        shortcut = in == out ? Optional.empty() : Optional.of(part("proj", new Dense(in, out)));
        between = part("layer_norm2", new LayerNormalization(out, epsilon));
        widening = part("mlp.proj_in", new Dense(out, hidden));
        narrowing = part("mlp.proj_out", new Dense(hidden, out));
    }

    /** The tokens of square images of this side, one after the other and row by row: (tokens, in) to (tokens, out), or a quarter as many. */
    NDArray apply(Pass pass, NDArray tokens, long side) {
        NDArray normal = before.apply(pass, tokens);
        NDArray kept =
                shortcut.map(map -> pool(map.applyToMany(pass, normal), side)).orElse(tokens);
        NDArray rows = kept.add(pass.apart(normal, (part, x) -> attend(part, x, side)));
        if (pass.isOnGpu()) {
            return rows.addi(feedForward(pass, rows));
        }
        for (long i = 0; i < rows.size(0); i += TOGETHER) {
            NDArray some = EngineArrays.slice(rows, 0, i, Math.min(rows.size(0), i + TOGETHER));
            some.addi(pass.apart(some, this::feedForward));
        }
        return rows;
    }

    /** The height and width of what it makes of images of this side. */
    long sideAfter(long side) {
        return halves ? side / 2 : side;
    }

    private NDArray feedForward(Pass pass, NDArray x) {
        return narrowing.applyToMany(pass, Activation.gelu(widening.applyToMany(pass, between.apply(pass, x))));
    }

    private NDArray attend(Pass pass, NDArray x, long side) {
        long window = windowSide == 0 ? side : windowSide;
        long across = (side + window - 1) / window;
        long padded = across * window;
        long count = x.size(0) / (side * side) * across * across;
        NDArray all = asked.applyToMany(pass, withSide(x, side, padded));
        NDList projected = halves
                ? windows(pool(EngineArrays.slice(all, 1, 0, out), padded), count, across, window / 2)
                        .addAll(windows(EngineArrays.slice(all, 1, out, 3L * out), count, across, window))
                : windows(all, count, across, window);
        NDArray seen = Attention.attend(pass, projected.get(0), projected.get(1), projected.get(2));
        return mixed.applyToMany(
                pass, withSide(images(seen, across, sideAfter(window)), sideAfter(padded), sideAfter(side)));
    }

    /** Adds zeros below and to the right, or cuts off what lies there. */
    private static NDArray withSide(NDArray x, long side, long wanted) {
        long more = wanted - side;
        if (more == 0) {
            return x;
        }
        long channels = x.size(1);
        NDArray images = x.reshape(-1, side, side, channels);
        return (more > 0 ? images.pad(new Shape(0, 0, 0, more, 0, more), 0) : images.get(":, :{}, :{}", wanted, wanted))
                .reshape(-1, channels);
    }

    /** The largest of four, where the block halves height and width. */
    private NDArray pool(NDArray x, long side) {
        if (!halves) {
            return x;
        }
        NDList rows = EngineArrays.pieces(x.reshape(-1, 2, side / 2, 2, out), 1, 1);
        NDList columns = EngineArrays.pieces(rows.get(0).maximum(rows.get(1)), 3, 1);
        return columns.get(0).maximum(columns.get(1)).reshape(-1, out);
    }

    /** (tokens, N * C) to N times (count, heads, window * window, C / heads), for so many windows across an image. */
    private NDList windows(NDArray x, long count, long across, long window) {
        NDArray all = x.reshape(count / across, window, across, window, -1, heads, out / heads)
                .transpose(4, 0, 2, 5, 1, 3, 6)
                .reshape(-1, heads, window * window, out / heads);
        return EngineArrays.pieces(all, 0, count);
    }

    /** Back to (tokens, C). */
    private NDArray images(NDArray windows, long across, long window) {
        return windows.reshape(-1, across, heads, window, window, out / heads)
                .transpose(0, 3, 1, 4, 2, 5)
                .reshape(-1, out);
    }
}
