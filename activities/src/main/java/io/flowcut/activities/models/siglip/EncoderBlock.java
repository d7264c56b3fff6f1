package io.flowcut.activities.models.siglip;

import ai.djl.ndarray.NDArray;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.WeightsFile;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One block of either transformer: self-attention, then a feed-forward network. */
final class EncoderBlock extends Layer {

    private final TowerConfig config;
    private final LayerNormalization before;
    private final Dense queries;
    private final Dense keys;
    private final Dense values;
    private final Dense output;
    private final LayerNormalization between;
    private final FeedForward feedForward;

    private EncoderBlock(TowerConfig config) {
        this.config = config;
        int width = config.width();
        before = part("layer_norm1", config.normalization());
        queries = part("self_attn.q_proj", new Dense(width, width));
        keys = part("self_attn.k_proj", new Dense(width, width));
        values = part("self_attn.v_proj", new Dense(width, width));
        output = part("self_attn.out_proj", new Dense(width, width));
        between = part("layer_norm2", config.normalization());
        feedForward = part("mlp", new FeedForward(config));
    }

    /**
     * Takes batches through all blocks of a tower. Only one block is in memory at a time: reading its weights again costs less than one
     * image does, and keeping a tower would take 340 MB beside all that labelling needs.
     *
     * @param tower {@code vision_model} or {@code text_model}
     * @param batches (B, N, C) each; they are closed, and replaced by the results
     */
    static void applyAll(Pass pass, TowerConfig config, Path weights, String tower, List<NDArray> batches) {
        EncoderBlock block = new EncoderBlock(config);
        block.allocate(pass.manager());
        for (int layer = 0; layer < config.layers(); layer++) {
            String prefix = tower + ".encoder.layers." + layer + ".";
            Map<String, NDArray> named = new LinkedHashMap<>();
            block.arrays().forEach((name, array) -> named.put(prefix + name, array));
            WeightsFile.load(weights, named);
            batches.replaceAll(tokens -> {
                try (tokens) {
                    return block.apply(pass, tokens);
                }
            });
        }
    }

    /** (B, N, C) to the same. Nothing but the result stays in memory. */
    private NDArray apply(Pass outer, NDArray input) {
        return outer.apart(input, (pass, tokens) -> {
            NDArray x = tokens.add(attend(pass, before.apply(pass, tokens)));
            return x.add(feedForward.apply(pass, between.apply(pass, x)));
        });
    }

    private NDArray attend(Pass pass, NDArray x) {
        NDArray mixture = Attention.multiHead(
                config.heads(), queries.applyToMany(pass, x), keys.applyToMany(pass, x), values.applyToMany(pass, x));
        return output.applyToMany(pass, mixture);
    }
}
