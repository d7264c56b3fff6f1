package io.flowcut.activities.models.dinov2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.PatchEmbeddings;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * DINOv2 (Oquab et al., DINOv2: Learning Robust Visual Features without Supervision, 2024): a vision transformer that learned
 * from images alone. Weights have the names that they have on the Hugging Face hub.
 */
final class Dinov2 extends ConfiguredLayer {
    private final int width = size("hidden_size");
    private final int heads = size("num_attention_heads");
    private final double epsilon = config.path("layer_norm_eps").asDouble();
    /** Whether one half of the hidden numbers weighs the other (Shazeer, GLU Variants, 2020). */
    private final boolean gated = config.path("use_swiglu_ffn").asBoolean();

    private final PatchEmbeddings embeddings = part("embeddings", new PatchEmbeddings(config));
    private final List<Block> blocks = parts("encoder.layer.", size("num_hidden_layers"), i -> new Block());
    private final LayerNormalization last = part("layernorm", new LayerNormalization(width, epsilon));

    Dinov2(JsonNode config) {
        super(config);
    }

    /** A token for the whole image, then one for each patch: attention, then two layers. */
    private final class Block extends Layer {
        private final int hidden = gated ? (width * size("mlp_ratio") * 2 / 3 + 7) / 8 * 8 : width * size("mlp_ratio");
        private final LayerNormalization before = part("norm1", new LayerNormalization(width, epsilon));
        private final Dense queries = part("attention.attention.query", new Dense(width, width));
        private final Dense keys = part("attention.attention.key", new Dense(width, width));
        private final Dense values = part("attention.attention.value", new Dense(width, width));
        private final Dense mixed = part("attention.output.dense", new Dense(width, width));
        private final Parameter attentionScale = pretrained("layer_scale1.lambda1", width);
        private final LayerNormalization between = part("norm2", new LayerNormalization(width, epsilon));
        private final Dense widening = gated
                ? part("mlp.weights_in", new Dense(width, 2 * hidden))
                : part("mlp.fc1", new Dense(width, hidden));
        private final Dense narrowing = part(gated ? "mlp.weights_out" : "mlp.fc2", new Dense(hidden, width));
        private final Parameter scale = pretrained("layer_scale2.lambda1", width);

        /** @param tokens of all images (B * N, C): in one long list, products are faster and add the shift as well */
        NDArray apply(Pass pass, NDArray tokens, long batch) {
            NDArray normal = before.apply(pass, tokens);
            Function<Dense, NDArray> projected = map -> map.apply(pass, normal).reshape(batch, -1, width);
            NDArray mixture = Attention.multiHead(
                    heads, projected.apply(queries), projected.apply(keys), projected.apply(values));
            NDArray x = tokens.add(mixed.apply(pass, mixture.reshape(-1, width)).mul(pass.exact(attentionScale)));
            NDArray wide = widening.apply(pass, between.apply(pass, x));
            return x.add(narrowing.apply(pass, activated(wide)).mul(pass.exact(scale)));
        }

        /** Adds this layer to an ONNX graph, for tokens (B, N, C). */
        Value export(Value tokens) {
            OnnxGraph graph = tokens.graph();
            Value normal = before.export(tokens);
            Value q = queries.export(normal).reshape(0, 0, heads, -1).transpose(0, 2, 1, 3);
            Value k = keys.export(normal).reshape(0, 0, heads, -1).transpose(0, 2, 3, 1);
            Value v = values.export(normal).reshape(0, 0, heads, -1).transpose(0, 2, 1, 3);
            Value mixture = q.div(graph.constant(Math.sqrt((double) width / heads)))
                    .matMul(k)
                    .apply("Softmax")
                    .matMul(v)
                    .transpose(0, 2, 1, 3)
                    .reshape(0, 0, -1);
            Value x = tokens.add(mixed.export(mixture).mul(graph.constant(attentionScale)));
            Value wide = widening.export(between.export(x));
            return x.add(narrowing.export(activated(wide)).mul(graph.constant(scale)));
        }

        private Value activated(Value wide) {
            if (!gated) {
                return wide.apply("Gelu");
            }
            List<Value> halves = wide.apply("Split", 2, Map.of("axis", -1, "num_outputs", 2));
            return halves.get(0).apply("Sigmoid").mul(halves.get(0)).mul(halves.get(1));
        }

        private NDArray activated(NDArray wide) {
            if (!gated) {
                return Activation.gelu(wide);
            }
            NDList halves = wide.split(2, 1);
            return Activation.swish(halves.get(0), 1).mul(halves.get(1));
        }
    }

    /**
     * The features of the patches.
     *
     * @param images (B, 3, H, W), normalised; H and W are multiples of the patch
     * @return (B, tokens, features), the token of the whole image first
     */
    NDArray process(Pass pass, NDArray images) {
        long batch = images.size(0);
        NDArray x = embeddings.apply(pass, images).reshape(-1, width);
        for (Block block : blocks) {
            x = block.apply(pass, x, batch);
        }
        return last.apply(pass, x).reshape(batch, -1, width);
    }

    /**
     * Adds the network to an ONNX graph, for images of so many patches.
     *
     * @param images (B, 3, H, W), normalised
     * @return (B, patches, features)
     */
    Value export(Pass pass, Value images, int rows, int columns) {
        Value x = embeddings.export(pass, images, rows, columns);
        for (Block block : blocks) {
            x = block.export(x);
        }
        return last.export(x)
                .split(1, embeddings.leading(), (long) rows * columns)
                .get(1);
    }
}
