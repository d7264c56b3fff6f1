package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import java.util.List;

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
     * @param prompts with the same number of points
     * @param side height and width of the image
     * @return (prompts, tokens, channels)
     */
    NDArray tokens(Pass pass, List<Prompt> prompts, int side) {
        int each = prompts.get(0).labels().length;
        if (each == 0) {
            // As the network was trained: no point, and the end of the points.
            return pass.exact(noPoint).broadcast(prompts.size(), 2, width);
        }
        int points = each * prompts.size();
        float[] at = new float[2 * points];
        float[] labels = new float[known * points];
        for (int i = 0; i < points; i++) {
            Prompt prompt = prompts.get(i / each);
            int point = i % each;
            at[2 * i] = PositionEncoding.centred(prompt.points()[2 * point], side);
            at[2 * i + 1] = PositionEncoding.centred(prompt.points()[2 * point + 1], side);
            labels[known * i + prompt.labels()[point]] = 1;
        }
        NDList given = EngineArrays.createAll(
                pass.manager(),
                List.of(new Tensor(new long[] {points, 2}, at), new Tensor(new long[] {points, known}, labels)));
        return places.apply(given.get(0))
                .add(given.get(1).matMul(kinds.getArray()))
                .reshape(prompts.size(), each, width)
                .concat(pass.exact(noPoint).broadcast(prompts.size(), 1, width), 1);
    }

    /** What tells the image that a prompt has no mask: (1, 1, channels). */
    NDArray noMask(Pass pass) {
        return pass.exact(noMask).reshape(1, 1, width);
    }
}
