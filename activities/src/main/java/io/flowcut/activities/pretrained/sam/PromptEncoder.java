package io.flowcut.activities.pretrained.sam;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import ai.djl.nn.core.Linear;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.layers.Layer;
import io.flowcut.activities.layers.Layers.LayerNormalization;
import io.flowcut.activities.layers.Pass;
import java.util.List;

/** Makes tokens of points and boxes, and a picture of a mask (Kirillov et al., Segment Anything, 2023). */
final class PromptEncoder extends Layer {
    private static final Start NOTHING = Start.constant(0);

    private final PlaceEncoding places;
    private final Parameter kinds;
    private final Parameter noPoint;
    private final Parameter noMask;
    private final MaskEncoder masks;
    private final int width;

    /** @param config the part of config.json that is about it */
    PromptEncoder(JsonNode config) {
        width = config.path("hidden_size").asInt();
        places = part("shared_embedding", new PlaceEncoding(width));
        kinds = weight(
                "point_embed.weight",
                NOTHING,
                config.path("num_point_embeddings").asInt(),
                width);
        noPoint = weight("not_a_point_embed.weight", NOTHING, 1, width);
        noMask = weight("no_mask_embed.weight", NOTHING, 1, width);
        masks = part(
                "mask_embed",
                new MaskEncoder(
                        config.path("mask_input_channels").asInt(),
                        width,
                        config.path("layer_norm_eps").asDouble()));
    }

    /** Halves a mask twice and gives it the channels of the picture. */
    private static final class MaskEncoder extends Layer {
        private final Parameter first;
        private final Parameter firstShift;
        private final LayerNormalization firstNormal;
        private final Parameter second;
        private final Parameter secondShift;
        private final LayerNormalization secondNormal;
        private final Pointwise last;
        private final int channels;

        MaskEncoder(int channels, int out, double epsilon) {
            this.channels = channels;
            int few = channels / 4;
            first = weight("conv1.weight", NOTHING, few, 1, 2, 2);
            firstShift = weight("conv1.bias", NOTHING, few);
            firstNormal = part("layer_norm1", new LayerNormalization(few, epsilon));
            second = weight("conv2.weight", NOTHING, channels, few, 2, 2);
            secondShift = weight("conv2.bias", NOTHING, channels);
            secondNormal = part("layer_norm2", new LayerNormalization(channels, epsilon));
            last = part("conv3", new Pointwise(channels, out));
        }

        /** (N, tokens * 16, 1), in the order of {@link Quarters}, to (N, tokens, out). */
        NDArray apply(Pass pass, NDArray pixels) {
            long count = pixels.getShape().get(0);
            NDArray x = firstNormal.apply(pass, fold(pass, pixels.reshape(count, -1, 4), first, firstShift));
            x = Activation.gelu(x).reshape(count, -1, channels);
            x = secondNormal.apply(pass, fold(pass, x, second, secondShift));
            return last.apply(pass, Activation.gelu(x));
        }

        /** A convolution that makes one of four pixels: (N, pixels, 4 * in) to (N, pixels, out). */
        private static NDArray fold(Pass pass, NDArray pixels, Parameter weight, Parameter bias) {
            NDArray kernel = pass.weight(weight);
            NDArray matrix =
                    kernel.transpose(0, 2, 3, 1).reshape(kernel.getShape().get(0), -1);
            return Linear.linear(pixels, matrix, pass.weight(bias)).singletonOrThrow();
        }
    }

    /**
     * The tokens of prompts that have the same number of points.
     *
     * @param side height and width of the picture
     * @return (prompts, tokens, channels)
     */
    NDArray tokens(Pass pass, List<Prompt> prompts, int side) {
        int points = prompts.get(0).labels().length;
        NDArray end = pass.exact(noPoint).reshape(1, 1, width).broadcast(prompts.size(), 1, width);
        if (points == 0) {
            // As the network was trained: no point, and the end of the points.
            return end.concat(end, 1);
        }
        int count = prompts.size() * points;
        int known = Math.toIntExact(kinds.getArray().getShape().get(0));
        float[] at = new float[2 * count];
        float[] labels = new float[known * count];
        for (int i = 0; i < count; i++) {
            Prompt prompt = prompts.get(i / points);
            int point = i % points;
            at[2 * i] = (prompt.points()[2 * point] + 0.5f) / side;
            at[2 * i + 1] = (prompt.points()[2 * point + 1] + 0.5f) / side;
            labels[known * i + prompt.labels()[point]] = 1;
        }
        NDArray kind = pass.constant(labels, count, known).matMul(pass.exact(kinds));
        return places.apply(pass, at)
                .add(kind)
                .reshape(prompts.size(), points, width)
                .concat(end, 1);
    }

    /**
     * What the masks of prompts add to the picture, where either all or none have one.
     *
     * @param tokens height and width of the coarse picture
     * @return (prompts, tokens, channels), or (1, 1, channels) without masks
     */
    NDArray masks(Pass pass, List<Prompt> prompts, int tokens) {
        if (prompts.get(0).mask().isEmpty()) {
            return pass.exact(noMask).reshape(1, 1, width);
        }
        NDList all = new NDList();
        for (Prompt prompt : prompts) {
            all.add(pass.constant(prompt.mask().orElseThrow(), 1, 4L * tokens, 4L * tokens, 1));
        }
        return masks.apply(pass, Quarters.twice(NDArrays.concat(all)));
    }
}
