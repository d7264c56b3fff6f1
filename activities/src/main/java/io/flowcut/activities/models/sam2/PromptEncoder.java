package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.Pass;

/** Makes tokens of points and boxes (Kirillov et al., Segment Anything, 2023). */
final class PromptEncoder extends ConfiguredLayer {
    private final int width = size("hidden_size");
    private final int known = size("num_point_embeddings");
    private final PositionEncoding places = part("shared_embedding", new PositionEncoding(width));
    private final Parameter kinds = pretrained("point_embed.weight", known, width);
    private final Parameter noPoint = pretrained("not_a_point_embed.weight", 1, width);
    private final Parameter noMask = pretrained("no_mask_embed.weight", 1, width);

    /** @param config the part of config.json that is about it */
    PromptEncoder(JsonNode config) {
        super(config);
    }

    /**
     * @param side height and width of the image
     * @return (1, tokens, channels)
     */
    NDArray tokens(Pass pass, Prompt prompt, int side) {
        int points = prompt.labels().length;
        NDArray end = pass.exact(noPoint);
        if (points == 0) {
            // As the network was trained: no point, and the end of the points.
            return end.concat(end).expandDims(0);
        }
        float[] at = new float[2 * points];
        float[] labels = new float[known * points];
        for (int i = 0; i < points; i++) {
            at[2 * i] = (prompt.points()[2 * i] + 0.5f) / side;
            at[2 * i + 1] = (prompt.points()[2 * i + 1] + 0.5f) / side;
            labels[known * i + prompt.labels()[i]] = 1;
        }
        NDArray kind = pass.constant(labels, points, known).matMul(pass.exact(kinds));
        return places.apply(pass, at).add(kind).concat(end).expandDims(0);
    }

    /** What tells the image that a prompt has no mask: (1, 1, channels). */
    NDArray noMask(Pass pass) {
        return pass.exact(noMask).reshape(1, 1, width);
    }
}
