package io.flowcut.activities.models.detector;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ImageSize;
import io.flowcut.activities.models.store.ModelCard;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * DETR and its descendants: class logits (1, Q, C) and a box (1, Q, 4) for each of Q queries, and in RF-DETR also masks (1, Q, h, w). With
 * one logit more than classes, the last means "no object" and the scores are a softmax; otherwise, and always in RF-DETR, they are sigmoids.
 * No suppression is needed.
 *
 * <p>RF-DETR has a logit that it never trains, and its graph does not show which. It is the last one, except in models that version 1.9.0
 * or an earlier one trained on a COCO dataset whose ids count from 1, as Roboflow's do.
 *
 * @param logits the index of that output, as are the next two
 * @param maskLogits -1 where there are none
 */
record QueryLayout(int logits, int boxes, int maskLogits, boolean rfDetr) implements Layout {
    private static final String FIRST_UNUSED =
            "where the first one is unused, as in RF-DETR up to 1.9.0, add it again with --classes N/A,NAME,...";

    /** No logit that was never trained reaches this score. */
    private static final double TRAINED = 0.5;

    static Optional<Layout> of(OnnxSignature graph) {
        QueryLayout layout = graph.output("dets") >= 0
                ? new QueryLayout(graph.output("labels"), graph.output("dets"), graph.output("masks"), true)
                : new QueryLayout(
                        graph.output("logits", "pred_logits"), graph.output("pred_boxes", "boxes"), -1, false);
        return layout.logits >= 0 && layout.boxes >= 0 ? Optional.of(layout) : Optional.empty();
    }

    @Override
    public String name() {
        return rfDetr ? "RF-DETR" : "DETR";
    }

    @Override
    public boolean masks() {
        return maskLogits >= 0;
    }

    @Override
    public Framing frame(RgbImage image, ModelCard.Input input, int side) {
        return Framing.byShortSide(image, input, side, !rfDetr);
    }

    /** The logits of a query; 0 where the graph does not say. */
    int width(OnnxSignature graph) {
        List<Integer> shape = graph.outputs().get(logits).shape();
        return shape.size() == 3 ? shape.get(2) : 0;
    }

    @Override
    public Optional<String> assumption(OnnxSignature graph, int classes) {
        return rfDetr && width(graph) == classes + 1
                ? Optional.of("its last logit is taken as unused; " + FIRST_UNUSED)
                : Optional.empty();
    }

    boolean isSoftmax(int width, int classes) {
        return !rfDetr && width == classes + 1;
    }

    /** The score of a class for a query. */
    private record Choice(int query, int category, float score) {}

    @Override
    public List<Detection> decode(List<Tensor> outputs, Framing framing, int classes) {
        Tensor all = outputs.get(logits);
        if (all.shape().length != 3 || !Arrays.equals(outputs.get(boxes).shape(), new long[] {1, all.length(1), 4})) {
            throw new Mismatch("gives " + outputs + ", where " + name()
                    + " gives logits [1, queries, classes] and boxes [1, queries, 4]");
        }
        int width = all.length(2);
        if (width != classes && width != classes + 1) {
            throw new Mismatch(
                    "gives " + width + " logits for each query, which do not fit " + classes + " class names");
        }
        Stream<Choice> choices = isSoftmax(width, classes)
                ? IntStream.range(0, all.length(1)).mapToObj(query -> bySoftmax(all.values(), query, width))
                : IntStream.range(0, all.values().length)
                        .mapToObj(i ->
                                new Choice(i / width, i % width, (float) (1 / (1 + Math.exp(-all.values()[i])))));
        float[] centres = outputs.get(boxes).values();
        ImageSize size = framing.size();
        return choices.filter(choice -> choice.score >= Detector.FLOOR)
                .map(choice -> new Detection(
                        Detection.centred(centres, 4 * choice.query, size.width(), size.height()),
                        choice.score,
                        choice.category,
                        masks() ? new Detection.Mask(() -> mask(outputs.get(maskLogits), choice.query), false) : null))
                .sorted(Detection.BEST_FIRST)
                .limit(all.length(1))
                .filter(detection -> isNamed(detection, classes))
                .toList();
    }

    /** An object in the logit that was taken as unused shows that all names are one place off. */
    private static boolean isNamed(Detection detection, int classes) {
        if (detection.category() == classes && detection.score() >= TRAINED) {
            throw new Mismatch("finds an object with its last logit, which has no class name; " + FIRST_UNUSED
                    + ", and otherwise with N/A after the names");
        }
        return detection.category() < classes;
    }

    private static Choice bySoftmax(float[] logits, int query, int width) {
        int from = query * width;
        int category = Tensor.argmax(logits, from, width - 1);
        double sum = 0;
        for (int i = from; i < from + width; i++) {
            sum += Math.exp((double) logits[i] - logits[from + category]);
        }
        return new Choice(query, category, (float) (1 / sum));
    }

    private static Tensor mask(Tensor masks, int query) {
        int cells = masks.length(2) * masks.length(3);
        float[] logits = Arrays.copyOfRange(masks.values(), query * cells, (query + 1) * cells);
        return new Tensor(new long[] {masks.length(2), masks.length(3)}, logits);
    }
}
