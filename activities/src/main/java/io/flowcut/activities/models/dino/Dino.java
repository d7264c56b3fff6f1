package io.flowcut.activities.models.dino;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Activation;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.PatchEmbeddings;
import java.util.List;

/**
 * The vision transformer of DINO (Caron et al., Emerging Properties in Self-Supervised Vision Transformers, 2021), as far as the keys of its last
 * block. Weights have the names that they have on the Hugging Face hub.
 */
final class Dino extends ConfiguredLayer {

    private final int width = size("hidden_size");
    private final int hidden = size("intermediate_size");
    private final int heads = size("num_attention_heads");
    private final double epsilon = config.path("layer_norm_eps").asDouble();
    private final PatchEmbeddings embeddings = part("embeddings", new PatchEmbeddings(config));
    private final List<Block> blocks = parts("encoder.layer.", size("num_hidden_layers"), i -> new Block());

    Dino(JsonNode config) {
        super(config);
    }

    private final class Block extends Layer {
        private final LayerNormalization before = part("layernorm_before", new LayerNormalization(width, epsilon));
        private final Dense queries = part("attention.attention.query", new Dense(width, width));
        private final Dense keys = part("attention.attention.key", new Dense(width, width));
        private final Dense values = part("attention.attention.value", new Dense(width, width));
        private final Dense mixed = part("attention.output.dense", new Dense(width, width));
        private final LayerNormalization between = part("layernorm_after", new LayerNormalization(width, epsilon));
        private final Dense widening = part("intermediate.dense", new Dense(width, hidden));
        private final Dense narrowing = part("output.dense", new Dense(hidden, width));

        NDArray apply(Pass pass, NDArray tokens) {
            NDArray normal = before.apply(pass, tokens);
            NDArray mixture = Attention.multiHead(
                    heads, queries.apply(pass, normal), keys.apply(pass, normal), values.apply(pass, normal));
            NDArray x = tokens.add(mixed.apply(pass, mixture));
            return x.add(narrowing.apply(pass, Activation.gelu(widening.apply(pass, between.apply(pass, x)))));
        }
    }

    /**
     * @param images (B, 3, H, W), normalised; H and W are multiples of the patch
     * @return (B, tokens, features), the class token first
     */
    NDArray keys(Pass pass, NDArray images) {
        NDArray tokens = embeddings.apply(pass, images);
        for (Block block : blocks.subList(0, blocks.size() - 1)) {
            tokens = pass.apart(tokens, block::apply);
        }
        Block last = blocks.getLast();
        return last.keys.apply(pass, last.before.apply(pass, tokens));
    }
}
