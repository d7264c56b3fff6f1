package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import java.util.Optional;

/**
 * A block of Hiera: attention within windows or over the whole image, then two layers for each token. The first block of a
 * stage may halve height and width, by pooling what asks.
 */
final class HieraBlock extends ConfiguredLayer {
    /** Tokens that go through the two layers at once; the wide numbers between them would fill memory. */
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

    /** (H, W, in) to (H, W, out), or half of H and W. */
    NDArray apply(Pass pass, NDArray tokens) {
        NDArray normal = before.apply(pass, tokens);
        NDArray kept = shortcut.map(map -> pool(map.applyToMany(pass, normal))).orElse(tokens);
        NDArray x = kept.add(pass.apart(normal, this::attend));
        NDArray rows = x.reshape(-1, out);
        for (long i = 0; i < rows.size(0); i += TOGETHER) {
            NDArray some = rows.get(i + ":" + Math.min(rows.size(0), i + TOGETHER));
            some.addi(pass.apart(some, this::feedForward));
        }
        return rows.reshape(x.getShape());
    }

    private NDArray feedForward(Pass pass, NDArray x) {
        return narrowing.applyToMany(pass, Activation.gelu(widening.applyToMany(pass, between.apply(pass, x))));
    }

    private NDArray attend(Pass pass, NDArray x) {
        long height = x.size(0);
        long width = x.size(1);
        long window = windowSide == 0 ? Math.max(height, width) : windowSide;
        NDArray all = asked.applyToMany(pass, pad(x, window));
        NDArray queries = pool(all.get(":, :, :" + out));
        long asking = halves ? window / 2 : window;
        NDArray seen = Attention.attend(
                pass,
                windows(queries, asking),
                windows(all.get(":, :, " + out + ":" + 2 * out), window),
                windows(all.get(":, :, " + 2 * out + ":"), window));
        NDArray image = image(seen, queries.getShape(), asking);
        return mixed.applyToMany(pass, halves ? cut(image, height / 2, width / 2) : cut(image, height, width));
    }

    /** Zeros below and to the right, up to whole windows. */
    private static NDArray pad(NDArray x, long window) {
        long below = Math.floorMod(-x.size(0), window);
        long right = Math.floorMod(-x.size(1), window);
        return below + right == 0 ? x : x.pad(new Shape(0, 0, 0, right, 0, below), 0);
    }

    private static NDArray cut(NDArray x, long height, long width) {
        return x.size(0) == height && x.size(1) == width
                ? x
                : x.get(":" + height + ", :" + width).duplicate();
    }

    /** The largest of four, where the block halves height and width. */
    private NDArray pool(NDArray x) {
        if (!halves) {
            return x;
        }
        NDArray rows = x.reshape(x.size(0) / 2, 2, x.size(1), x.size(2));
        NDArray half = rows.get(":, 0").maximum(rows.get(":, 1")).reshape(x.size(0) / 2, x.size(1) / 2, 2, x.size(2));
        return half.get(":, :, 0").maximum(half.get(":, :, 1"));
    }

    /** (H, W, C) to (windows, heads, window * window, C / heads). */
    private NDArray windows(NDArray x, long window) {
        long down = x.size(0) / window;
        long across = x.size(1) / window;
        return x.reshape(down, window, across, window, heads, out / heads)
                .transpose(0, 2, 4, 1, 3, 5)
                .reshape(down * across, heads, window * window, out / heads);
    }

    /** Back to (H, W, C). */
    private NDArray image(NDArray windows, Shape shape, long window) {
        return windows.reshape(shape.get(0) / window, shape.get(1) / window, heads, window, window, out / heads)
                .transpose(0, 3, 1, 4, 2, 5)
                .reshape(shape);
    }
}
