package io.flowcut.activities.models.siglip;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Parameter;
import ai.djl.nn.convolutional.Conv2d;
import ai.djl.nn.core.Linear;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.WeightsFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The vision transformer, which ends in attention pooling. Weights have the names that they have on the Hugging Face hub. */
final class ImageTower extends Layer {

    private final TowerConfig config;
    private final Shape patch;
    private final Parameter patches;
    private final Parameter patchBias;
    private final Parameter positions;
    private final LayerNormalization last;
    private final Parameter probe;
    private final Parameter projections;
    private final Parameter projectionBias;
    private final Dense pooled;
    private final LayerNormalization pooledNormalization;
    private final FeedForward feedForward;

    /** @param grid patches along a side of the image */
    ImageTower(TowerConfig config, int patch, int grid) {
        this.config = config;
        this.patch = new Shape(patch, patch);
        int width = config.width();
        patches = pretrained("vision_model.embeddings.patch_embedding.weight", width, 3, patch, patch);
        patchBias = pretrained("vision_model.embeddings.patch_embedding.bias", width);
        positions = pretrained("vision_model.embeddings.position_embedding.weight", (long) grid * grid, width);
        last = part("vision_model.post_layernorm", config.normalization());
        probe = pretrained("vision_model.head.probe", 1, 1, width);
        projections = pretrained("vision_model.head.attention.in_proj_weight", 3L * width, width);
        projectionBias = pretrained("vision_model.head.attention.in_proj_bias", 3L * width);
        pooled = part("vision_model.head.attention.out_proj", new Dense(width, width));
        pooledNormalization = part("vision_model.head.layernorm", config.normalization());
        feedForward = part("vision_model.head.mlp", new FeedForward(config));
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
        EncoderBlock.applyAll(pass, config, weights, "vision_model", tokens);
        List<List<float[]>> embeddings = new ArrayList<>();
        for (Siglip.Images batch : batches) {
            int count = batch.pixels().length(0);
            NDArray result =
                    pass.apart(tokens.get(embeddings.size()), (part, x) -> head(part, x, batch.patchWeights()));
            embeddings.add(IntStream.range(0, count)
                    .mapToObj(i -> result.get(i).toFloatArray())
                    .toList());
        }
        return embeddings;
    }

    /** (B, 3, H, W) to (B, patches, C). */
    private NDArray patchTokens(Pass pass, NDArray images) {
        return Conv2d.conv2d(images, pass.weight(patches), pass.weight(patchBias), patch)
                .singletonOrThrow()
                .reshape(images.getShape().get(0), config.width(), -1)
                .swapAxes(1, 2)
                .add(pass.exact(positions));
    }

    /**
     * @param patchWeights (B, patches): what the pooling's attention to each patch is multiplied by
     * @return (B, 1, C)
     */
    private NDArray head(Pass pass, NDArray tokens, float[] patchWeights) {
        Shape shape = tokens.getShape();
        NDArray weights = pass.constant(patchWeights, shape.get(0), 1, 1, shape.get(1));
        NDArray x = pool(pass, last.apply(pass, tokens), weights);
        return x.add(feedForward.apply(pass, pooledNormalization.apply(pass, x)));
    }

    private NDArray pool(Pass pass, NDArray tokens, NDArray weights) {
        NDArray query = project(pass, pass.exact(probe), 0);
        NDArray attention = query.matMul(project(pass, tokens, 1).swapAxes(2, 3))
                .div(Math.sqrt((double) query.getShape().tail()))
                .add(weights.log())
                .softmax(3);
        return pooled.apply(pass, attention.matMul(project(pass, tokens, 2)).reshape(-1, 1, config.width()));
    }

    /** @param which 0 for queries, 1 for keys and 2 for values, whose weights are stored in one array */
    private NDArray project(Pass pass, NDArray tokens, int which) {
        NDArray weight = pass.weight(projections).reshape(3, config.width(), -1).get(which);
        NDArray bias = pass.weight(projectionBias).reshape(3, -1).get(which);
        return Attention.splitHeads(Linear.linear(tokens, weight, bias).singletonOrThrow(), config.heads());
    }
}
