package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.workflows.config.NetworkConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The video mask model: backbone, pixel decoder and mask decoder. */
public final class VideoMaskNetwork extends Layer {
    private final Backbone backbone;
    private final PixelDecoder pixels;
    private final MaskDecoder masks;

    /** A network without values; {@link #start} gives it some. */
    public VideoMaskNetwork(NetworkConfig config) {
        Backbone.Kind kind = Backbone.Kind.of(config.backbone());
        boolean pretrained = !config.weights().isEmpty();
        backbone = part("backbone", new Backbone(kind, pretrained, config.motion(), config.look()));
        int encoderLayers = config.deformable() ? config.encoderLayers() : 0;
        pixels = part(
                "pixels", new PixelDecoder(kind, config.channels(), config.heads(), encoderLayers, config.fineMasks()));
        masks = part(
                "masks",
                new MaskDecoder(
                        config.channels(), config.heads(), config.queries(), config.feedForward(), config.layers()));
    }

    /**
     * What the network says of B clips, at the start and after each of its layers; the last is the answer.
     *
     * @param classLogits (B, Q, 2) each: of being an object, of being none
     * @param maskLogits (B, T, Q, h, w) each
     */
    public record NetworkOutput(List<NDArray> classLogits, List<NDArray> maskLogits) {}

    /**
     * Starts the backbone from weights of torchvision, or of another model's backbone; the classifier in them is left out,
     * and what looks at motion starts at random, as does what takes in the look.
     *
     * @param file a safetensors file
     * @throws FlowCutException of type BadInput when weights are missing or of another shape
     */
    public void startBackbone(Path file) {
        Map<String, NDArray> arrays = backbone.arrays();
        arrays.keySet().removeIf(name -> name.startsWith("motion.") || name.startsWith("look."));
        WeightsFile.load(file, arrays);
    }

    /** Predicts B clips of T frames. */
    public NetworkOutput predict(Pass pass, ClipInput.Tensors input, int clips, int frames) {
        return masks.decode(pass, pixels.decode(pass, backbone.features(pass, input)), clips, frames);
    }
}
