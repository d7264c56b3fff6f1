package io.flowcut.activities.models.dinov2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import ai.djl.nn.convolutional.Conv2d;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Attention;
import io.flowcut.activities.models.layers.CubicCurve;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * DINOv2 (Oquab et al., DINOv2: Learning Robust Visual Features without Supervision, 2024): a vision transformer that learned
 * from images alone. Weights have the names that they have on the Hugging Face hub.
 */
final class Dinov2 extends Layer {

    private final Parameter patches;
    private final Parameter patchShift;
    private final Parameter classToken;
    private final Parameter places;
    /** Tokens of no place, which newer models have (Darcet et al., Vision Transformers Need Registers, 2024). */
    private final Optional<Parameter> registers;

    private final List<Block> blocks = new ArrayList<>();
    private final LayerNormalization last;
    private final int width;
    private final int patch;
    private final int side;

    /** @param config its config.json */
    Dinov2(JsonNode config) {
        width = config.path("hidden_size").asInt();
        patch = config.path("patch_size").asInt();
        side = config.path("image_size").asInt() / patch;
        patches = pretrained("embeddings.patch_embeddings.projection.weight", width, 3, patch, patch);
        patchShift = pretrained("embeddings.patch_embeddings.projection.bias", width);
        classToken = pretrained("embeddings.cls_token", 1, 1, width);
        places = pretrained("embeddings.position_embeddings", 1, 1L + side * side, width);
        int count = config.path("num_register_tokens").asInt();
        registers =
                count > 0 ? Optional.of(pretrained("embeddings.register_tokens", 1, count, width)) : Optional.empty();
        double epsilon = config.path("layer_norm_eps").asDouble();
        int heads = config.path("num_attention_heads").asInt();
        int hidden = width * config.path("mlp_ratio").asInt();
        boolean gated = config.path("use_swiglu_ffn").asBoolean();
        for (int i = 0; i < config.path("num_hidden_layers").asInt(); i++) {
            blocks.add(part("encoder.layer." + i, new Block(width, heads, hidden, gated, epsilon)));
        }
        last = part("layernorm", new LayerNormalization(width, epsilon));
    }

    /** A token for the whole image, then one for each patch: attention, then two layers. */
    private static final class Block extends Layer {
        private final LayerNormalization before;
        private final Dense queries;
        private final Dense keys;
        private final Dense values;
        private final Dense mixed;
        private final Parameter attentionScale;
        private final LayerNormalization between;
        private final Dense widening;
        private final Dense narrowing;
        private final Parameter scale;
        private final int heads;
        private final boolean gated;

        /** @param gated whether one half of the hidden numbers weighs the other (Shazeer, GLU Variants, 2020) */
        Block(int width, int heads, int hidden, boolean gated, double epsilon) {
            this.heads = heads;
            before = part("norm1", new LayerNormalization(width, epsilon));
            queries = part("attention.attention.query", new Dense(width, width));
            keys = part("attention.attention.key", new Dense(width, width));
            values = part("attention.attention.value", new Dense(width, width));
            mixed = part("attention.output.dense", new Dense(width, width));
            attentionScale = pretrained("layer_scale1.lambda1", width);
            between = part("norm2", new LayerNormalization(width, epsilon));
            this.gated = gated;
            int half = (hidden * 2 / 3 + 7) / 8 * 8;
            widening = gated
                    ? part("mlp.weights_in", new Dense(width, 2 * half))
                    : part("mlp.fc1", new Dense(width, hidden));
            narrowing =
                    gated ? part("mlp.weights_out", new Dense(half, width)) : part("mlp.fc2", new Dense(hidden, width));
            scale = pretrained("layer_scale2.lambda1", width);
        }

        /** @param tokens of all images (B * N, C): in one long list, products are faster and add the shift as well */
        NDArray apply(Pass pass, NDArray tokens, long batch) {
            NDArray x =
                    tokens.add(attend(pass, before.apply(pass, tokens), batch).mul(pass.exact(attentionScale)));
            NDArray wide = widening.apply(pass, between.apply(pass, x));
            return x.add(narrowing.apply(pass, activated(wide)).mul(pass.exact(scale)));
        }

        /** The same for tokens (B, N, C). */
        Value export(Value tokens, int width) {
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

        private NDArray attend(Pass pass, NDArray x, long batch) {
            NDArray mixture = Attention.attend(
                    split(queries.apply(pass, x), batch),
                    split(keys.apply(pass, x), batch),
                    split(values.apply(pass, x), batch));
            return mixed.apply(pass, mixture.swapAxes(1, 2).reshape(x.getShape()));
        }

        /** (B * N, C) to (B, heads, N, C / heads). */
        private NDArray split(NDArray array, long batch) {
            return array.reshape(batch, -1, heads, array.getShape().get(1) / heads)
                    .swapAxes(1, 2);
        }
    }

    /**
     * The features of the patches.
     *
     * @param pictures (B, 3, H, W), normalised; H and W are multiples of the patch
     * @return (B, tokens, features), the token of the whole image first
     */
    NDArray process(Pass pass, NDArray pictures) {
        long batch = pictures.getShape().get(0);
        NDArray x = embed(pass, pictures).reshape(-1, width);
        for (Block block : blocks) {
            x = block.apply(pass, x, batch);
        }
        return last.apply(pass, x).reshape(batch, -1, width);
    }

    private NDArray embed(Pass pass, NDArray pictures) {
        long batch = pictures.getShape().get(0);
        long rows = pictures.getShape().get(2) / patch;
        long columns = pictures.getShape().get(3) / patch;
        NDArray seen = Conv2d.conv2d(pictures, pass.weight(patches), pass.weight(patchShift), new Shape(patch, patch))
                .singletonOrThrow()
                .reshape(batch, width, rows * columns)
                .swapAxes(1, 2);
        NDArray leading = leadingTokens(pass);
        return leading.broadcast(batch, leading.getShape().get(1), width)
                .concat(seen.add(positions(pass, rows, columns)), 1);
    }

    /** (1, rows * columns, C): the position embeddings of a grid of patches. */
    private NDArray positions(Pass pass, long rows, long columns) {
        CubicCurve curve = registers.isPresent() ? CubicCurve.SMOOTH : CubicCurve.PLAIN;
        NDArray learned = pass.exact(places).get(":, 1:").reshape(side, side, width);
        return curve.resize(pass, learned, rows, columns).reshape(1, rows * columns, width);
    }

    /** (1, tokens, C): the class token and the registers. */
    private NDArray leadingTokens(Pass pass) {
        NDArray whole = pass.exact(classToken).add(pass.exact(places).get(":, 0:1"));
        return registers.map(extra -> whole.concat(pass.exact(extra), 1)).orElse(whole);
    }

    /**
     * Adds the network to an ONNX graph, for images of so many patches.
     *
     * @param images (B, 3, H, W), normalised
     * @return (B, patches, features)
     */
    Value export(Pass pass, Value images, int rows, int columns) {
        OnnxGraph graph = images.graph();
        Tensor leading = EngineArrays.tensor(leadingTokens(pass));
        Value seen = images.apply(
                        "Conv",
                        Map.of("strides", new long[] {patch, patch}),
                        graph.constant(patches),
                        graph.constant(patchShift))
                .reshape(0, width, -1)
                .transpose(0, 2, 1)
                .add(graph.constant(EngineArrays.tensor(positions(pass, rows, columns))));
        Value x = graph.constant(leading).forEachOf(seen, 3).concat(1, seen);
        for (Block block : blocks) {
            x = block.export(x, width);
        }
        return last.export(x).split(1, leading.length(1), (long) rows * columns).get(1);
    }
}
