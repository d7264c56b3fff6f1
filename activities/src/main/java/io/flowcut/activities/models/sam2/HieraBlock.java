package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import java.util.Optional;

/**
 * A block of Hiera: attention within windows or over the whole image, then two layers for each token. The first block of a
 * stage may halve height and width, by pooling what asks.
 */
final class HieraBlock extends Layer {
    /** Tokens that go through the two layers at once; the wide numbers between them would fill memory. */
    private static final long TOGETHER = 8192;

    private final Form form;
    private final LayerNormalization before;
    private final Dense asked;
    private final Dense mixed;
    private final Optional<Dense> shortcut;
    private final LayerNormalization between;
    private final Dense widening;
    private final Dense narrowing;

    /**
     * @param in channels that come in
     * @param out channels that go out
     * @param window height and width of a window; 0 for the whole image
     * @param halves whether height and width are halved
     */
    record Form(int in, int out, int heads, int window, boolean halves) {}

    HieraBlock(Form form, double widening, double epsilon) {
        this.form = form;
        int out = form.out;
        int hidden = (int) (out * widening);
        before = part("layer_norm1", new LayerNormalization(form.in, epsilon));
        asked = part("attn.qkv", new Dense(form.in, 3 * out));
        mixed = part("attn.proj", new Dense(out, out));
        shortcut = form.in == out ? Optional.empty() : Optional.of(part("proj", new Dense(form.in, out)));
        between = part("layer_norm2", new LayerNormalization(out, epsilon));
        this.widening = part("mlp.proj_in", new Dense(out, hidden));
        narrowing = part("mlp.proj_out", new Dense(hidden, out));
    }

    /** (H, W, in) to (H, W, out), or half of H and W. */
    NDArray apply(Pass pass, NDArray tokens) {
        NDArray normal = before.apply(pass, tokens);
        NDArray kept = shortcut.map(map -> pool(map.applyToMany(pass, normal))).orElse(tokens);
        NDArray x = kept.add(pass.apart(normal, this::attend));
        Shape shape = x.getShape();
        NDArray rows = x.reshape(-1, form.out);
        long count = rows.getShape().get(0);
        for (long i = 0; i < count; i += TOGETHER) {
            NDArray some = rows.get(i + ":" + Math.min(count, i + TOGETHER));
            some.addi(pass.apart(some, this::feedForward));
        }
        return rows.reshape(shape);
    }

    private NDArray feedForward(Pass pass, NDArray x) {
        return narrowing.applyToMany(pass, Activation.gelu(widening.applyToMany(pass, between.apply(pass, x))));
    }

    private NDArray attend(Pass pass, NDArray x) {
        long height = x.getShape().get(0);
        long width = x.getShape().get(1);
        long window = form.window == 0 ? Math.max(height, width) : form.window;
        int out = form.out;
        NDArray all = asked.applyToMany(pass, pad(x, window));
        NDArray queries = pool(all.get(":, :, :" + out));
        long asking = form.halves ? window / 2 : window;
        NDArray seen = Attention.attend(
                pass,
                windows(queries, asking),
                windows(all.get(":, :, " + out + ":" + 2 * out), window),
                windows(all.get(":, :, " + 2 * out + ":"), window));
        NDArray image = image(seen, queries.getShape(), asking);
        NDArray real = form.halves ? cut(image, height / 2, width / 2) : cut(image, height, width);
        return mixed.applyToMany(pass, real);
    }

    /** Zeros below and to the right, up to whole windows. */
    private static NDArray pad(NDArray x, long window) {
        long below = Math.floorMod(-x.getShape().get(0), window);
        long right = Math.floorMod(-x.getShape().get(1), window);
        return below + right == 0 ? x : x.pad(new Shape(0, 0, 0, right, 0, below), 0);
    }

    private static NDArray cut(NDArray x, long height, long width) {
        return x.getShape().get(0) == height && x.getShape().get(1) == width
                ? x
                : x.get(":" + height + ", :" + width).duplicate();
    }

    /** The largest of four, where the block halves height and width. */
    private NDArray pool(NDArray x) {
        if (!form.halves) {
            return x;
        }
        Shape shape = x.getShape();
        NDArray rows = x.reshape(shape.get(0) / 2, 2, shape.get(1), shape.get(2));
        NDArray half =
                rows.get(":, 0").maximum(rows.get(":, 1")).reshape(shape.get(0) / 2, shape.get(1) / 2, 2, shape.get(2));
        return half.get(":, :, 0").maximum(half.get(":, :, 1"));
    }

    /** (H, W, C) to (windows, heads, window * window, C / heads). */
    private NDArray windows(NDArray x, long window) {
        long down = x.getShape().get(0) / window;
        long across = x.getShape().get(1) / window;
        long channels = form.out / form.heads;
        return x.reshape(down, window, across, window, form.heads, channels)
                .transpose(0, 2, 4, 1, 3, 5)
                .reshape(down * across, form.heads, window * window, channels);
    }

    /** Back to (H, W, C). */
    private NDArray image(NDArray windows, Shape shape, long window) {
        long down = shape.get(0) / window;
        long across = shape.get(1) / window;
        return windows.reshape(down, across, form.heads, window, window, form.out / form.heads)
                .transpose(0, 3, 1, 4, 2, 5)
                .reshape(shape);
    }
}
