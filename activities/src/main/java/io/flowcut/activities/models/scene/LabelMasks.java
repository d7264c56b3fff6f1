package io.flowcut.activities.models.scene;

import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Scores;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Makes masks of the label images that a {@link SceneGraph} gives. */
final class LabelMasks {
    private LabelMasks() {}

    /** The masks of a frame by their indices in the batch. A pixel belongs to the label that has most of its bilinear weight, which keeps enlarged outlines smooth. */
    static Map<Integer, FrameObject> of(List<Tensor> outputs, int frame, double minScore, int width, int height) {
        Tensor scores = outputs.get(0);
        Tensor labels = outputs.get(1).item(frame);
        int rows = labels.length(1);
        int columns = labels.length(2);
        Map<Integer, Box> boxes = new TreeMap<>();
        for (int i = 0; i < rows * columns; i++) {
            if (labels.values()[i] > 0) {
                boxes.merge((int) labels.values()[i], new Box(i % columns, i / columns, 1, 1), Box::with);
            }
        }
        Map<Integer, FrameObject> masks = new TreeMap<>();
        boxes.forEach((label, cells) -> {
            int index = frame * scores.length(1) + label - 1;
            Box box = cells.grown(1, 1)
                    .scaled((double) width / columns, (double) height / rows)
                    .within(new Box(0, 0, width, height));
            if (scores.values()[index] >= minScore && box.area() > 0) {
                BoxedMask mask = BoxedMask.where(box, width, pixel -> {
                    int y = pixel / width;
                    return share(labels, label, (pixel % width + 0.5f) * columns / width, (y + 0.5f) * rows / height)
                            > 0.5f;
                });
                if (mask.inside().area() > 0) {
                    double score = Scores.unchecked(scores.values()[index]);
                    masks.put(index, new FrameObject(mask.inFrame(width, height), score));
                }
            }
        });
        return masks;
    }

    /** The border is repeated. */
    private static float share(Tensor labels, int label, float x, float y) {
        int rows = labels.length(1);
        int columns = labels.length(2);
        float share = 0;
        for (int row = (int) (y + 0.5f) - 1; row <= (int) (y + 0.5f); row++) {
            for (int column = (int) (x + 0.5f) - 1; column <= (int) (x + 0.5f); column++) {
                int at = Math.max(0, Math.min(rows - 1, row)) * columns + Math.max(0, Math.min(columns - 1, column));
                if ((int) labels.values()[at] == label) {
                    share += (1 - Math.abs(x - 0.5f - column)) * (1 - Math.abs(y - 0.5f - row));
                }
            }
        }
        return share;
    }
}
