package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.workflows.config.NetworkConfig;
import java.util.Map;

/** The video mask model: backbone, pixel decoder and mask decoder. */
final class VideoMaskNetwork extends Layer {
    private final Backbone backbone;
    private final PixelDecoder pixels;
    private final MaskDecoder masks;

    /** A network without values; {@link #start} gives it some. */
    VideoMaskNetwork(NetworkConfig config) {
        Backbone.Kind kind = Backbone.Kind.of(config.backbone());
        boolean pretrained = !config.weights().isEmpty();
        backbone = part("backbone", new Backbone(kind, pretrained, config.motion(), config.look()));
        pixels = part("pixels", new PixelDecoder(kind, config));
        masks = part("masks", new MaskDecoder(config));
    }

    /**
     * What the network says of B clips, at the start and after each of its layers; the last is the answer.
     *
     * @param classLogits (B, Q, 2) each: of being an object, of being none
     * @param maskLogits (B, T, Q, h, w) each
     */
    record NetworkOutput(NDList classLogits, NDList maskLogits) {}

    /** The weights of the backbone that torchvision has. What looks at motion or at descriptors starts at random. */
    Map<String, NDArray> pretrainedArrays() {
        Map<String, NDArray> arrays = backbone.arrays();
        arrays.keySet().removeIf(name -> name.startsWith("motion.") || name.startsWith("look."));
        return arrays;
    }

    NetworkOutput predict(Pass pass, ClipInput.Values input) {
        return masks.decode(pass, pixels.decode(pass, backbone.features(pass, input)), input.clips(), input.frames());
    }
}
