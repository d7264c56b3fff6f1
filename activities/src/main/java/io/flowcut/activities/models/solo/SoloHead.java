package io.flowcut.activities.models.solo;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.nn.Activation;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Layer.Start;
import io.flowcut.activities.models.layers.Layers.Convolution;
import io.flowcut.activities.models.layers.Layers.Dense;
import io.flowcut.activities.models.layers.Layers.LayerNormalization;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.workflows.config.NetworkConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The trained part of the model (Wang et al., SOLOv2: Dynamic and Fast Instance Segmentation, NeurIPS 2020). Each patch says whether it
 * lies on an object, the object's class, box and quality, and a kernel. The kernel times the mask features of a pixel is the logit of
 * the object's mask there. All patches of an object learn at once, so it needs fewer steps than a decoder with learned queries.
 *
 * <p>The kernel also holds a penalty on the squared distance from the centre of the box, in units of its height and width. This separates
 * objects that look alike. Lengths are in patches, so the same weights serve images of any size.
 */
public final class SoloHead extends Layer {
    /** Pixels of the input along the side of a patch. */
    public static final int PATCH = 16;

    /** Pixels of the input along the side of a pixel of the masks. */
    public static final int STRIDE = 4;

    /** The name of the only layer whose shape depends on the dataset. */
    static final String CLASSES = "classes";

    private static final int CELLS = PATCH / STRIDE;
    private static final int FEATURES = 24;

    /** The dilations of the context blocks, which together see 15 patches across. */
    private static final int[] DILATIONS = {1, 2, 4};

    /** The penalty at a distance of one box; at its edge it is a quarter of this. */
    private static final double PENALTY = 8;

    /** The side of a box before training. */
    private static final double FIRST_SIZE = 3;

    /** Most patches are background. */
    private static final double FIRST_OBJECTNESS = -2;

    /** Most labels are good. */
    private static final double FIRST_QUALITY = 1.5;

    private final NetworkConfig config;
    private final int rows;
    private final int columns;
    private final Dense projection;
    private final List<Context> contexts = new ArrayList<>();
    private final LayerNormalization norm;
    private final Dense upsampling;
    private final Convolution detail;
    private final Convolution fusion;
    private final Convolution fusionOut;
    private final Dense objectness;
    private final Dense quality;
    private final Dense classes;
    private final Dense kernel;
    private final Dense kernelOut;
    private final Dense extent;

    /** A residual block that lets a patch see its neighbours. */
    private record Context(Convolution in, Convolution out) {}

    /**
     * What the head says of B images of P patches.
     *
     * @param objectness (B, P, 1) logits
     * @param quality (B, P, 1) logits
     * @param classes (B, P, classes) logits
     * @param boxes empty unless the head {@linkplain NetworkConfig#predictsBoxes predicts them}
     * @param kernels (B, P, K)
     * @param features (B, K, H / STRIDE, W / STRIDE); the last five are 1, the row and the column of a pixel, and their squares
     */
    public record Output<T>(T objectness, T quality, T classes, Optional<Boxes<T>> boxes, T kernels, T features) {}

    /** The upper left and the lower right corners, each (B, P, 2): row and column. */
    public record Boxes<T>(T from, T to) {}

    /** @param tokenWidth numbers of a token of the backbone */
    public SoloHead(NetworkConfig config, int tokenWidth, int classCount) {
        this.config = config;
        rows = config.height() / PATCH;
        columns = config.width() / PATCH;
        int channels = config.channels();
        boolean boxes = config.predictsBoxes();
        projection = part("projection", dense(tokenWidth, channels, 1, 0));
        for (int i = 0; i < (boxes ? DILATIONS.length : 1); i++) {
            String name = i == 0 ? "context" : "context" + i;
            contexts.add(new Context(
                    part(name, convolution(channels, channels / 2, 3, 1, DILATIONS[i])),
                    part(name + "_out", convolution(channels / 2, channels, 1, 1, 1))));
        }
        norm = part("norm", new LayerNormalization(channels));
        upsampling = part("upsampling", dense(channels, CELLS * CELLS * FEATURES, 1, 0));
        detail = part("detail", convolution(3, FEATURES, STRIDE, STRIDE, 1));
        fusion = part("fusion", convolution(FEATURES, FEATURES, 3, 1, 1));
        fusionOut = part("fusion_out", convolution(FEATURES, FEATURES, 1, 1, 1));
        objectness = part("objectness", dense(channels, 1, 1, FIRST_OBJECTNESS));
        quality = part("quality", dense(channels, 1, 0.1, FIRST_QUALITY));
        classes = part(CLASSES, dense(channels, classCount, 1, 0));
        kernel = part("kernel", dense(channels, channels, 1, 0));
        kernelOut = part("kernel_out", dense(channels, FEATURES + 1, 1, 0));
        extent = part("extent", dense(channels, boxes ? 4 : 3, 0.1, 0));
    }

    private static Dense dense(int in, int out, double gain, double bias) {
        return new Dense(in, out, Start.normal(gain / Math.sqrt(3.0 * in)), Start.constant(bias));
    }

    private static Convolution convolution(int in, int out, int size, int stride, int dilation) {
        Start start = Start.normal(1 / Math.sqrt(3.0 * in * size * size));
        return new Convolution(in, out, size, stride, dilation * (size - stride) / 2, dilation, true, start);
    }

    /**
     * @param images (B, 3, H, W) from 0 to 1
     * @param tokens (B, P, tokenWidth)
     * @return in FLOAT32
     */
    public Output<NDArray> apply(Pass pass, NDArray images, NDArray tokens) {
        long batch = tokens.getShape().get(0);
        NDArray grid =
                projection.apply(pass, tokens).reshape(batch, rows, columns, -1).transpose(0, 3, 1, 2);
        for (Context context : contexts) {
            grid = grid.add(context.out().apply(pass, gelu(context.in().apply(pass, grid))));
        }
        NDArray x = norm.apply(pass, grid.transpose(0, 2, 3, 1).reshape(batch, -1, config.channels()));

        NDArray coarse = upsampling
                .apply(pass, x)
                .reshape(batch, rows, columns, CELLS, CELLS * FEATURES)
                .swapAxes(2, 3)
                .reshape(batch, rows * CELLS, columns * CELLS, FEATURES)
                .transpose(0, 3, 1, 2);
        NDArray fine = gelu(coarse.add(detail.apply(pass, EngineArrays.shift(EngineArrays.scale(images, 4), -2))));
        NDArray features = coarse.add(fusionOut.apply(pass, gelu(fusion.apply(pass, fine))));
        NDArray places = places(pass, CELLS).broadcast(batch, 2, rows * CELLS, columns * CELLS);
        NDArray ones = places.get(":, :1").onesLike();
        NDArray patches = places(pass, 1).reshape(1, 2, -1).swapAxes(1, 2);
        NDArray hidden = gelu(kernel.apply(pass, x));
        NDList own = Pass.exact(kernelOut.apply(pass, hidden)).split(new long[] {FEATURES}, 2);
        NDList place = Pass.exact(extent.apply(pass, config.predictsBoxes() ? hidden : x))
                .split(new long[] {2}, 2);
        NDArray centre;
        NDArray penalty;
        Optional<Boxes<NDArray>> boxes = Optional.empty();
        if (config.predictsBoxes()) {
            NDArray size = EngineArrays.scale(place.get(1).exp(), FIRST_SIZE);
            NDArray middle = place.get(0).mul(size).add(patches);
            NDArray half = EngineArrays.scale(size, 0.5);
            boxes = Optional.of(new Boxes<>(middle.sub(half), middle.add(half)));
            // Only their own loss moves the boxes.
            centre = middle.stopGradient();
            penalty = EngineArrays.scale(size.stopGradient().pow(EngineArrays.number(pass.manager(), -2)), PENALTY);
        } else {
            centre = EngineArrays.scale(place.get(0), unit()).add(patches);
            penalty = EngineArrays.scale(place.get(1).exp(), 1 / (unit() * unit()))
                    .broadcast(centre.getShape());
        }
        NDArray pull = centre.mul(penalty);
        // -penalty * (pixel - centre)^2, multiplied out.
        NDArray bias = own.get(1).sub(pull.mul(centre).sum(new int[] {2}, true));
        return new Output<>(
                Pass.exact(objectness.apply(pass, x)),
                Pass.exact(quality.apply(pass, config.predictsBoxes() ? hidden : x)),
                Pass.exact(classes.apply(pass, x)),
                boxes,
                NDArrays.concat(new NDList(own.get(0), bias, pull.add(pull), penalty.neg()), 2),
                NDArrays.concat(new NDList(Pass.exact(features), ones, places, places.square()), 1));
    }

    /** Further down, its gradients would be subnormal numbers, with which a CPU computes many times as slowly. */
    private static NDArray gelu(NDArray input) {
        return Activation.gelu(EngineArrays.atLeast(input, -5));
    }

    /** Adds {@link #apply} to an ONNX graph that takes images of any size. */
    public Output<Value> export(Value images, Value tokens) {
        OnnxGraph graph = images.graph();
        Value shape = graph.integers(0, 0).concat(0, images.lengths(2, 4).div(graph.integers(PATCH)));
        Value grid = projection.export(tokens).transpose(0, 2, 1).apply("Reshape", shape);
        for (Context context : contexts) {
            grid = grid.add(context.out().export(context.in().export(grid).apply("Gelu")));
        }
        Value x = norm.export(grid.reshape(0, 0, -1).transpose(0, 2, 1));

        Value coarse = upsampling
                .export(x)
                .transpose(0, 2, 1)
                .apply("Reshape", shape)
                .apply("DepthToSpace", Map.of("blocksize", CELLS));
        Value centred = images.mul(graph.constant(4)).sub(graph.constant(2));
        Value fine = coarse.add(detail.export(centred)).apply("Gelu");
        Value features = coarse.add(fusionOut.export(fusion.export(fine).apply("Gelu")));
        Value places = places(features, CELLS);
        Value patches = places(grid, 1).reshape(0, 0, -1).transpose(0, 2, 1);

        Value hidden = kernel.export(x).apply("Gelu");
        List<Value> own = kernelOut.export(hidden).split(2, FEATURES, 1);
        Value centre;
        Value penalty;
        Optional<Boxes<Value>> boxes = Optional.empty();
        if (config.predictsBoxes()) {
            List<Value> place = extent.export(hidden).split(2, 2, 2);
            Value size = place.get(1).apply("Exp").mul(graph.constant(FIRST_SIZE));
            centre = place.get(0).mul(size).add(patches);
            Value half = size.mul(graph.constant(0.5));
            boxes = Optional.of(new Boxes<>(centre.sub(half), centre.add(half)));
            penalty = graph.constant(PENALTY).div(size.mul(size));
        } else {
            List<Value> place = extent.export(x).split(2, 2, 1);
            centre = place.get(0).mul(graph.constant(unit())).add(patches);
            Value both = place.get(1).apply("Exp").div(graph.constant(unit() * unit()));
            penalty = both.concat(2, both);
        }
        Value pull = centre.mul(penalty);
        Value bias = own.get(1).sub(pull.mul(centre).sum());
        // MaskProducts recognises the kernels by their last part, the negated penalty.
        return new Output<>(
                objectness.export(x),
                quality.export(config.predictsBoxes() ? hidden : x),
                classes.export(x),
                boxes,
                own.get(0).concat(2, bias, pull.add(pull), penalty.apply("Neg")),
                features.concat(1, ones(features), places, places.mul(places)));
    }

    /** A head without boxes measures in thirds of the image's height. */
    private double unit() {
        return rows / 3.0;
    }

    /** (B, 1, H, W) for planes (B, C, H, W). */
    private static Value ones(Value planes) {
        OnnxGraph graph = planes.graph();
        return graph.constant(1)
                .apply("Expand", planes.lengths(0, 1).concat(0, graph.integers(1), planes.lengths(2, 4)));
    }

    /** (B, 2, H, W) for planes (B, C, H, W): the row and the column of the middle of each cell, in patches. */
    private static Value places(Value planes, int cellsPerPatch) {
        OnnxGraph graph = planes.graph();
        Value ones = ones(planes);
        return ones.apply("CumSum", graph.integers(2).apply("Squeeze"))
                .concat(1, ones.apply("CumSum", graph.integers(3).apply("Squeeze")))
                .sub(graph.constant(0.5))
                .div(graph.constant(cellsPerPatch));
    }

    /** The row and the column of the middle of each cell of one image, in patches. */
    private NDArray places(Pass pass, int cellsPerPatch) {
        return pass.view(constant(cellsPerPatch, once -> once.constant(places(cellsPerPatch))));
    }

    private Tensor places(int cellsPerPatch) {
        int width = columns * cellsPerPatch;
        int size = rows * cellsPerPatch * width;
        float[] values = new float[2 * size];
        for (int i = 0; i < size; i++) {
            int row = i / width;
            values[i] = (row + 0.5f) / cellsPerPatch;
            values[size + i] = (i % width + 0.5f) / cellsPerPatch;
        }
        return new Tensor(new long[] {1, 2, size / width, width}, values);
    }
}
