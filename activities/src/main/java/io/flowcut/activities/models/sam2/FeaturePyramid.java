package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Brings the levels of a backbone to the same channels and adds the coarser ones to the finer ones (Lin et al. 2017), as far
 * as the network was trained to.
 */
final class FeaturePyramid extends Layer {
    /** From the finest level to the coarsest. */
    private final List<Pointwise> maps = new ArrayList<>();

    private final Set<Integer> summed = new HashSet<>();

    /** @param config the part of config.json that is about the encoder of images */
    FeaturePyramid(JsonNode config) {
        JsonNode channels = config.path("backbone_channel_list");
        int width = config.path("fpn_hidden_size").asInt();
        for (int i = 0; i < channels.size(); i++) {
            // The file has the coarsest first.
            maps.add(0, part("convs." + i, new Pointwise(channels.path(i).asInt(), width)));
        }
        config.path("fpn_top_down_levels").forEach(level -> summed.add(level.asInt()));
    }

    /** One level: (H, W, C). */
    NDArray level(Pass pass, List<NDArray> levels, int number) {
        NDArray own = maps.get(number).apply(pass, levels.get(number));
        return takesCoarser(number) ? own.add(twice(level(pass, levels, number + 1))) : own;
    }

    /** One level, and then a map of it. */
    NDArray level(Pass pass, List<NDArray> levels, int number, Pointwise next) {
        return takesCoarser(number)
                ? next.apply(pass, level(pass, levels, number))
                : maps.get(number).applyWith(pass, next, levels.get(number));
    }

    private boolean takesCoarser(int number) {
        return number < maps.size() - 1 && summed.contains(number);
    }

    /** Each token four times: (H, W, C) to (2 H, 2 W, C). */
    private static NDArray twice(NDArray x) {
        Shape shape = x.getShape();
        long height = shape.get(0);
        long width = shape.get(1);
        long channels = shape.get(2);
        return x.reshape(height, 1, width, 1, channels)
                .broadcast(height, 2, width, 2, channels)
                .reshape(2 * height, 2 * width, channels);
    }
}
