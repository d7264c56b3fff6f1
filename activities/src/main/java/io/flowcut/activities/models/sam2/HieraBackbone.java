package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Parameter;
import ai.djl.nn.convolutional.Conv2d;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.CubicCurve;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Hiera (Ryali et al., Hiera: A Hierarchical Vision Transformer without the Bells-and-Whistles, 2023): stages of attention,
 * each at half the height and width of the one before.
 */
final class HieraBackbone extends Layer {

    private final Parameter patches;
    private final Parameter patchShift;
    private final Parameter places;
    private final Parameter placesInWindow;
    private final Shape stride;
    private final Shape padding;
    private final List<List<HieraBlock>> stages = new ArrayList<>();

    /** @param config the part of config.json that is about the backbone */
    HieraBackbone(JsonNode config) {
        int width = config.path("hidden_size").asInt();
        int patch = config.path("patch_kernel_size").path(0).asInt();
        JsonNode learned = config.path("window_positional_embedding_background_size");
        int window = config.path("window_size_per_stage").path(0).asInt();
        patches = pretrained("patch_embed.projection.weight", width, 3, patch, patch);
        patchShift = pretrained("patch_embed.projection.bias", width);
        places = pretrained(
                "pos_embed", 1, width, learned.path(0).asInt(), learned.path(1).asInt());
        placesInWindow = pretrained("pos_embed_window", 1, width, window, window);
        stride = shape(config.path("patch_stride"));
        padding = shape(config.path("patch_padding"));
        addBlocks(config);
    }

    private static Shape shape(JsonNode pair) {
        return new Shape(pair.path(0).asInt(), pair.path(1).asInt());
    }

    private void addBlocks(JsonNode config) {
        Set<Integer> overAll = new HashSet<>();
        config.path("global_attention_blocks").forEach(block -> overAll.add(block.asInt()));
        int halvings = config.path("num_query_pool_stages").asInt();
        double widening = config.path("mlp_ratio").asDouble();
        double epsilon = config.path("layer_norm_eps").asDouble();
        int number = 0;
        int in = config.path("embed_dim_per_stage").path(0).asInt();
        for (int stage = 0; stage < config.path("blocks_per_stage").size(); stage++) {
            int out = config.path("embed_dim_per_stage").path(stage).asInt();
            int heads = config.path("num_attention_heads_per_stage").path(stage).asInt();
            List<HieraBlock> blocks = new ArrayList<>();
            for (int i = 0; i < config.path("blocks_per_stage").path(stage).asInt(); i++) {
                // The first block of a stage still has the windows of the stage before.
                boolean first = stage > 0 && i == 0;
                int window = config.path("window_size_per_stage")
                        .path(first ? stage - 1 : stage)
                        .asInt();
                HieraBlock.Form form = new HieraBlock.Form(
                        in, out, heads, overAll.contains(number) ? 0 : window, first && stage <= halvings);
                blocks.add(part("blocks." + number, new HieraBlock(form, widening, epsilon)));
                in = out;
                number++;
            }
            stages.add(blocks);
        }
    }

    /**
     * The features after each stage, the finest first: (H, W, C).
     *
     * @param image (1, 3, H, W), normalised
     */
    List<NDArray> process(Pass pass, NDArray image) {
        List<NDArray> levels = new ArrayList<>();
        NDArray x = pass.apart(image, this::embed);
        for (List<HieraBlock> stage : stages) {
            for (HieraBlock block : stage) {
                x = pass.apart(x, block::apply);
            }
            levels.add(x);
        }
        return levels;
    }

    private NDArray embed(Pass pass, NDArray image) {
        NDArray seen = Conv2d.conv2d(image, pass.weight(patches), pass.weight(patchShift), stride, padding)
                .singletonOrThrow()
                .squeeze(0);
        long height = seen.getShape().get(1);
        long width = seen.getShape().get(2);
        return places(pass, height, width).add(seen.transpose(1, 2, 0));
    }

    /** Where a token lies in the image, and where in its window: (height, width, C). */
    private NDArray places(Pass pass, long height, long width) {
        NDArray learned = pass.exact(places).squeeze(0).transpose(1, 2, 0);
        NDArray all = CubicCurve.PLAIN.resize(pass, learned, height, width);
        NDArray window = pass.exact(placesInWindow).squeeze(0).transpose(1, 2, 0);
        long side = window.getShape().get(0);
        // What comes first says how the sum lies in memory.
        return window.tile(new long[] {height / side, width / side, 1}).add(all);
    }
}
