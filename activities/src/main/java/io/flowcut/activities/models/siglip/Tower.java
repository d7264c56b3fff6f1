package io.flowcut.activities.models.siglip;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Activation;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.WeightsFile;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * What the transformers of images and of text share. Weights have the names that they have on the Hugging Face hub. config.json leaves out
 * the sizes that equal those of the base model.
 */
abstract class Tower extends ConfiguredLayer {
    private static final double GELU_SLOPE = 2 * Math.sqrt(2 / Math.PI);
    private static final double GELU_CUBE = 0.044715;

    final int width = config.path("hidden_size").asInt(768);
    final int heads = config.path("num_attention_heads").asInt(12);
    private final int hidden = config.path("intermediate_size").asInt(3072);
    private final int layers = config.path("num_hidden_layers").asInt(12);

    /** @param config {@code vision_config} or {@code text_config} */
    Tower(JsonNode config) {
        super(config);
    }

    final LayerNormalization normalization() {
        return new LayerNormalization(width, config.path("layer_norm_eps").asDouble(1e-6));
    }

    /**
     * Takes batches through all blocks of a tower. Only one block is in memory at a time: reading its weights again costs less than one
     * image does, and keeping a tower would take 340 MB beside all that labelling needs.
     *
     * @param tower {@code vision_model} or {@code text_model}
     * @param batches (B, N, C) each; they are closed, and replaced by the results
     */
    final void encode(Pass pass, Path weights, String tower, List<NDArray> batches) {
        Block block = new Block();
        block.allocate(pass.manager());
        for (int layer = 0; layer < layers; layer++) {
            String prefix = tower + ".encoder.layers." + layer + ".";
            Map<String, NDArray> named = new LinkedHashMap<>();
            block.arrays().forEach((name, array) -> named.put(prefix + name, array));
            WeightsFile.load(weights, named);
            batches.replaceAll(tokens -> {
                try (tokens) {
                    return pass.apart(tokens, block::apply);
                }
            });
        }
    }

    /** The numbers of each item of a batch. */
    static List<float[]> vectors(NDArray batch) {
        return LongStream.range(0, batch.size(0))
                .mapToObj(i -> batch.get(i).toFloatArray())
                .toList();
    }

    /** Self-attention, then a feed-forward network. */
    private final class Block extends Layer {
        private final LayerNormalization before = part("layer_norm1", normalization());
        private final Dense queries = part("self_attn.q_proj", new Dense(width, width));
        private final Dense keys = part("self_attn.k_proj", new Dense(width, width));
        private final Dense values = part("self_attn.v_proj", new Dense(width, width));
        private final Dense output = part("self_attn.out_proj", new Dense(width, width));
        private final LayerNormalization between = part("layer_norm2", normalization());
        private final FeedForward feedForward = part("mlp", new FeedForward());

        NDArray apply(Pass pass, NDArray tokens) {
            NDArray x = before.apply(pass, tokens);
            NDArray mixture = Attention.multiHead(
                    heads, queries.applyToMany(pass, x), keys.applyToMany(pass, x), values.applyToMany(pass, x));
            x = tokens.add(output.applyToMany(pass, mixture));
            return x.add(feedForward.apply(pass, between.apply(pass, x)));
        }
    }

    /** The two linear layers that follow attention. */
    final class FeedForward extends Layer {
        private final Dense widening = part("fc1", new Dense(width, hidden));
        private final Dense narrowing = part("fc2", new Dense(hidden, width));

        NDArray apply(Pass pass, NDArray tokens) {
            NDArray x = widening.applyToMany(pass, tokens);
            // SigLIP was trained with the tanh approximation of GELU, here as a sigmoid. DJL has only the exact one.
            NDArray inner =
                    x.square().muli(GELU_SLOPE * GELU_CUBE).addi(GELU_SLOPE).muli(x);
            return narrowing.applyToMany(pass, Activation.sigmoid(inner).muli(x));
        }
    }
}
