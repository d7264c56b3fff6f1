package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import ai.djl.nn.convolutional.Conv2d;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.ConfiguredLayer;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Convolution;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import java.util.List;

/** Joins an image and the mask of an object in it to the tokens of a {@link Sam.Memory} (Ravi et al. 2024). */
final class MemoryEncoder extends ConfiguredLayer {
    private static final double EPSILON = 1e-6;

    /** So often a mask is halved until a pixel of it is a token. Each time it gets four times the channels. */
    private static final int HALVINGS = Integer.numberOfTrailingZeros(Sam.TOKEN);

    private final int width = size("memory_encoder_hidden_size");
    private final List<Halving> halvings = parts("mask_downsampler.layers.", HALVINGS, i -> new Halving(1 << (2 * i)));
    private final Pointwise ofMask = part("mask_downsampler.final_conv", new Pointwise(1 << (2 * HALVINGS), width));
    private final Pointwise ofImage = part("feature_projection", new Pointwise(width, width));
    private final List<Mixing> mixings =
            parts("memory_fuser.layers.", size("memory_fuser_num_layers"), i -> new Mixing());
    private final Pointwise projection =
            part("projection", new Pointwise(width, size("memory_encoder_output_channels")));

    MemoryEncoder(JsonNode config) {
        super(config);
    }

    /** (N, H, W, C) to (N, H / 2, W / 2, 4 C). */
    private static final class Halving extends Layer {
        private final Convolution convolution;
        private final LayerNormalization normal;

        Halving(int channels) {
            convolution = part("conv", new Convolution(channels, 4 * channels, 3, 2, true));
            normal = part("layer_norm", new LayerNormalization(4 * channels, EPSILON));
        }

        NDArray apply(Pass pass, NDArray x) {
            NDArray halved = convolution.apply(pass, x.transpose(0, 3, 1, 2));
            return Activation.gelu(normal.apply(pass, halved.transpose(0, 2, 3, 1)));
        }
    }

    /** A block of ConvNeXt (Liu et al. 2022), on (N, H, W, C). */
    private final class Mixing extends Layer {
        private final int side = size("memory_fuser_kernel_size");
        private final int hidden = size("memory_fuser_intermediate_dim");
        private final Parameter kernel = pretrained("depthwise_conv.weight", width, 1, side, side);
        private final Parameter bias = pretrained("depthwise_conv.bias", width);
        private final LayerNormalization normal = part("layer_norm", new LayerNormalization(width, EPSILON));
        private final Dense widening = part("pointwise_conv1", new Dense(width, hidden));
        private final Dense narrowing = part("pointwise_conv2", new Dense(hidden, width));
        private final Parameter scale = pretrained("scale", width);

        NDArray apply(Pass pass, NDArray x) {
            Shape one = new Shape(1, 1);
            Shape padding = new Shape(side / 2, side / 2);
            NDArray planes = x.transpose(0, 3, 1, 2);
            NDArray mixed = Conv2d.conv2d(planes, pass.operand(kernel), pass.operand(bias), one, padding, one, width)
                    .singletonOrThrow()
                    .transpose(0, 2, 3, 1);
            NDArray wide = Activation.gelu(widening.applyToMany(pass, normal.apply(pass, mixed)));
            return narrowing.applyToMany(pass, wide).mul(pass.operand(scale)).addi(x);
        }
    }

    /**
     * @param image (N, tokens, C)
     * @param mask (N, H, W, 1) at the size of the images, from 0 to 1
     * @return (N, tokens, channels of a memory)
     */
    NDArray process(Pass pass, NDArray image, NDArray mask) {
        NDArray scaled = EngineArrays.scale(
                mask, config.path("sigmoid_scale_for_mem_enc").asDouble());
        NDArray x = EngineArrays.shift(
                scaled, config.path("sigmoid_bias_for_mem_enc").asDouble());
        for (Halving halving : halvings) {
            x = pass.apart(x, halving::apply);
        }
        x = ofMask.apply(pass, x);
        x = x.add(ofImage.apply(pass, image).reshape(x.getShape()));
        for (Mixing mixing : mixings) {
            x = pass.apart(x, mixing::apply);
        }
        return projection.apply(pass, x).reshape(image.size(0), image.size(1), -1);
    }
}
