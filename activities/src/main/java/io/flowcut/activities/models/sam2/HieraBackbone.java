package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Parameter;
import ai.djl.nn.convolutional.Conv2d;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.CubicCurve;
import io.flowcut.activities.models.layers.Pass;
import java.util.ArrayList;
import java.util.List;

/**
 * Hiera (Ryali et al., Hiera: A Hierarchical Vision Transformer without the Bells-and-Whistles, 2023): stages of attention,
 * each at half the height and width of the one before.
 */
final class HieraBackbone extends ConfiguredLayer {
    private static final String LEARNED = "window_positional_embedding_background_size/";

    private final int channels = size("hidden_size");
    private final int patch = size("patch_kernel_size/0");
    private final int firstWindow = size("window_size_per_stage/0");
    private final Shape stride = new Shape(size("patch_stride/0"), size("patch_stride/1"));
    private final Shape padding = new Shape(size("patch_padding/0"), size("patch_padding/1"));

    private final Parameter patches = pretrained("patch_embed.projection.weight", channels, 3, patch, patch);
    private final Parameter patchShift = pretrained("patch_embed.projection.bias", channels);
    private final Parameter places = pretrained("pos_embed", 1, channels, size(LEARNED + 0), size(LEARNED + 1));
    private final Parameter placesInWindow = pretrained("pos_embed_window", 1, channels, firstWindow, firstWindow);
    private final List<List<HieraBlock>> stages = new ArrayList<>();

    /** @param config the part of config.json that is about the backbone */
    HieraBackbone(JsonNode config) {
        super(config);
        for (int stage = 0, number = 0; stage < config.path("blocks_per_stage").size(); stage++) {
            List<HieraBlock> blocks = new ArrayList<>();
            for (int i = 0; i < size("blocks_per_stage/" + stage); i++, number++) {
                blocks.add(part("blocks." + number, new HieraBlock(config, number, stage, stage > 0 && i == 0)));
            }
            stages.add(blocks);
        }
    }

    /**
     * The features after each stage, the finest first: (N * H, W, C), with the images one below the other.
     *
     * @param images (N, 3, S, S), normalised
     */
    List<NDArray> process(Pass pass, NDArray images) {
        List<NDArray> levels = new ArrayList<>();
        NDArray x = pass.apart(images, this::embed);
        long side = x.size(1);
        x = x.reshape(-1, channels);
        for (List<HieraBlock> stage : stages) {
            for (HieraBlock block : stage) {
                long before = side;
                x = pass.apart(x, (part, tokens) -> block.apply(part, tokens, before));
                side = block.sideAfter(side);
            }
            levels.add(x.reshape(images.size(0) * side, side, -1));
        }
        return levels;
    }

    /** To (N, H, W, C). */
    private NDArray embed(Pass pass, NDArray images) {
        NDArray seen = Conv2d.conv2d(images, pass.weight(patches), pass.weight(patchShift), stride, padding)
                .singletonOrThrow();
        long height = seen.size(2);
        long width = seen.size(3);
        // What comes first says how the sum lies in memory.
        return pass.view(constant(List.of(height, width), once -> positions(once, height, width)))
                .add(seen.transpose(0, 2, 3, 1));
    }

    /** Where each token lies in the image, and where in its window. */
    private NDArray positions(Pass pass, long height, long width) {
        NDArray inImage =
                CubicCurve.PLAIN.resize(pass, pass.exact(places).squeeze(0).transpose(1, 2, 0), height, width);
        NDArray window = pass.exact(placesInWindow).squeeze(0).transpose(1, 2, 0);
        NDArray inWindows = window.tile(new long[] {height / firstWindow, width / firstWindow, 1});
        return inWindows.add(inImage);
    }
}
