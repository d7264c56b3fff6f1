package io.flowcut.activities.models.detector;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.OnnxSignature;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.store.ModelCard;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The exports of RT-DETR's and D-FINE's own repositories, which choose their detections themselves: labels (1, K), boxes (1, K, 4) in
 * pixels of the size that a second input gives, and scores (1, K).
 *
 * @param labels the index of that output, as are the others
 */
record DeployedLayout(int labels, int boxes, int scores) implements Layout {
    static final String SIZES = "orig_target_sizes";

    static Optional<Layout> of(OnnxSignature graph) {
        DeployedLayout layout =
                new DeployedLayout(graph.output("labels"), graph.output("boxes"), graph.output("scores"));
        boolean sized = graph.inputs().stream().anyMatch(input -> input.name().equals(SIZES));
        boolean complete = sized && layout.labels >= 0 && layout.boxes >= 0 && layout.scores >= 0;
        return complete ? Optional.of(layout) : Optional.empty();
    }

    @Override
    public String name() {
        return "RT-DETR or D-FINE";
    }

    @Override
    public Framing frame(RgbImage image, ModelCard.Input input, int side) {
        return Framing.stretched(image, input, side, true);
    }

    @Override
    public List<Detection> decode(List<Tensor> outputs, Framing framing, int classes) {
        float[] score = outputs.get(scores).values();
        float[] label = outputs.get(labels).values();
        float[] corners = outputs.get(boxes).values();
        if (label.length != score.length || corners.length != 4 * score.length) {
            throw new Mismatch(
                    "gives " + outputs + ", where " + name() + " gives a label, a box and a score for each detection");
        }
        return IntStream.range(0, score.length)
                .filter(i -> score[i] >= Detector.FLOOR)
                .mapToObj(i -> new Detection(Detection.corners(corners, 4 * i), score[i], (int) label[i], null))
                .sorted(Detection.BEST_FIRST)
                .toList();
    }
}
