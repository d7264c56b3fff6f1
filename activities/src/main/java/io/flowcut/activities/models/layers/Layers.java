package io.flowcut.activities.models.layers;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Parameter;
import ai.djl.nn.convolutional.Conv2d;
import ai.djl.nn.core.Linear;
import ai.djl.nn.norm.LayerNorm;
import io.flowcut.activities.models.layers.Layer.Start;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The layers that the parts of the network are made of. */
public final class Layers {
    /** What normalisations add to the variance. */
    private static final double EPSILON = 1e-5;

    private Layers() {}

    /** A linear map of the last axis with a bias: (..., in) to (..., out). */
    public static final class Dense extends Layer {
        private final Parameter weight;
        private final Parameter bias;

        public Dense(int in, int out) {
            this(in, out, Start.glorot(in, out), Start.constant(0));
        }

        public Dense(int in, int out, Start weights, Start biases) {
            weight = weight("weight", weights, out, in);
            bias = weight("bias", biases, out);
        }

        public NDArray apply(Pass pass, NDArray input) {
            return Linear.linear(pass.compute(input), pass.operand(weight), pass.operand(bias))
                    .singletonOrThrow();
        }

        public Value export(Value input) {
            OnnxGraph graph = input.graph();
            return input.matMul(graph.constant(weight).transpose(1, 0)).add(graph.constant(bias));
        }

        /**
         * Applies the layer to hundreds of tokens, as a convolution of single pixels. PyTorch gives that to oneDNN, which on AMD's CPUs is up to
         * twice as fast as MKL. The dilation changes no number, and makes PyTorch choose so for any number of threads.
         */
        public NDArray applyToMany(Pass pass, NDArray input) {
            if (pass.isOnGpu()) {
                return apply(pass, input);
            }
            if (pass.usesBfloat16()) {
                return TorchFunction.BFLOAT16_LINEAR.apply(input, pass.weight(weight), pass.weight(bias));
            }
            Shape shape = input.getShape();
            long in = shape.tail();
            NDArray pixels = pass.compute(input).reshape(1, -1, 1, in).transpose(0, 3, 1, 2);
            NDArray kernel = pass.weight(weight).reshape(-1, in, 1, 1);
            return Conv2d.conv2d(pixels, kernel, pass.operand(bias), new Shape(1, 1), new Shape(0, 0), new Shape(2, 2))
                    .singletonOrThrow()
                    .transpose(0, 2, 3, 1)
                    .reshape(shape.slice(0, shape.dimension() - 1).add(-1));
        }
    }

    /** A square convolution that keeps the size at stride 1: (N, in, H, W) to (N, out, H / stride, W / stride). */
    public static final class Convolution extends Layer {

        private final Parameter weight;
        private final Optional<Parameter> bias;
        private final Shape stride;
        private final Shape padding;
        private final Shape dilation;

        public Convolution(int in, int out, int kernel, int stride, boolean bias) {
            this(in, out, kernel, stride, kernel / 2, 1, bias, Start.he((long) out * kernel * kernel));
        }

        public Convolution(
                int in, int out, int kernel, int stride, int padding, int dilation, boolean bias, Start weights) {
            this.dilation = new Shape(dilation, dilation);
            this.weight = weight("weight", weights, out, in, kernel, kernel);
            this.bias = bias ? Optional.of(weight("bias", Start.constant(0), out)) : Optional.empty();
            this.stride = new Shape(stride, stride);
            this.padding = new Shape(padding, padding);
        }

        public Value export(Value input) {
            long[] pads = padding.addAll(padding).getShape();
            Map<String, Object> attributes =
                    Map.of("strides", stride.getShape(), "dilations", dilation.getShape(), "pads", pads);
            Stream<Value> constants = weights().values().stream().map(input.graph()::constant);
            return input.apply("Conv", attributes, constants.toArray(Value[]::new));
        }

        public NDArray apply(Pass pass, NDArray input) {
            NDArray shift = bias.map(pass::weight).orElse(null);
            return Conv2d.conv2d(pass.compute(input), pass.weight(weight), shift, stride, padding, dilation)
                    .singletonOrThrow();
        }
    }

    /** Mean 0 and variance 1 over the last axis, then scaled and shifted (Ba et al. 2016); the output is FLOAT32. */
    public static final class LayerNormalization extends Layer {

        private final Parameter weight;
        private final Parameter bias;
        private final Shape shape;
        private final float epsilon;

        public LayerNormalization(int channels) {
            this(channels, EPSILON);
        }

        /** @param epsilon added to the variance */
        public LayerNormalization(int channels, double epsilon) {
            weight = weight("weight", Start.constant(1), channels);
            bias = weight("bias", Start.constant(0), channels);
            shape = new Shape(channels);
            this.epsilon = (float) epsilon;
        }

        public NDArray apply(Pass pass, NDArray input) {
            return LayerNorm.layerNorm(Pass.exact(input), shape, weight.getArray(), bias.getArray(), epsilon)
                    .singletonOrThrow();
        }

        public Value export(Value input) {
            OnnxGraph graph = input.graph();
            return input.apply(
                    "LayerNormalization", Map.of("epsilon", epsilon), graph.constant(weight), graph.constant(bias));
        }
    }

    /** Normalises channels of images: (N, C, H, W) to the same. */
    public abstract static class Normalization extends Layer {
        public abstract NDArray apply(Pass pass, NDArray input);
    }

    /**
     * Mean 0 and variance 1 over groups of channels of each image, then scaled and shifted per channel (Wu and He 2018).
     * It does not depend on the batch. DJL has none; it is a layer normalisation in which each group is a row.
     */
    public static final class GroupNormalization extends Normalization {

        private final Parameter weight;
        private final Parameter bias;
        private final int groups;

        public GroupNormalization(int channels, int groups) {
            this.weight = weight("weight", Start.constant(1), channels);
            this.bias = weight("bias", Start.constant(0), channels);
            this.groups = groups;
        }

        @Override
        public NDArray apply(Pass pass, NDArray input) {
            Shape shape = input.getShape();
            long rows = shape.get(0) * groups;
            Shape group = new Shape(shape.size() / rows);
            NDArray exact = Pass.exact(input).reshape(rows, group.size());
            NDManager manager = exact.getManager();
            NDArray normal = LayerNorm.layerNorm(
                            exact, group, manager.ones(group), manager.zeros(group), (float) EPSILON)
                    .singletonOrThrow();
            NDArray scale = pass.exact(weight).reshape(1, -1, 1, 1);
            NDArray shift = pass.exact(bias).reshape(1, -1, 1, 1);
            return pass.compute(normal.reshape(shape).mul(scale).addi(shift));
        }
    }

    /** The batch normalisation that a backbone was trained with, as a fixed scale and shift per channel. */
    public static final class FrozenNormalization extends Normalization {

        private final Parameter weight;
        private final Parameter bias;
        private final Parameter mean;
        private final Parameter variance;

        public FrozenNormalization(int channels) {
            weight = fixed("weight", 1, channels);
            bias = fixed("bias", 0, channels);
            mean = fixed("running_mean", 0, channels);
            variance = fixed("running_var", 1, channels);
        }

        @Override
        public NDArray apply(Pass pass, NDArray input) {
            NDArray deviation = pass.exact(variance)
                    .add(EngineArrays.number(pass.manager(), EPSILON))
                    .sqrt();
            NDArray scale = pass.exact(weight).div(deviation);
            NDArray shift = pass.exact(bias).sub(pass.exact(mean).mul(scale));
            return pass.compute(input)
                    .mul(pass.compute(scale.reshape(1, -1, 1, 1)))
                    .addi(pass.compute(shift.reshape(1, -1, 1, 1)));
        }
    }

    /**
     * Scales (N, C, h, w) to the height and width of another shape, its last two axes: bilinear, as torch's interpolate
     * with antialiasing and without aligned corners.
     */
    public static NDArray scale(NDArray input, Shape size) {
        int axes = size.dimension();
        long height = size.get(axes - 2);
        long width = size.get(axes - 1);
        if (input.getShape().get(2) == height && input.getShape().get(3) == width) {
            return input;
        }
        // The CPU has no antialiasing in short types. 1 is DJL's number of the bilinear mode.
        NDArray scaled = Pass.exact(input).getNDArrayInternal().interpolation(new long[] {height, width}, 1, false);
        return EngineArrays.cast(scaled, input.getDataType());
    }

    /**
     * The values of images between their pixels: bilinear, with zeros outside and without aligned corners. A point that is not finite reads no memory.
     *
     * @param images (N, C, h, w)
     * @param grid (N, A, B, 2): x and y, from -1 at one edge to 1 at the other
     * @return (N, C, A, B)
     */
    public static NDArray gridSample(NDArray images, NDArray grid) {
        return TorchFunction.GRID_SAMPLE.applyWithGradients(images, grid);
    }
}
