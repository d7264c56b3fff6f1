package io.flowcut.activities.models.siglip;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;

/** The sizes of one of the two transformers. config.json leaves out those that equal the base model's. */
record TowerConfig(int width, int hidden, int heads, int layers, double epsilon) {

    /** @param config {@code vision_config} or {@code text_config} */
    static TowerConfig of(JsonNode config) {
        return new TowerConfig(
                config.path("hidden_size").asInt(768),
                config.path("intermediate_size").asInt(3072),
                config.path("num_attention_heads").asInt(12),
                config.path("num_hidden_layers").asInt(12),
                config.path("layer_norm_eps").asDouble(1e-6));
    }

    LayerNormalization normalization() {
        return new LayerNormalization(width, epsilon);
    }
}
