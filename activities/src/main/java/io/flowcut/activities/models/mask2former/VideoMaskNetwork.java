package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.Shape;
import com.google.common.collect.Maps;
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
        return Maps.filterKeys(backbone.arrays(), VideoMaskNetwork::isPretrained);
    }

    Map<String, Shape> pretrainedShapes() {
        return Maps.filterKeys(backbone.shapes(), VideoMaskNetwork::isPretrained);
    }

    private static boolean isPretrained(String weight) {
        return !weight.startsWith("motion.") && !weight.startsWith("look.");
    }

    NetworkOutput predict(Pass pass, ClipInput.Values input) {
        // As in Mask2Former, the pixel decoder stays in FLOAT32, since it overflows in FLOAT16.
        PixelDecoder.Pyramid pyramid = pixels.decode(pass.inFloat32(), backbone.features(pass, input));
        return masks.decode(pass, pyramid, input.clips(), input.frames());
    }
}
