package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.nn.Activation;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers;
import io.flowcut.activities.models.layers.Layers.Convolution;
import io.flowcut.activities.models.layers.Layers.GroupNormalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.mask2former.Backbone.ConvNorm;
import io.flowcut.workflows.config.NetworkConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Brings the features of the backbone to one number of channels and passes what the coarse ones know down to the fine
 * ones: a feature pyramid (Lin et al. 2017), with deformable attention over the three coarser strides before it when asked
 * for (Zhu et al. 2021, as in Mask2Former). In the published layout, the pyramid has only its last step, and there is no foreground.
 */
final class PixelDecoder extends Layer {
    private static final int LEVELS = 4;
    private static final int MOST_GROUPS = 32;
    /** Strides 8, 16 and 32: what the queries attend to. */
    private static final int ATTENDED = 3;

    /** Stride 2 when the masks are that fine. */
    private final Optional<ConvNorm> finest;

    private final List<ConvNorm> laterals = new ArrayList<>();
    private final List<ConvNorm> outputs = new ArrayList<>();
    private final Optional<DeformableEncoder> encoder;
    private final Convolution masks;
    private final Optional<Convolution> foreground;

    /**
     * What the transformer sees.
     *
     * @param attended (N, C, h, w) at strides 32, 16, 8
     * @param masks (N, C, H / s, W / s), s the stride of the masks: the features that masks are products with
     * @param foreground (N, 1, H / s, W / s): whether there is any object, which is added to each mask; not in the paper
     */
    record Pyramid(List<NDArray> attended, NDArray masks, Optional<NDArray> foreground) {}

    PixelDecoder(Backbone.Kind kind, NetworkConfig config) {
        int channels = config.channels();
        finest = config.fineMasks()
                ? Optional.of(projection("lateral0", kind.width(), channels, 1, false))
                : Optional.empty();
        for (int level = 0; level < LEVELS; level++) {
            boolean bias = config.published() && level > 0;
            laterals.add(projection("lateral" + (level + 1), kind.outer(level), channels, 1, bias));
        }
        int layers = config.deformable() ? config.encoderLayers() : 0;
        encoder = layers > 0
                ? Optional.of(part(
                        "encoder",
                        new DeformableEncoder(channels, config.heads(), ATTENDED, layers, config.published())))
                : Optional.empty();
        for (int level = 0; level < (config.published() ? 1 : LEVELS - 1); level++) {
            outputs.add(projection("output" + (level + 1), channels, channels, 3, false));
        }
        masks = part("masks", new Convolution(channels, channels, 1, 1, true));
        foreground = config.published()
                ? Optional.empty()
                : Optional.of(part("foreground", new Convolution(channels, 1, 1, 1, true)));
    }

    /** Decodes the features at strides 2, 4, 8, 16 and 32. */
    Pyramid decode(Pass pass, List<NDArray> features) {
        List<NDArray> levels = new ArrayList<>();
        for (int level = 0; level < LEVELS; level++) {
            levels.add(laterals.get(level).apply(pass, features.get(level + 1)));
        }
        // A view: it follows the changes to the levels below.
        List<NDArray> attended = levels.subList(1, LEVELS);
        encoder.ifPresent(layers -> Collections.copy(attended, layers.encode(pass, attended)));
        for (int level = outputs.size() - 1; level >= 0; level--) {
            NDArray lateral = levels.get(level);
            NDArray coarse = Layers.scale(levels.get(level + 1), lateral.getShape());
            levels.set(level, Activation.relu(outputs.get(level).apply(pass, lateral.add(coarse))));
        }
        NDArray fine = levels.get(0);
        if (finest.isPresent()) {
            NDArray lateral = finest.orElseThrow().apply(pass, features.get(0));
            fine = Activation.relu(lateral.add(Layers.scale(fine, lateral.getShape())));
        }
        NDArray decoded = fine;
        return new Pyramid(
                attended.reversed(), masks.apply(pass, decoded), foreground.map(layer -> layer.apply(pass, decoded)));
    }

    /** Adds a convolution with a group normalisation. */
    private ConvNorm projection(String name, int in, int out, int kernel, boolean bias) {
        int groups = Math.max(1, Math.min(MOST_GROUPS, out / Backbone.GROUP_CHANNELS));
        return new ConvNorm(
                part(name + ".conv", new Convolution(in, out, kernel, 1, bias)),
                part(name + ".norm", new GroupNormalization(out, out % groups == 0 ? groups : 1)));
    }
}
