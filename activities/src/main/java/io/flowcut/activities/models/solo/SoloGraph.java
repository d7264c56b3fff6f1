package io.flowcut.activities.models.solo;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import ai.onnx.proto.OnnxMl.GraphProto;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.workflows.config.NetworkConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes the model as ONNX. Its input is frames (N, H, W, 3) of any size, in RGB bytes. Its outputs are, in this order, the scores, masks
 * and class probabilities of the instances of each frame.
 */
public final class SoloGraph {
    public static final String INPUT = "frames";
    public static final String SCORES = "scores";
    public static final String MASKS = "masks";
    public static final String CLASSES = "classes";

    private static final String BATCH = "batch";

    /** A model is cut in two at these names, for inference and for the shipped instance network. */
    private static final String HEAD_IMAGES = "head_images";

    private static final String HEAD_TOKENS = "head_tokens";

    /** Added to the logits of a mask, times the square of what its score lacks. Poor pseudo-labels lose feet and heads, and so do the masks learned from them. */
    private static final double MASK_BIAS = 4;

    private SoloGraph() {}

    /** Writes the frozen part alone, whose output is the tokens (N, patches, width) that the head is trained on. */
    static void writeBackbone(Path file, NetworkConfig config, FrozenBackbone backbone) {
        OnnxGraph graph = new OnnxGraph("flowcut");
        Value tokens = backbone.export(images(graph, config), config);
        graph.output("embeddings", tokens, BATCH, patches(config), backbone.width());
        graph.write(file);
    }

    /** Adds the input to a graph: (N, 3, H, W) at the size of the network, from 0 to 1. */
    private static Value images(OnnxGraph graph, NetworkConfig config) {
        Value frames = graph.bytesInput(INPUT, BATCH, "height", "width", 3).transpose(0, 3, 1, 2);
        return frames.toFloat().resize(config.height(), config.width()).div(graph.constant(255));
    }

    /** Writes the whole model, with the names of its classes as a JSON list and its terms of use in its metadata. */
    static void write(
            Path file,
            NetworkConfig config,
            FrozenBackbone backbone,
            SoloHead head,
            MaskNms nms,
            List<String> classes,
            String terms) {
        OnnxGraph graph = new OnnxGraph("flowcut");
        Value images = images(graph, config);
        Value tokens = backbone.export(images, config);
        int count = instances(config);
        int height = config.height() / SoloHead.STRIDE;
        int width = config.width() / SoloHead.STRIDE;

        MaskNms.Instances found = nms.export(head.export(images.named(HEAD_IMAGES), tokens.named(HEAD_TOKENS)), count);
        graph.output(SCORES, found.scores(), BATCH, count);
        Value masks = found.masks().named("head_masks");
        if (config.predictsBoxes()) {
            Value doubt = graph.constant(1).sub(found.scores().reshape(0, count, 1));
            masks = masks.add(doubt.mul(doubt).mul(graph.constant(MASK_BIAS)));
        }
        graph.output(MASKS, masks.reshape(0, count, height, width), BATCH, count, height, width);
        graph.output(CLASSES, found.classes(), BATCH, count, classes.size());
        graph.metadata(CLASSES, Json.COMPACT.valueToTree(classes).toString());
        graph.metadata(ModelDescription.TERMS, terms);
        graph.write(file);
    }

    /** Writes the two halves of a model. The outputs of the first, images and tokens, are the inputs of the second, before its {@link ScoreFloor}. */
    public static void divide(Path model, NetworkConfig config, Path backbone, Path head) {
        GraphProto whole;
        try {
            whole = OnnxSignature.model(model)
                    .orElseThrow(() -> missingModel(model, "not an ONNX file"))
                    .getGraph();
        } catch (IOException e) {
            throw missingModel(model, "cannot be read: " + e.getMessage(), e);
        }
        OnnxGraph first = new OnnxGraph("flowcut");
        first.bytesInput(INPUT, BATCH, "height", "width", 3);
        first.excerpt(whole, HEAD_IMAGES, HEAD_TOKENS);
        first.write(backbone);
        OnnxGraph second = new OnnxGraph("flowcut");
        second.floatInput(HEAD_IMAGES, BATCH, 3, config.height(), config.width());
        second.floatInput(HEAD_TOKENS, BATCH, patches(config), "channels");
        second.floatInput(ScoreFloor.INPUT, 1);
        second.excerpt(ScoreFloor.addTo(whole, instances(config)), SCORES, MASKS, CLASSES);
        second.write(head);
    }

    /** The inputs of the second half, for instances of at least a score as {@link MaskLogits} has it. */
    public static List<Tensor> headInputs(List<Tensor> imagesAndTokens, double minScore) {
        return List.of(imagesAndTokens.get(0), imagesAndTokens.get(1), new Tensor(new long[] {1}, new float[] {
            (float) (minScore * minScore)
        }));
    }

    /** The number of instances that the outputs have room for. */
    public static int instances(NetworkConfig config) {
        return Math.min(config.queries(), patches(config));
    }

    private static int patches(NetworkConfig config) {
        return config.height() / SoloHead.PATCH * (config.width() / SoloHead.PATCH);
    }
}
