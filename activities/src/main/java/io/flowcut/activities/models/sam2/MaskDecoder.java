package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import ai.djl.nn.core.Linear;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.sam2.ImageEmbedding.Features;
import io.flowcut.activities.models.sam2.TwoWayTransformer.Both;
import java.util.List;

/**
 * Draws masks from an image and prompts (Kirillov et al. 2023), with the finer levels of the image (Ravi et al., SAM 2:
 * Segment Anything in Images and Videos, 2024).
 */
final class MaskDecoder extends ConfiguredLayer {
    private static final double EPSILON = 1e-6;
    /** Before the tokens of the masks come those of the object and of the scores. */
    private static final int BEFORE_MASKS = 2;

    private final int width = size("hidden_size");
    private final int count = 1 + size("num_multimask_outputs");
    private final Parameter object = pretrained("obj_score_token.weight", 1, width);
    private final Parameter score = pretrained("iou_token.weight", 1, width);
    private final Parameter masks = pretrained("mask_tokens.weight", count, width);
    private final TwoWayTransformer transformer = part("transformer", new TwoWayTransformer(config));

    /** What it takes from the middle level of an image. */
    final Pointwise middle = part("conv_s1", new Pointwise(width, width / 4));

    /** What it takes from the finest level. */
    final Pointwise fine = part("conv_s0", new Pointwise(width, width / 8));

    private final Parameter toMiddle = pretrained("upscale_conv1.weight", width, width / 4, 2, 2);
    private final Parameter toMiddleShift = pretrained("upscale_conv1.bias", width / 4);
    private final LayerNormalization normal = part("upscale_layer_norm", new LayerNormalization(width / 4, EPSILON));
    private final Parameter toFine = pretrained("upscale_conv2.weight", width / 4, width / 8, 2, 2);
    private final Parameter toFineShift = pretrained("upscale_conv2.bias", width / 8);
    private final List<Perceptron> hypernetworks =
            parts("output_hypernetworks_mlps.", count, i -> new Perceptron(width, width, width / 8, 3));
    private final Perceptron scores = part(
            "iou_prediction_head", new Perceptron(width, size("iou_head_hidden_dim"), count, size("iou_head_depth")));
    private final Perceptron objectScore = part("pred_obj_score_head", new Perceptron(width, width, 1, 3));

    /**
     * @param masks (N, masks, pixels) in the order of {@link Quarters}
     * @param scores (N, masks)
     * @param objectScores (N, 1)
     * @param tokens (N, masks, C), which drew the masks
     */
    record Drawn(NDArray masks, NDArray scores, NDArray objectScores, NDArray tokens) {}

    /** @param config the part of config.json that is about it */
    MaskDecoder(JsonNode config) {
        super(config);
    }

    /**
     * @param places (P, C), where each token of the image lies
     * @param prompts their tokens (N, T, C)
     * @param known what their masks add to the image, (N, P, C) or (1, 1, C)
     * @param single the one mask for prompts that leave nothing open, instead of the three for those that do
     */
    Drawn process(Pass pass, Features image, NDArray places, NDArray prompts, NDArray known, boolean single) {
        int first = single ? 0 : 1;
        int end = single ? 1 : count;
        NDArray own = pass.concat(List.of(object.getArray(), score.getArray(), masks.getArray()));
        NDArray tokens =
                own.broadcast(prompts.size(0), BEFORE_MASKS + count, width).concat(prompts, 1);
        Both both = transformer.process(pass, new Both(tokens, known.add(image.coarse())), places);
        NDList each = EngineArrays.pieces(both.tokens().reshape(prompts.size(0), -1), 1, width);
        NDList drawn = new NDList();
        for (int i = first; i < end; i++) {
            drawn.add(hypernetworks.get(i).apply(pass, each.get(BEFORE_MASKS + i)));
        }
        NDArray pixels = pass.apart(both.image(), (part, x) -> refine(part, x, image));
        return new Drawn(
                NDArrays.stack(drawn, 1).batchMatMul(pixels.swapAxes(1, 2)),
                EngineArrays.slice(Activation.sigmoid(scores.apply(pass, each.get(1))), 1, first, end),
                objectScore.apply(pass, each.get(0)),
                EngineArrays.slice(both.tokens(), 1, BEFORE_MASKS + first, BEFORE_MASKS + end));
    }

    /** (N, tokens, C) to (N, 16 * tokens, C / 8). */
    private NDArray refine(Pass pass, NDArray coarse, Features image) {
        NDArray x = unfold(coarse, toMiddle, toMiddleShift).addi(image.middle());
        x = Activation.gelu(normal.apply(pass, x));
        return Activation.gelu(unfold(x, toFine, toFineShift).addi(image.fine()));
    }

    /** A transposed convolution that makes four pixels of one: (N, pixels, in) to (N, 4 * pixels, out). */
    private NDArray unfold(NDArray pixels, Parameter weight, Parameter bias) {
        long out = bias.getArray().size();
        NDArray matrix = constant(
                weight, pass -> pass.exact(weight).transpose(2, 3, 1, 0).reshape(4 * out, -1));
        NDArray shift = constant(bias, pass -> pass.exact(bias).tile(4));
        return Linear.linear(pixels, matrix, shift).singletonOrThrow().reshape(pixels.size(0), -1, out);
    }
}
