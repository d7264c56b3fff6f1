package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.nn.pooling.Pool;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layers.Convolution;
import io.flowcut.activities.models.layers.Layers.FrozenNormalization;
import io.flowcut.activities.models.layers.Layers.GroupNormalization;
import io.flowcut.activities.models.layers.Layers.Normalization;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.objectness.PatchDescriptors;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The residual network that looks at each frame: images (N, 3, H, W) to features at strides 2, 4, 8, 16 and 32. Weights
 * are named as in torchvision. With motion, a second first convolution sees the motion of each frame, and its result is
 * added to that of the first. With the descriptors, what a vision transformer sees is added at stride 4.
 */
final class Backbone extends Layer {
    /**
     * The layout of a residual network of four stages (He et al. 2016).
     *
     * @param width channels of the first layer
     * @param bottleneck whether blocks are 1x1, 3x3, 1x1 convolutions instead of two of 3x3
     */
    record Kind(int width, List<Integer> blocks, boolean bottleneck) {

        private static final int WIDENING = 4;

        /** The kind that {@code network.backbone} names. The tiny one is for a single core. */
        static Kind of(String name) {
            return switch (name.toLowerCase(Locale.ROOT)) {
                case "tiny" -> new Kind(32, List.of(1, 1, 1, 1), false);
                case "resnet18" -> new Kind(64, List.of(2, 2, 2, 2), false);
                case "resnet50" -> new Kind(64, List.of(3, 4, 6, 3), true);
                default -> throw new IllegalArgumentException("no such backbone: " + name);
            };
        }

        /** Channels inside the blocks of a stage, from 0. */
        int inner(int stage) {
            return width << stage;
        }

        /** Channels that a stage puts out, from 0. */
        int outer(int stage) {
            return bottleneck ? WIDENING * inner(stage) : inner(stage);
        }
    }

    static final int GROUP_CHANNELS = 8;

    private final Convolution first;
    private final Optional<Convolution> motion;
    private final Optional<Convolution> descriptors;
    private final Normalization firstNorm;
    private final List<List<Block>> stages = new ArrayList<>();

    /** @param frozen whether normalisation is that of given weights and stays; else groups of channels are normalised */
    Backbone(Kind kind, boolean frozen, boolean motion, boolean descriptors) {
        IntFunction<Normalization> norm = frozen
                ? FrozenNormalization::new
                : channels -> new GroupNormalization(channels, Math.max(1, channels / GROUP_CHANNELS));
        this.first = part("conv1", new Convolution(3, kind.width, 7, 2, false));
        this.motion = motion
                ? Optional.of(part("motion", new Convolution(ClipInput.MOTION_CHANNELS, kind.width, 7, 2, false)))
                : Optional.empty();
        this.descriptors = descriptors
                ? Optional.of(part("look", new Convolution(PatchDescriptors.CHANNELS, kind.outer(0), 1, 1, false)))
                : Optional.empty();
        this.firstNorm = part("bn1", norm.apply(kind.width));
        int in = kind.width;
        for (int stage = 0; stage < 4; stage++) {
            List<Block> blocks = new ArrayList<>();
            for (int i = 0; i < kind.blocks.get(stage); i++) {
                int stride = i == 0 && stage > 0 ? 2 : 1;
                Block block = new Block(in, kind.inner(stage), kind.outer(stage), stride, kind.bottleneck, norm);
                blocks.add(part("layer" + (stage + 1) + "." + i, block));
                in = kind.outer(stage);
            }
            stages.add(blocks);
        }
    }

    /** (N, C_i, H / s, W / s) for the strides s = 2, 4, 8, 16, 32. */
    List<NDArray> features(Pass pass, ClipInput.Values input) {
        NDArray images = pass.constant(input.images());
        NDArray value = first.apply(pass, motion.isPresent() ? images.get(":, 0:3") : images);
        if (motion.isPresent()) {
            value = value.add(motion.get().apply(pass, images.get(":, 3:")));
        }
        value = pass.apart(value, (part, stem) -> Activation.relu(firstNorm.apply(part, stem)));
        List<NDArray> features = new ArrayList<>();
        features.add(value);
        value = Pool.maxPool2d(value, new Shape(3, 3), new Shape(2, 2), new Shape(1, 1), false);
        for (List<Block> stage : stages) {
            for (Block block : stage) {
                value = pass.apart(value, block::apply);
            }
            if (descriptors.isPresent() && features.size() == 1) {
                NDArray cells = pass.constant(input.descriptors()).transpose(0, 3, 1, 2);
                value = value.add(descriptors.get().apply(pass, cells));
            }
            features.add(value);
        }
        return features;
    }

    /** A convolution and its normalisation, which are parts of the layer that made them. */
    record ConvNorm(Convolution convolution, Normalization norm) {

        NDArray apply(Pass pass, NDArray input) {
            return pass.apart(input, (part, images) -> norm.apply(part, convolution.apply(part, images)));
        }
    }

    /** Convolutions beside a shortcut (He et al. 2016), named as in torchvision; a bottleneck has its stride in the 3x3. */
    static final class Block extends Layer {
        private final List<ConvNorm> path = new ArrayList<>();

        /** The shortcut where size or channels change. */
        private final Optional<ConvNorm> downsample;

        Block(int in, int inner, int out, int stride, boolean bottleneck, IntFunction<Normalization> norm) {
            if (bottleneck) {
                add(new Convolution(in, inner, 1, 1, false), norm.apply(inner));
                add(new Convolution(inner, inner, 3, stride, false), norm.apply(inner));
                add(new Convolution(inner, out, 1, 1, false), norm.apply(out));
            } else {
                add(new Convolution(in, inner, 3, stride, false), norm.apply(inner));
                add(new Convolution(inner, out, 3, 1, false), norm.apply(out));
            }
            downsample = in == out && stride == 1
                    ? Optional.empty()
                    : Optional.of(new ConvNorm(
                            part("downsample.0", new Convolution(in, out, 1, stride, false)),
                            part("downsample.1", norm.apply(out))));
        }

        private void add(Convolution convolution, Normalization norm) {
            int number = path.size() + 1;
            path.add(new ConvNorm(part("conv" + number, convolution), part("bn" + number, norm)));
        }

        NDArray apply(Pass pass, NDArray input) {
            NDArray value = input;
            for (int i = 0; i < path.size(); i++) {
                value = path.get(i).apply(pass, value);
                value = i < path.size() - 1 ? Activation.relu(value) : value;
            }
            NDArray shortcut = downsample.map(map -> map.apply(pass, input)).orElseGet(() -> pass.compute(input));
            return Activation.relu(value.add(shortcut));
        }
    }
}
