package io.flowcut.activities.models.detector;

import com.google.common.collect.Lists;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detection.Mask;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ImageSize;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.objects.Suppression;
import java.awt.geom.Rectangle2D;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The exports of Ultralytics. The first output has a box, scores, and M mask coefficients for each candidate; a second one has the M
 * prototypes (1, M, h, w) that the coefficients combine. With C classes, the first is one of
 *
 * <pre>
 * (1, 4 + C + M, N)   YOLOv8 and later: centre and size, a score for each class
 * (1, N, 5 + C + M)   YOLOv5: centre and size, objectness, a score for each class
 * (1, N, 6 + M)       end to end, or with nms=True: corners, score, class
 * (1, N, 6)           RT-DETR: centre and size as shares of the input, score, class; in older exports a score for each class
 * </pre>
 *
 * <p>DJL's translators for YOLO need PyTorch beside ONNX Runtime, stretch the image in place of the letterbox, and know only some of these.
 */
record YoloLayout(OnnxSignature graph, boolean isRtDetr) implements Layout {
    private static final String RT_DETR = "(?is).*rt-?detr.*";

    private static final int MOST = 300;
    /** The IoU above which the weaker of two boxes of a class is suppressed, as in Ultralytics' validation. */
    private static final double OVERLAP = 0.7;

    private static final double OVERLAP_V5 = 0.45;

    /** Some tools drop the metadata; the names of input and output still tell. */
    static Optional<Layout> of(OnnxSignature graph) {
        boolean named = graph.output("output0") == 0
                && graph.outputs().get(0).shape().size() == 3
                && Lists.transform(graph.inputs(), OnnxSignature.Port::name).equals(List.of("images"));
        return named || graph.metadata().keySet().containsAll(List.of("names", "stride"))
                ? Optional.of(new YoloLayout(graph, isRtDetr(graph)))
                : Optional.empty();
    }

    /** Newer exports name their head. In older ones the shape tells, unless it fits both; users choose the name of a model. */
    private static boolean isRtDetr(OnnxSignature graph) {
        if (!graph.says("head").isEmpty()) {
            return graph.says("head").matches(RT_DETR);
        }
        List<Integer> shape =
                graph.outputs().isEmpty() ? List.of() : graph.outputs().get(0).shape();
        int width = 4 + new MetadataNames(graph).byIndex(0).size();
        if (shape.size() == 3 && width > 4 && graph.outputs().size() == 1) {
            boolean inColumns = shape.get(1) == width;
            boolean inRows = shape.get(2) == width;
            if (inColumns != inRows && (inColumns || width != 6)) {
                return inRows;
            }
        }
        // "Ultralytics NAME model trained on PATH"
        return graph.says("description").split(" trained on ", 2)[0].matches(RT_DETR);
    }

    @Override
    public String name() {
        return isRtDetr() ? "RT-DETR of Ultralytics" : "YOLO";
    }

    @Override
    public boolean masks() {
        return graph.outputs().size() == 2;
    }

    @Override
    public Framing frame(RgbImage image, ModelCard.Input input, int side) {
        return isRtDetr ? Framing.stretched(image, input, side, false) : Framing.letterbox(image, input, side);
    }

    /** What follows the box in a row. */
    private enum Scores {
        EACH_CLASS,
        OBJECTNESS_AND_EACH_CLASS,
        BEST_AND_ITS_CLASS
    }

    @Override
    public List<Detection> decode(List<Tensor> outputs, Framing framing, int classes) {
        Tensor table = outputs.get(0);
        Tensor prototypes = masks() ? outputs.get(1) : null;
        if (table.shape().length != 3 || (prototypes != null && prototypes.shape().length != 4)) {
            throw new Mismatch(
                    "gives " + outputs + ", where YOLO gives a table of candidates, and for masks their prototypes");
        }
        int coefficients = prototypes == null ? 0 : prototypes.length(1);
        int width = table.length(2) - coefficients;
        // Where a width fits two layouts, the metadata that came with newer versions decide.
        if (isRtDetr()
                && width == 4 + classes
                && (width != 6 || graph.says("head").isEmpty())) {
            return best(read(table, Scores.EACH_CLASS, prototypes, framing));
        }
        if (width == 5 + classes && (width != 6 || (graph.says("task").isEmpty() && table.length(1) > MOST))) {
            return suppress(read(table, Scores.OBJECTNESS_AND_EACH_CLASS, prototypes, framing), OVERLAP_V5);
        }
        if (width == 6) {
            return best(read(table, Scores.BEST_AND_ITS_CLASS, prototypes, framing));
        }
        if (table.length(1) == 4 + classes + coefficients) {
            long[] shape = {1, table.length(2), table.length(1)};
            Tensor rows = new Tensor(shape, Tensor.transposed(table.values(), table.length(1)));
            return suppress(read(rows, Scores.EACH_CLASS, prototypes, framing), OVERLAP);
        }
        throw new Mismatch("gives " + outputs + ", where YOLO with " + classes + " classes gives [1, "
                + (4 + classes + coefficients) + ", N], [1, N, " + (5 + classes + coefficients) + "] or [1, N, "
                + (6 + coefficients) + "]");
    }

    /** The rows that reach the floor, best first. */
    private List<Detection> read(Tensor table, Scores scores, @Nullable Tensor prototypes, Framing framing) {
        float[] values = table.values();
        int width = table.length(2);
        int boxAndScores = width - (prototypes == null ? 0 : prototypes.length(1));
        int first = scores == Scores.EACH_CLASS ? 4 : 5;
        List<Detection> found = new ArrayList<>();
        for (int row = 0; row < values.length; row += width) {
            int category = scores == Scores.BEST_AND_ITS_CLASS
                    ? (int) values[row + 5]
                    : Tensor.argmax(values, row + first, boxAndScores - first);
            float score = switch (scores) {
                case EACH_CLASS -> values[row + first + category];
                case OBJECTNESS_AND_EACH_CLASS -> values[row + 4] * values[row + first + category];
                case BEST_AND_ITS_CLASS -> values[row + 4];
            };
            if (score >= Detector.FLOOR) {
                Rectangle2D box = box(values, row, scores, framing.size());
                int at = row + boxAndScores;
                Mask mask = prototypes == null ? null : new Mask(() -> combine(prototypes, values, at), true);
                found.add(new Detection(box, score, category, mask));
            }
        }
        found.sort(Detection.BEST_FIRST);
        return found;
    }

    private Rectangle2D box(float[] values, int row, Scores scores, ImageSize size) {
        if (isRtDetr) {
            return Detection.centred(values, row, size.width(), size.height());
        }
        return scores == Scores.BEST_AND_ITS_CLASS
                ? Detection.corners(values, row)
                : Detection.centred(values, row, 1, 1);
    }

    private static List<Detection> best(List<Detection> sorted) {
        return sorted.subList(0, Math.min(MOST, sorted.size()));
    }

    /** Greedy non-maximum suppression within each class. */
    private static List<Detection> suppress(List<Detection> sorted, double overlap) {
        return Suppression.greedy(
                        sorted, (better, one) -> better.category() == one.category() && better.iou(one) > overlap)
                .limit(MOST)
                .toList();
    }

    private static Tensor combine(Tensor prototypes, float[] coefficients, int from) {
        float[] all = prototypes.values();
        float[] logits = new float[prototypes.length(2) * prototypes.length(3)];
        for (int prototype = 0; prototype < prototypes.length(1); prototype++) {
            float weight = coefficients[from + prototype];
            for (int i = 0, at = prototype * logits.length; i < logits.length; i++) {
                logits[i] += weight * all[at + i];
            }
        }
        return new Tensor(new long[] {prototypes.length(2), prototypes.length(3)}, logits);
    }
}
