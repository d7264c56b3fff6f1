package io.flowcut.activities.models.layers;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Parameter;
import ai.djl.nn.convolutional.Conv2d;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The input of a vision transformer: a class token, any registers, and a token for each patch with the embedding of its position. */
public final class PatchEmbeddings extends ConfiguredLayer {

    private final int width = size("hidden_size");
    private final int patch = size("patch_size");
    private final int side = size("image_size") / patch;
    private final int registerCount = size("num_register_tokens");

    private final Parameter patches = pretrained("patch_embeddings.projection.weight", width, 3, patch, patch);
    private final Parameter patchShift = pretrained("patch_embeddings.projection.bias", width);
    private final Parameter classToken = pretrained("cls_token", 1, 1, width);
    private final Parameter places = pretrained("position_embeddings", 1, 1L + side * side, width);
    /** Tokens of no place, which newer models have (Darcet et al., Vision Transformers Need Registers, 2024). */
    private final @Nullable Parameter registers =
            registerCount > 0 ? pretrained("register_tokens", 1, registerCount, width) : null;

    public PatchEmbeddings(JsonNode config) {
        super(config);
    }

    /** The tokens before those of the patches. */
    public int leading() {
        return 1 + registerCount;
    }

    /**
     * @param images (B, 3, H, W), normalised; H and W are multiples of the patch
     * @return (B, tokens, C)
     */
    public NDArray apply(Pass pass, NDArray images) {
        long batch = images.size(0);
        long rows = images.size(2) / patch;
        long columns = images.size(3) / patch;
        NDArray seen = Conv2d.conv2d(images, pass.weight(patches), pass.weight(patchShift), new Shape(patch, patch))
                .singletonOrThrow()
                .reshape(batch, width, rows * columns)
                .swapAxes(1, 2);

        return leadingTokens(pass)
                .broadcast(batch, leading(), width)
                .concat(seen.add(positions(pass, rows, columns)), 1);
    }

    /** Adds the embeddings to an ONNX graph, for images of so many patches. */
    public Value export(Pass pass, Value images, int rows, int columns) {
        OnnxGraph graph = images.graph();
        Tensor leading = EngineArrays.tensor(leadingTokens(pass));
        Map<String, Object> strides = Map.of("strides", new long[] {patch, patch});
        Value seen = images.apply("Conv", strides, graph.constant(patches), graph.constant(patchShift))
                .reshape(0, width, -1)
                .transpose(0, 2, 1)
                .add(graph.constant(EngineArrays.tensor(positions(pass, rows, columns))));
        return graph.constant(leading).forEachOf(seen, 3).concat(1, seen);
    }

    /** (1, rows * columns, C): the position embeddings of a grid of patches. */
    private NDArray positions(Pass pass, long rows, long columns) {
        CubicCurve curve = registers == null ? CubicCurve.PLAIN : CubicCurve.SMOOTH;
        NDArray learned = pass.exact(places).get(":, 1:").reshape(side, side, width);
        return curve.resize(pass, learned, rows, columns).reshape(1, rows * columns, width);
    }

    /** (1, tokens, C): the class token and the registers. */
    private NDArray leadingTokens(Pass pass) {
        NDArray whole = pass.exact(classToken).add(pass.exact(places).get(":, 0:1"));
        return registers == null ? whole : whole.concat(pass.exact(registers), 1);
    }
}
