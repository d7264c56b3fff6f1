package io.flowcut.activities.models.solo;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.nn.Activation;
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
import java.util.List;

/**
 * The trained part of the model (Wang et al., SOLOv2: Dynamic and Fast Instance Segmentation, NeurIPS 2020). Each patch says whether it
 * lies on an object, the object's class, the score that its pseudo-label would have, and a kernel. The kernel times the mask features of a pixel is the logit of the object's mask there.
 * All patches of an object learn at once, so it needs fewer steps than a decoder with learned queries.
 *
 * <p>The kernel also holds a penalty on the squared distance from a centre that the patch predicts. This separates objects that look alike.
 */
public final class SoloHead extends Layer {
    /** Pixels of the input along the side of a patch. */
    public static final int PATCH = 16;

    /** Pixels of the input along the side of a pixel of the masks. */
    public static final int STRIDE = 4;

    private static final int CELLS = PATCH / STRIDE;
    private static final int FEATURES = 24;

    /** What is appended to the features of a pixel: 1, its row, its column, and the sum of their squares. */
    private static final int COORDINATES = 4;

    /** Most patches are background. */
    private static final double FIRST_OBJECTNESS = -2;

    /** Most labels are good. */
    private static final double FIRST_QUALITY = 1.5;

    private final int rows;
    private final int columns;
    private final int channels;
    private final Dense projection;
    private final Convolution context;
    private final Convolution contextOut;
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
    private final Tensor pixels;
    private final Tensor centres;

    /**
     * What the head says of B images of P patches.
     *
     * @param objectness (B, P, 1) logits
     * @param quality (B, P, 1) logits
     * @param classes (B, P, classes) logits
     * @param kernels (B, P, K)
     * @param features (B, K, H / STRIDE, W / STRIDE)
     */
    public record Output<T>(T objectness, T quality, T classes, T kernels, T features) {}

    /** @param tokenWidth numbers of a token of the backbone */
    public SoloHead(NetworkConfig config, int tokenWidth, int classCount) {
        rows = config.height() / PATCH;
        columns = config.width() / PATCH;
        channels = config.channels();
        projection = part("projection", dense(tokenWidth, channels, 1, 0));
        context = part("context", convolution(channels, channels / 2, 3, 1));
        contextOut = part("context_out", convolution(channels / 2, channels, 1, 1));
        norm = part("norm", new LayerNormalization(channels));
        upsampling = part("upsampling", dense(channels, CELLS * CELLS * FEATURES, 1, 0));
        detail = part("detail", convolution(3, FEATURES, STRIDE, STRIDE));
        fusion = part("fusion", convolution(FEATURES, FEATURES, 3, 1));
        fusionOut = part("fusion_out", convolution(FEATURES, FEATURES, 1, 1));
        objectness = part("objectness", dense(channels, 1, 1, FIRST_OBJECTNESS));
        quality = part("quality", dense(channels, 1, 0.1, FIRST_QUALITY));
        classes = part("classes", dense(channels, classCount, 1, 0));
        kernel = part("kernel", dense(channels, channels, 1, 0));
        kernelOut = part("kernel_out", dense(channels, FEATURES + 1, 1, 0));
        extent = part("extent", dense(channels, 3, 0.1, 0));
        pixels = pixelCoordinates();
        centres = patchCentres();
    }

    private static Dense dense(int in, int out, double gain, double bias) {
        return new Dense(in, out, Start.normal(gain / Math.sqrt(3.0 * in)), Start.constant(bias));
    }

    private static Convolution convolution(int in, int out, int size, int stride) {
        Start start = Start.normal(1 / Math.sqrt(3.0 * in * size * size));
        return new Convolution(in, out, size, stride, (size - stride) / 2, true, start);
    }

    /**
     * @param images (B, 3, H, W) from 0 to 1
     * @param tokens (B, P, tokenWidth)
     * @return in FLOAT32
     */
    public Output<NDArray> apply(Pass pass, NDArray images, NDArray tokens) {
        long batch = tokens.getShape().get(0);
        NDArray x = projection.apply(pass, tokens);
        NDArray grid = x.reshape(batch, rows, columns, channels).transpose(0, 3, 1, 2);
        NDArray around = contextOut.apply(pass, Activation.gelu(context.apply(pass, grid)));
        x = norm.apply(pass, x.add(around.transpose(0, 2, 3, 1).reshape(x.getShape())));

        NDArray coarse = upsampling
                .apply(pass, x)
                .reshape(batch, rows, columns, CELLS, CELLS * FEATURES)
                .swapAxes(2, 3)
                .reshape(batch, rows * CELLS, columns * CELLS, FEATURES)
                .transpose(0, 3, 1, 2);
        NDArray fine =
                Activation.gelu(coarse.add(detail.apply(pass, images.mul(4).sub(2))));
        NDArray features = coarse.add(fusionOut.apply(pass, Activation.gelu(fusion.apply(pass, fine))));
        NDArray coordinates = pass.constant(pixels).broadcast(batch, COORDINATES, rows * CELLS, columns * CELLS);

        NDList own = Pass.exact(kernelOut.apply(pass, Activation.gelu(kernel.apply(pass, x))))
                .split(new long[] {FEATURES}, 2);
        NDList place = Pass.exact(extent.apply(pass, x)).split(new long[] {2}, 2);
        NDArray centre = place.get(0).add(pass.constant(centres));
        NDArray penalty = place.get(1).exp();
        NDArray pull = centre.mul(penalty);
        // -penalty * |pixel - centre|^2, multiplied out.
        NDArray bias = own.get(1).sub(pull.mul(centre).sum(new int[] {2}, true));
        return new Output<>(
                Pass.exact(objectness.apply(pass, x)),
                Pass.exact(quality.apply(pass, x)),
                Pass.exact(classes.apply(pass, x)),
                NDArrays.concat(new NDList(own.get(0), bias, pull.add(pull), penalty.neg()), 2),
                Pass.exact(features).concat(coordinates, 1));
    }

    /** The same as {@link #apply}, in an ONNX graph. */
    public Output<Value> export(Value images, Value tokens) {
        OnnxGraph graph = images.graph();
        Value x = projection.export(tokens);
        Value grid = x.reshape(0, rows, columns, channels).transpose(0, 3, 1, 2);
        Value around = contextOut.export(context.export(grid).apply("Gelu"));
        x = norm.export(x.add(around.transpose(0, 2, 3, 1).reshape(0, -1, channels)));

        Value coarse = upsampling
                .export(x)
                .reshape(0, rows, columns, CELLS, CELLS * FEATURES)
                .transpose(0, 1, 3, 2, 4)
                .reshape(0, rows * CELLS, columns * CELLS, FEATURES)
                .transpose(0, 3, 1, 2);
        Value centred = images.mul(graph.constant(4)).sub(graph.constant(2));
        Value fine = coarse.add(detail.export(centred)).apply("Gelu");
        Value features = coarse.add(fusionOut.export(fusion.export(fine).apply("Gelu")));
        Value coordinates = graph.constant(pixels).forEachOf(features, 4);

        List<Value> own = kernelOut.export(kernel.export(x).apply("Gelu")).split(2, FEATURES, 1);
        List<Value> place = extent.export(x).split(2, 2, 1);
        Value centre = place.get(0).add(graph.constant(centres));
        Value penalty = place.get(1).apply("Exp");
        Value pull = centre.mul(penalty);
        Value bias = own.get(1).sub(pull.mul(centre).sum());
        return new Output<>(
                objectness.export(x),
                quality.export(x),
                classes.export(x),
                own.get(0).concat(2, bias, pull.add(pull), penalty.apply("Neg")),
                features.concat(1, coordinates));
    }

    private Tensor pixelCoordinates() {
        int width = columns * CELLS;
        int size = rows * CELLS * width;
        float[] values = new float[COORDINATES * size];
        for (int i = 0; i < size; i++) {
            float y = coordinate(i / width, CELLS, rows);
            float x = coordinate(i % width, CELLS, columns);
            values[i] = 1;
            values[size + i] = y;
            values[2 * size + i] = x;
            values[3 * size + i] = y * y + x * x;
        }
        return new Tensor(new long[] {1, COORDINATES, rows * CELLS, width}, values);
    }

    private Tensor patchCentres() {
        float[] values = new float[2 * rows * columns];
        for (int i = 0; i < rows * columns; i++) {
            values[2 * i] = coordinate(i / columns, 1, rows);
            values[2 * i + 1] = coordinate(i % columns, 1, columns);
        }
        return new Tensor(new long[] {1, (long) rows * columns, 2}, values);
    }

    /** The distance of a cell from the middle of an axis of so many patches, in thirds of the image's height. */
    private float coordinate(int cell, int cellsPerPatch, int patches) {
        return 3 * ((cell + 0.5f) / cellsPerPatch - patches / 2f) / rows;
    }
}
