package io.flowcut.activities.models.scene;

import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.solo.SoloGraph;
import io.flowcut.activities.models.trained.ModelDescription;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The model of a scene as ONNX. Cells follow their offsets, and those that arrive at the same peak are one instance (as in Cellpose, Stringer et al.,
 * Nature Methods 2021). Its input is frames (N, H, W, 3) of any size, in RGB bytes. Its outputs are the scores, the masks as one label image, and the
 * class probabilities, so time and memory do not grow with the number of objects.
 */
public final class SceneGraph {
    public static final String LABELS = "labels";

    private static final String BATCH = "batch";

    /** Cells along the side of the square in which only one peak counts. */
    private static final int PEAKS = 7;

    /** Votes for a cell, after smoothing, from which it may be a peak. */
    private static final double LEAST_VOTES = 0.3;

    private static final float[] SMOOTHING = {1 / 16f, 4 / 16f, 6 / 16f, 4 / 16f, 1 / 16f};
    private static final double EPSILON = 1e-3;
    private static final Map<String, Object> ALONG_CELLS = Map.of("axis", 2);
    private static final Map<String, Object> ADDING = Map.of("axis", 2, "reduction", "add");

    private final OnnxGraph graph = new OnnxGraph("flowcut");
    private final SceneView view;

    /** The rows and columns of the cells, and those of the network's input. */
    private final Value cells;

    private final Value pixels;

    /** What the network says, each (N, C, rows, columns). */
    private final Value logits;

    private final Value offsets;
    private final Value classLogits;

    /** (N, 1, cells): 1 in the foreground. */
    private final Value inside;

    /** @param count the most instances of a frame */
    SceneGraph(SceneNetwork network, SceneView view, List<String> classes, int count) {
        this.view = view;
        Value frames = graph.bytesInput(SoloGraph.INPUT, BATCH, "height", "width", 3)
                .transpose(0, 3, 1, 2)
                .toFloat();
        cells = frames.lengths(2, 4)
                .toFloat()
                .mul(graph.constant(view.scale() / SceneNetwork.STRIDE))
                .apply("Round")
                .apply("Max", graph.constant(1))
                .toIntegers();
        pixels = cells.mul(graph.integers(SceneNetwork.STRIDE));
        List<Value> output = predict(network, frames).split(1, 1, 2, classes.size());
        logits = output.get(0);
        offsets = output.get(1).mul(graph.constant(SceneNetwork.OFFSET_UNIT));
        classLogits = output.get(2);
        inside = flat(logits).greater(graph.constant(0));
        group(classes.size(), count);
        graph.metadata(SoloGraph.CLASSES, Json.COMPACT.valueToTree(classes).toString());
    }

    SceneGraph withTerms(String terms) {
        graph.metadata(ModelDescription.TERMS, terms);
        return this;
    }

    /** Adds the logits of the foreground as a last output, (N, 1, rows, columns). */
    SceneGraph withForeground() {
        graph.output("foreground", logits, BATCH, 1, "cell_rows", "cell_columns");
        return this;
    }

    void write(Path file) {
        graph.write(file);
    }

    /** The border of the frame is repeated, as in training. A margin of one colour would cut shapes out of what reaches the border. */
    private Value predict(SceneNetwork network, Value frames) {
        int margin = SceneNetwork.COARSEST;
        Value images = frames.resize(pixels)
                .sub(graph.constant(new Tensor(new long[] {3, 1, 1}, view.mean())))
                .div(graph.constant(view.contrast()));
        Value after = pixels.apply("Neg").apply("Mod", graph.integers(margin)).add(graph.integers(margin));
        Value first = graph.integers(margin / SceneNetwork.STRIDE, margin / SceneNetwork.STRIDE);
        return network.export(images.apply(
                        "Pad",
                        Map.of("mode", "edge"),
                        graph.integers(0, 0, margin, margin, 0, 0).concat(0, after)))
                .apply("Slice", first, first.add(cells), graph.integers(2, 3));
    }

    /** An instance's score is its mean probability of foreground, times how much closer its votes lie together than its cells. Small ones have less. */
    private void group(int classCount, int count) {
        Value ones = graph.constant(1).apply("Expand", logits.lengths(0, 4));
        Value places = counted(ones, 2).concat(1, counted(ones, 3)).sub(graph.constant(1));
        Value votes = places.add(offsets);
        Value targets = cellsAt(votes);
        Value reached = gather(peaks(gather(targets, targets)), targets).toIntegers();
        Value owners = gather(reached, targets);

        // One bin for each number that a peak may have, and enough to choose from.
        Value bins = graph.constant(0).apply("Expand", inside.lengths(0, 3).add(graph.integers(0, 0, count)));
        Value areas = bins.apply("ScatterElements", ADDING, owners, inside);
        UnaryOperator<Value> mean =
                values -> bins.apply("Expand", values.lengths(0, 2).concat(0, graph.integers(1)))
                        .apply("ScatterElements", ADDING, forChannelsOf(values, owners), values.mul(inside))
                        .div(areas.add(graph.constant(EPSILON)));
        UnaryOperator<Value> variance = points -> {
            Value apart = points.sub(gather(mean.apply(points), forChannelsOf(points, owners)));
            return mean.apply(apart.mul(apart).apply("ReduceSum", graph.integers(1)));
        };
        Value scatter =
                variance.apply(flat(votes)).div(variance.apply(flat(places)).add(graph.constant(EPSILON)));
        Value scores = mean.apply(flat(logits).apply("Sigmoid"))
                .mul(graph.constant(1).sub(scatter).apply("Relu"))
                .mul(areas.div(graph.constant(view.smallCells())).apply("Sqrt").apply("Min", graph.constant(1)))
                .mul(counted(bins.add(graph.constant(1)), 2).greater(graph.constant(1)));
        List<Value> best = scores.apply("TopK", 2, ALONG_CELLS, graph.integers(count));
        Value found = best.get(0).greater(graph.constant(0));
        Value ranks = bins.apply(
                "ScatterElements", ALONG_CELLS, best.get(1), counted(found, 2).mul(found));

        Value labels = gather(gather(ranks, reached), cellsAt(enlarged(votes)))
                .mul(flat(enlarged(logits)).greater(graph.constant(0)));
        Value classes = mean.apply(flat(classLogits));
        graph.output(SoloGraph.SCORES, best.get(0).reshape(0, count), BATCH, count);
        graph.output(LABELS, labels.apply("Reshape", graph.integers(0).concat(0, pixels)), BATCH, "rows", "columns");
        Value chosen = gather(classes, forChannelsOf(classes, best.get(1))).transpose(0, 2, 1);
        graph.output(SoloGraph.CLASSES, chosen.apply("Softmax"), BATCH, count, classCount);
    }

    /** (N, 1, cells): the number of the peak that is near a cell, from 1; 0 where there is none. */
    private Value peaks(Value targets) {
        Value votes = inside.mul(graph.constant(0))
                .apply(
                        "ScatterElements",
                        ADDING,
                        targets,
                        inside.mul(flat(logits).apply("Sigmoid")))
                .apply("Reshape", logits.lengths(0, 4));
        int length = SMOOTHING.length;
        Value across = graph.constant(new Tensor(new long[] {1, 1, 1, length}, SMOOTHING));
        long[] pads = {length / 2, length / 2, length / 2, length / 2};
        Value density = votes.apply("Conv", Map.of("pads", pads), across.mul(across.transpose(0, 1, 3, 2)));
        Value isPeak = flat(highest(density).greater(graph.constant(LEAST_VOTES)));
        // Of peaks that are equally high, the last one stays.
        Value peaks = highest(counted(isPeak, 2).mul(isPeak).apply("Reshape", logits.lengths(0, 4)));
        for (int side : new int[] {3, 3, 5}) {
            peaks = peaks.add(dilated(peaks, side).mul(graph.constant(1).greater(peaks)));
        }
        return flat(peaks);
    }

    /** Planes of cells at the size of the network's input. Antialiasing would change nothing there, and take twice as long. */
    private Value enlarged(Value planes) {
        Value noRegion = graph.constant(new Tensor(new long[] {0}, new float[0]));
        Tensor scales = new Tensor(new long[] {4}, new float[] {1, 1, SceneNetwork.STRIDE, SceneNetwork.STRIDE});
        return planes.apply("Resize", Map.of("mode", "linear"), noRegion, graph.constant(scales));
    }

    /** The local maxima of planes, and 0 elsewhere. */
    private Value highest(Value planes) {
        return planes.mul(graph.constant(1).sub(dilated(planes, PEAKS).greater(planes)));
    }

    private static Value dilated(Value planes, int side) {
        long[] pads = {side / 2, side / 2, side / 2, side / 2};
        return planes.apply("MaxPool", Map.of("kernel_shape", new long[] {side, side}, "pads", pads));
    }

    /** The indices (N, 1, H * W) of the cells that are nearest to rows and columns (N, 2, H, W). */
    private Value cellsAt(Value points) {
        Value last = cells.toFloat().sub(graph.constant(1)).reshape(2, 1);
        List<Value> whole = flat(points)
                .apply("Round")
                .apply("Relu")
                .apply("Min", last)
                .toIntegers()
                .split(1, 1, 1);
        return whole.get(0).mul(logits.lengths(3, 4)).add(whole.get(1));
    }

    /** The running sum along an axis. */
    private Value counted(Value values, int axis) {
        return values.apply("CumSum", graph.integers(axis).apply("Squeeze"));
    }

    private Value forChannelsOf(Value values, Value indices) {
        return indices.apply("Expand", values.lengths(0, 2).concat(0, graph.integers(1)));
    }

    private static Value gather(Value values, Value indices) {
        return values.apply("GatherElements", ALONG_CELLS, indices);
    }

    private static Value flat(Value planes) {
        return planes.reshape(0, 0, -1);
    }
}
