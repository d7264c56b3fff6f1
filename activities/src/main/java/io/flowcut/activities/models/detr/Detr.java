package io.flowcut.activities.models.detr;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.detector.DetectorDescription;
import io.flowcut.activities.models.detector.GraphDetector;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.TransformersConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;

/** DETR (Carion et al., End-to-End Object Detection with Transformers, 2020) as ONNX operators. Weights have the names that they have on the hub. */
public final class Detr {
    public static final Architecture<GraphDetector> ARCHITECTURE = GraphDetector.architecture(
            new Architecture.Hub(List.of("facebook/detr-"), List.of("detr"), List.of(), Optional.of(Detr::convert)));

    private static final String BACKBONE = "model.backbone.conv_encoder.model.";
    private static final double EPSILON = 1e-5;
    private static final double LONGEST_WAVE = 10_000;

    private final OnnxGraph graph = new OnnxGraph("detr");
    private final String source;
    private final JsonNode config;
    private final Map<String, Tensor> weights;
    private final int width;

    private Detr(String source, JsonNode config, Map<String, Tensor> weights) {
        this.source = source;
        this.config = config;
        this.weights = weights;
        width = config.path("d_model").asInt();
    }

    private static ModelCard convert(Path weights, String name, ModelCard.Origin origin, ModelCard.Input input)
            throws IOException {
        Path file = weights.resolveSibling("model.onnx");
        JsonNode config = TransformersConfig.beside(weights);
        new Detr(origin.source(), config, WeightsFile.read(weights)).write(file);
        Files.delete(weights);
        Files.delete(weights.resolveSibling(TransformersConfig.FILE));
        Function<String, JsonNode> beside =
                other -> other.equals(TransformersConfig.FILE) ? config : MissingNode.getInstance();
        return DetectorDescription.card(file, name, origin, List.of(), beside)
                .orElseThrow()
                .with(input)
                .as(name, Sha256.of(file), false);
    }

    /** The input is an image of any size; the outputs have the names that transformers gives them. */
    private void write(Path file) {
        if (config.path("dilation").asBoolean()
                || !config.path("position_embedding_type").asText("sine").equals("sine")
                || !config.path("activation_function").asText("relu").equals("relu")) {
            throw missingModel(
                    source,
                    "a DETR with dilation, learned positions or another activation than ReLU must be exported as ONNX first");
        }
        Value backbone = resNet(graph.floatInput("pixel_values", 1, 3, "height", "width"));
        Value features =
                convolution(backbone, take("model.input_projection.weight"), take("model.input_projection.bias"), 1);
        Value places = places(features);
        Value memory = features.reshape(1, width, -1).transpose(0, 2, 1);
        for (int layer = 0; layer < config.path("encoder_layers").asInt(); layer++) {
            String name = "model.encoder.layers." + layer + ".";
            Value placed = memory.add(places);
            memory = feedForward(name, attend(name + "self_attn", "encoder", memory, placed, placed, memory));
        }
        Tensor learned = take("model.query_position_embeddings.weight");
        int count = learned.length(0);
        Value queries = graph.constant(learned);
        Value keys = memory.add(places);
        Value objects = graph.constant(new Tensor(new long[] {1, count, width}, new float[count * width]));
        for (int layer = 0; layer < config.path("decoder_layers").asInt(); layer++) {
            String name = "model.decoder.layers." + layer + ".";
            Value placed = objects.add(queries);
            objects = attend(name + "self_attn", "decoder", objects, placed, placed, objects);
            objects = feedForward(
                    name, attend(name + "encoder_attn", "decoder", objects, objects.add(queries), keys, memory));
        }
        objects = normalise("model.decoder.layernorm", objects);
        int logits = config.path("id2label").size() + 1;
        graph.output("logits", dense("class_labels_classifier", objects), 1, count, logits);
        Value hidden = dense("bbox_predictor.layers.0", objects).apply("Relu");
        hidden = dense("bbox_predictor.layers.1", hidden).apply("Relu");
        graph.output("pred_boxes", dense("bbox_predictor.layers.2", hidden).apply("Sigmoid"), 1, count, 4);
        graph.write(file);
    }

    /** A ResNet of bottlenecks, as deep as its weights go. */
    private Value resNet(Value image) {
        Map<String, Object> pooling = Map.of(
                "kernel_shape", new long[] {3, 3}, "strides", new long[] {2, 2}, "pads", new long[] {1, 1, 1, 1});
        Value value = normalised(image, BACKBONE + "conv1", BACKBONE + "bn1", 2)
                .apply("Relu")
                .apply("MaxPool", pooling);
        for (int stage = 1; stage <= 4; stage++) {
            String name = BACKBONE + "layer" + stage + ".";
            int stride = stage == 1 ? 1 : 2;
            Value shortcut = normalised(value, name + "0.downsample.0", name + "0.downsample.1", stride);
            value = bottleneck(name + "0.", value, shortcut, stride);
            for (int block = 1; weights.containsKey(name + block + ".conv1.weight"); block++) {
                value = bottleneck(name + block + ".", value, value, 1);
            }
        }
        return value;
    }

    private Value bottleneck(String name, Value input, Value shortcut, int stride) {
        Value value = normalised(input, name + "conv1", name + "bn1", 1).apply("Relu");
        value = normalised(value, name + "conv2", name + "bn2", stride).apply("Relu");
        return normalised(value, name + "conv3", name + "bn3", 1).add(shortcut).apply("Relu");
    }

    /** A convolution with its batch normalisation folded into it. */
    private Value normalised(Value input, String convolution, String norm, int stride) {
        Tensor kernel = take(convolution + ".weight");
        Tensor bias = take(norm + ".bias");
        float[] gain = take(norm + ".weight").values();
        float[] mean = take(norm + ".running_mean").values();
        float[] variance = take(norm + ".running_var").values();
        int each = kernel.values().length / gain.length;
        for (int channel = 0; channel < gain.length; channel++) {
            float scale = (float) (gain[channel] / Math.sqrt(variance[channel] + EPSILON));
            bias.values()[channel] -= mean[channel] * scale;
            for (int i = channel * each; i < (channel + 1) * each; i++) {
                kernel.values()[i] *= scale;
            }
        }
        return convolution(input, kernel, bias, stride);
    }

    private Value convolution(Value input, Tensor kernel, Tensor bias, int stride) {
        long pad = kernel.length(2) / 2;
        Map<String, Object> window =
                Map.of("strides", new long[] {stride, stride}, "pads", new long[] {pad, pad, pad, pad});
        return input.apply("Conv", window, graph.constant(kernel), graph.constant(bias));
    }

    /** (tokens, width): sine and cosine in turn, of the row in the first half of the channels and of the column in the second. */
    private Value places(Value features) {
        int half = width / 2;
        float[] frequencies = new float[half];
        float[] phases = new float[half];
        for (int i = 0; i < half; i++) {
            frequencies[i] = (float) (2 * Math.PI / Math.pow(LONGEST_WAVE, (i - i % 2) / (double) half));
            phases[i] = (float) (i % 2 * Math.PI / 2);
        }
        Value ones = graph.constant(1).apply("Expand", features.apply("Shape", Map.of("start", 2)));
        IntFunction<Value> along = axis -> {
            Value position = ones.apply("CumSum", graph.integers(axis));
            return position.div(position.apply("ReduceMax"))
                    .reshape(-1, 1)
                    .mul(graph.constant(new Tensor(new long[] {half}, frequencies)))
                    .add(graph.constant(new Tensor(new long[] {half}, phases)))
                    .apply("Sin");
        };
        return along.apply(0).concat(1, along.apply(1));
    }

    /** Attention with its shortcut and its normalisation. */
    private Value attend(String name, String part, Value shortcut, Value queries, Value keys, Value values) {
        int heads = config.path(part + "_attention_heads").asInt();
        int each = width / heads;
        Value asked = dense(name + ".q_proj", queries)
                .mul(graph.constant(1 / Math.sqrt(each)))
                .reshape(1, -1, heads, each)
                .transpose(0, 2, 1, 3);
        Value known = dense(name + ".k_proj", keys).reshape(1, -1, heads, each).transpose(0, 2, 3, 1);
        Value given =
                dense(name + ".v_proj", values).reshape(1, -1, heads, each).transpose(0, 2, 1, 3);
        Value joined = asked.matMul(known)
                .apply("Softmax")
                .matMul(given)
                .transpose(0, 2, 1, 3)
                .reshape(1, -1, width);
        return normalise(name + "_layer_norm", shortcut.add(dense(name + ".out_proj", joined)));
    }

    private Value feedForward(String name, Value input) {
        Value hidden = dense(name + "fc1", input).apply("Relu");
        return normalise(name + "final_layer_norm", input.add(dense(name + "fc2", hidden)));
    }

    private Value dense(String name, Value input) {
        return input.matMul(graph.constant(take(name + ".weight")).transpose(1, 0))
                .add(graph.constant(take(name + ".bias")));
    }

    private Value normalise(String name, Value input) {
        return input.apply(
                "LayerNormalization", graph.constant(take(name + ".weight")), graph.constant(take(name + ".bias")));
    }

    /** Each is used once, and is then in the graph alone, which halves the memory. */
    private Tensor take(String name) {
        Tensor tensor = weights.remove(name);
        if (tensor == null) {
            String known = "FlowCut reads DETR for object detection with timm's ResNet-50 or -101";
            throw missingModel(source, "the weights " + name + " are missing; " + known);
        }
        return tensor;
    }
}
