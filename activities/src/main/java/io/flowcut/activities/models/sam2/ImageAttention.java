package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Pass;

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

    private record Projection(Parameter weight, Parameter bias) {}

    ImageAttention(JsonNode config) {
        super(config);
    }

    private Projection projection(String name, int in, int out) {
        return new Projection(pretrained(name + ".weight", out, in), pretrained(name + ".bias", out));
    }

    /**
     * The prompts look at the image.
     *
     * @param tokens (N, T, C)
     * @param placed (N, P, C), or (1, P, C) when all prompts look at the same: the image with its places
     * @param image the same without places
     * @return (N, T, C)
     */
    NDArray look(Pass pass, NDArray tokens, NDArray placed, NDArray image) {
        NDArray asked = heads(pass, tokens, queries);
        // What the keys' shift adds is the same for all of the image, so it changes nothing.
        NDArray shares = compare(asked.matMul(split(pass, keys)), placed).softmax(3);
        NDArray seen = meet(shares, image);
        NDArray mapped = seen.matMul(split(pass, values).swapAxes(1, 2)).add(shift(pass, values));
        return mapped.matMul(outward(pass)).sum(new int[] {1}).add(pass.exact(output.bias));
    }

    /**
     * The image looks at the prompts.
     *
     * @param tokens (N, T, C) with their places
     * @param plain the same without places
     * @param placed (N, P, C) or (1, P, C), the image with its places
     * @return (N, P, C)
     */
    NDArray spread(Pass pass, NDArray tokens, NDArray plain, NDArray placed) {
        NDArray offered = heads(pass, tokens, keys);
        NDArray always = EngineArrays.scale(offered.matMul(shift(pass, queries).swapAxes(1, 2)), factor);
        NDArray compared = compare(offered.matMul(split(pass, queries)), placed);
        NDArray shares = compared.add(always).softmax(2);
        NDArray given = heads(pass, plain, values).matMul(outward(pass));
        long rows = shares.size(1) * shares.size(2);
        return shares.reshape(shares.size(0), rows, shares.size(3))
                .swapAxes(1, 2)
                .matMul(given.reshape(shares.size(0), rows, width))
                .add(pass.exact(output.bias));
    }

    /** (heads, C / heads, width): what each head does. */
    private NDArray split(Pass pass, Projection map) {
        return pass.exact(map.weight).reshape(heads, each, width);
    }

    private NDArray shift(Pass pass, Projection map) {
        return pass.exact(map.bias).reshape(heads, 1, each);
    }

    /** (heads, C / heads, width): the way back to all channels. */
    private NDArray outward(Pass pass) {
        return pass.exact(output.weight).reshape(width, heads, each).transpose(1, 2, 0);
    }

    /** (N, T, width) to (N, heads, T, C / heads). */
    private NDArray heads(Pass pass, NDArray tokens, Projection map) {
        return tokens.expandDims(1).matMul(split(pass, map).swapAxes(1, 2)).add(shift(pass, map));
    }

    /** (N, heads, T, C) and (N or 1, P, C) to (N, heads, T, P). */
    private NDArray compare(NDArray tokens, NDArray image) {
        NDArray rows = EngineArrays.scale(tokens, factor).reshape(image.size(0), -1, width);
        return rows.matMul(image.swapAxes(1, 2)).reshape(tokens.size(0), tokens.size(1), tokens.size(2), -1);
    }

    /** (N, heads, T, P) and (N or 1, P, C) to (N, heads, T, C). */
    private NDArray meet(NDArray shares, NDArray image) {
        NDArray rows = shares.reshape(image.size(0), -1, shares.size(3));
        return rows.matMul(image).reshape(shares.size(0), shares.size(1), shares.size(2), width);
    }
}
