package io.flowcut.activities.models.siglip;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Parameter;
import ai.djl.nn.convolutional.Conv2d;
import ai.djl.nn.core.Linear;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.WeightsFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The vision transformer, which ends in attention pooling. */
final class ImageTower extends Tower {
    private static final String EMBEDDINGS = "vision_model.embeddings.";
    private static final String HEAD = "vision_model.head.";

    private final int patch = patch(config);
    private final long grid = side(config) / patch;
    private final Parameter patches = pretrained(EMBEDDINGS + "patch_embedding.weight", width, 3, patch, patch);
    private final Parameter patchBias = pretrained(EMBEDDINGS + "patch_embedding.bias", width);
    private final Parameter positions = pretrained(EMBEDDINGS + "position_embedding.weight", grid * grid, width);
    private final LayerNormalization last = part("vision_model.post_layernorm", normalization());
    private final Parameter probe = pretrained(HEAD + "probe", 1, 1, width);
    private final Parameter projections = pretrained(HEAD + "attention.in_proj_weight", 3L * width, width);
    private final Parameter projectionBias = pretrained(HEAD + "attention.in_proj_bias", 3L * width);
    private final Dense pooled = part(HEAD + "attention.out_proj", new Dense(width, width));
    private final LayerNormalization pooledNormalization = part(HEAD + "layernorm", normalization());
    private final FeedForward feedForward = part(HEAD + "mlp", new FeedForward());

    ImageTower(JsonNode config) {
        super(config);
    }

    static int side(JsonNode config) {
        return config.path("image_size").asInt(224);
    }

    static int patch(JsonNode config) {
        return config.path("patch_size").asInt(16);
    }

    /**
     * The embedding of each image, batch by batch. To be called once.
     *
     * @param pass owns the weights
     */
    List<List<float[]>> embed(Pass pass, Path weights, List<Siglip.Images> batches) {
        allocate(pass.manager());
        WeightsFile.load(weights, arrays());
        List<NDArray> tokens = new ArrayList<>();
        batches.forEach(batch -> tokens.add(pass.apart(pass.constant(batch.pixels()), this::patchTokens)));
        encode(pass, weights, "vision_model", tokens);
        List<List<float[]>> embeddings = new ArrayList<>();
        for (Siglip.Images batch : batches) {
            NDArray input = tokens.get(embeddings.size());
            embeddings.add(vectors(pass.apart(input, (part, x) -> head(part, x, batch.patchWeights()))));
        }
        return embeddings;
    }

    /** (B, 3, H, W) to (B, patches, C). */
    private NDArray patchTokens(Pass pass, NDArray images) {
        return Conv2d.conv2d(images, pass.weight(patches), pass.weight(patchBias), new Shape(patch, patch))
                .singletonOrThrow()
                .reshape(images.size(0), width, -1)
                .swapAxes(1, 2)
                .add(pass.exact(positions));
    }

    /**
     * @param patchWeights (B, patches): what the pooling's attention to each patch is multiplied by
     * @return (B, 1, C)
     */
    private NDArray head(Pass pass, NDArray tokens, float[] patchWeights) {
        NDArray weights = pass.constant(patchWeights, tokens.size(0), 1, 1, tokens.size(1));
        NDArray normal = last.apply(pass, tokens);
        NDArray query = project(pass, pass.exact(probe), 0);
        NDArray attention = query.matMul(project(pass, normal, 1).swapAxes(2, 3))
                .div(Math.sqrt((double) query.getShape().tail()))
                .add(weights.log())
                .softmax(3);
        NDArray x =
                pooled.apply(pass, attention.matMul(project(pass, normal, 2)).reshape(-1, 1, width));
        return x.add(feedForward.apply(pass, pooledNormalization.apply(pass, x)));
    }

    /** @param which 0 for queries, 1 for keys and 2 for values, whose weights are stored in one array */
    private NDArray project(Pass pass, NDArray tokens, int which) {
        NDArray weight = pass.weight(projections).reshape(3, width, -1).get(which);
        NDArray bias = pass.weight(projectionBias).reshape(3, -1).get(which);
        return Attention.splitHeads(Linear.linear(tokens, weight, bias).singletonOrThrow(), heads);
    }
}
