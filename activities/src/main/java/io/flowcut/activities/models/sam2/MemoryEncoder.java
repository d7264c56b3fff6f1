package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.Parameter;
import ai.djl.nn.convolutional.Conv2d;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Convolution;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.Pass;
import java.util.ArrayList;
import java.util.List;

/** Joins an image and the mask of an object in it to the tokens of a {@link Memory} (Ravi et al. 2024). */
final class MemoryEncoder extends Layer {
    private static final double EPSILON = 1e-6;

    private final List<Halving> halvings = new ArrayList<>();
    private final Pointwise ofMask;
    private final Pointwise ofImage;
    private final List<Mixing> mixings = new ArrayList<>();
    private final Pointwise projection;
    private final double scale;
    private final double shift;

    /** @param config the network's config.json */
    MemoryEncoder(JsonNode config) {
        int width = config.path("memory_encoder_hidden_size").asInt();
        int channels = 1;
        for (int stride = 1; stride < SamNetwork.TOKEN; stride *= 2, channels *= 4) {
            halvings.add(part("mask_downsampler.layers." + halvings.size(), new Halving(channels)));
        }
        ofMask = part("mask_downsampler.final_conv", new Pointwise(channels, width));
        ofImage = part("feature_projection", new Pointwise(width, width));
        for (int i = 0; i < config.path("memory_fuser_num_layers").asInt(); i++) {
            mixings.add(part("memory_fuser.layers." + i, new Mixing(width, config)));
        }
        int remembered = config.path("memory_encoder_output_channels").asInt();
        projection = part("projection", new Pointwise(width, remembered));
        scale = config.path("sigmoid_scale_for_mem_enc").asDouble();
        shift = config.path("sigmoid_bias_for_mem_enc").asDouble();
    }

    /** (1, H, W, C) to (1, H / 2, W / 2, 4 C). */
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

    /** A block of ConvNeXt (Liu et al. 2022), on (1, H, W, C). */
    private static final class Mixing extends Layer {
        private static final Shape ONE = new Shape(1, 1);

        private final Parameter kernel;
        private final Parameter bias;
        private final LayerNormalization normal;
        private final Dense widening;
        private final Dense narrowing;
        private final Parameter scale;
        private final Shape padding;
        private final int width;

        Mixing(int width, JsonNode config) {
            int side = config.path("memory_fuser_kernel_size").asInt();
            int hidden = config.path("memory_fuser_intermediate_dim").asInt();
            kernel = pretrained("depthwise_conv.weight", width, 1, side, side);
            bias = pretrained("depthwise_conv.bias", width);
            normal = part("layer_norm", new LayerNormalization(width, EPSILON));
            widening = part("pointwise_conv1", new Dense(width, hidden));
            narrowing = part("pointwise_conv2", new Dense(hidden, width));
            scale = pretrained("scale", width);
            padding = new Shape(side / 2, side / 2);
            this.width = width;
        }

        NDArray apply(Pass pass, NDArray x) {
            NDArray mixed = Conv2d.conv2d(
                            x.transpose(0, 3, 1, 2), pass.weight(kernel), pass.weight(bias), ONE, padding, ONE, width)
                    .singletonOrThrow()
                    .transpose(0, 2, 3, 1);
            NDArray wide = Activation.gelu(widening.applyToMany(pass, normal.apply(pass, mixed)));
            return narrowing.applyToMany(pass, wide).mul(pass.weight(scale)).addi(x);
        }
    }

    /**
     * @param image (tokens, C)
     * @param mask (1, H, W, 1) at the size of the image, from 0 to 1
     */
    NDArray process(Pass pass, NDArray image, NDArray mask) {
        NDArray x = mask.mul((float) scale).add((float) shift);
        for (Halving halving : halvings) {
            x = pass.apart(x, halving::apply);
        }
        x = ofMask.apply(pass, x);
        x = x.add(ofImage.apply(pass, image).reshape(x.getShape()));
        for (Mixing mixing : mixings) {
            x = pass.apart(x, mixing::apply);
        }
        return projection.apply(pass, x).reshape(image.getShape().get(0), -1);
    }
}
