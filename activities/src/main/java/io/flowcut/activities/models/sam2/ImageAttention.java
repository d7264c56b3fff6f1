package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Parameter;
import ai.djl.nn.core.Linear;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.EngineArrays;

/**
 * Attention between the few tokens of a prompt and the thousands of an image, in either direction. Its four linear maps are
 * all applied on the side of the prompt, which is the same by the rules of products and a fraction of the work: the image
 * itself is never mapped.
 */
final class ImageAttention extends ConfiguredLayer {
    private final int width = size("hidden_size");
    private final int heads = size("num_attention_heads");
    /** Channels of all heads together. */
    private final int inner = width / size("attention_downsample_rate");

    private final int each = inner / heads;
    private final double factor = 1 / Math.sqrt(each);
    private final Projection queries = projection("q_proj", width, inner);
    private final Projection keys = projection("k_proj", width, inner);
    private final Projection values = projection("v_proj", width, inner);
    private final Projection output = projection("o_proj", inner, width);

    private record Projection(Parameter weight, Parameter bias) {
        NDArray apply(NDArray tokens) {
            return Linear.linear(tokens, weight.getArray(), bias.getArray()).singletonOrThrow();
        }
    }

    ImageAttention(JsonNode config) {
        super(config);
    }

    private Projection projection(String name, int in, int out) {
        return new Projection(pretrained(name + ".weight", out, in), pretrained(name + ".bias", out));
    }

    /**
     * The prompts look at the image.
     *
     * @param tokens (N * T, C)
     * @param placed (N, C, P), or (1, C, P) when all prompts look at the same: the image with its places
     * @param image the same without places, as (N or 1, P, C)
     * @return (N * T, C)
     */
    NDArray look(NDArray tokens, NDArray placed, NDArray image) {
        // What the keys' bias adds is the same for all of the image, so it changes nothing.
        NDArray shares = compare(heads(tokens, queries), keys, placed).softmax(2);
        NDArray seen = shares.batchMatMul(image).reshape(-1, heads, width).swapAxes(0, 1);
        NDArray inward = constant(
                "inward",
                pass -> pass.exact(values.weight).reshape(heads, each, width).swapAxes(1, 2));
        return output.apply(
                seen.batchMatMul(inward).swapAxes(0, 1).reshape(-1, inner).addi(values.bias.getArray()));
    }

    /**
     * The image looks at the prompts.
     *
     * @param tokens (N * T, C) with their places
     * @param plain the same without places
     * @param placed (N or 1, C, P), the image with its places
     * @return (N, P, C)
     */
    NDArray spread(long prompts, NDArray tokens, NDArray plain, NDArray placed) {
        long pixels = placed.size(2);
        NDArray offered = heads(tokens, keys);
        NDArray always =
                offered.batchMatMul(scaled(queries.bias)).swapAxes(0, 1).reshape(prompts, -1, heads, 1);
        NDArray shares = compare(offered, queries, placed)
                .reshape(prompts, -1, heads, pixels)
                .addi(always)
                .softmax(1);
        NDArray outward = constant(
                "outward",
                pass -> pass.exact(output.weight).reshape(width, heads, each).transpose(1, 2, 0));
        NDArray given = heads(plain, values).batchMatMul(outward).swapAxes(0, 1).reshape(prompts, -1, width);
        return shares.reshape(prompts, -1, pixels)
                .swapAxes(1, 2)
                .batchMatMul(given)
                .addi(output.bias.getArray());
    }

    /** (N * T, C) to (heads, N * T, channels of a head). */
    private NDArray heads(NDArray tokens, Projection map) {
        return map.apply(tokens).reshape(-1, heads, each).swapAxes(0, 1);
    }

    /** The products of such heads with what a map would make of images (N or 1, C, P): a row of P for each token and head of an image. */
    private NDArray compare(NDArray tokens, Projection ofImage, NDArray images) {
        return tokens.batchMatMul(scaled(ofImage.weight))
                .swapAxes(0, 1)
                .reshape(images.size(0), -1, width)
                .batchMatMul(images);
    }

    /** A weight or a bias for each head, times the factor of the products. */
    private NDArray scaled(Parameter weight) {
        return constant(weight, pass -> EngineArrays.scale(pass.exact(weight).reshape(heads, each, -1), factor));
    }
}
