package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.Pass;
import java.util.List;

/**
 * Brings the levels of a backbone to the same channels and adds the coarser ones to the finer ones (Lin et al. 2017), as far
 * as the network was trained to.
 */
final class FeaturePyramid extends ConfiguredLayer {
    /** From the finest level to the coarsest; the file has the coarsest first. */
    private final List<Pointwise> maps = parts(
                    "convs.", config.path("backbone_channel_list").size(), this::map)
            .reversed();

    /** @param config the part of config.json that is about the encoder of images */
    FeaturePyramid(JsonNode config) {
        super(config);
    }

    private Pointwise map(int index) {
        return new Pointwise(size("backbone_channel_list/" + index), size("fpn_hidden_size"));
    }

    /** One level: (H, W, C). Several images may lie one below the other. */
    NDArray level(Pass pass, List<NDArray> levels, int number) {
        NDArray own = maps.get(number).apply(pass, levels.get(number));
        return takesCoarser(number) ? own.add(twice(level(pass, levels, number + 1))) : own;
    }

    /** One level, and then a map of it. */
    NDArray level(Pass pass, List<NDArray> levels, int number, Pointwise next) {
        return takesCoarser(number)
                ? next.apply(pass, level(pass, levels, number))
                : maps.get(number).applyWith(next, levels.get(number));
    }

    private boolean takesCoarser(int number) {
        return number < maps.size() - 1 && lists("fpn_top_down_levels", number);
    }

    /** Each token four times: (H, W, C) to (2 H, 2 W, C). */
    private static NDArray twice(NDArray x) {
        long height = x.size(0);
        long width = x.size(1);
        long channels = x.size(2);
        return x.reshape(height, 1, width, 1, channels)
                .broadcast(height, 2, width, 2, channels)
                .reshape(2 * height, 2 * width, channels);
    }
}
