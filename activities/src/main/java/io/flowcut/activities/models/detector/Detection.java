package io.flowcut.activities.models.detector;

import io.flowcut.activities.models.layers.Tensor;
import java.awt.geom.Rectangle2D;
import java.util.Comparator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An object as a network gives it.
 *
 * @param box in pixels of the network's input
 * @param category the index of its class
 * @param mask null where the network gives none
 */
record Detection(
        Rectangle2D box,
        float score,
        int category,
        @Nullable Mask mask) {
    static final Comparator<Detection> BEST_FIRST = Comparator.comparingDouble(one -> -one.score);

    /**
     * @param logits (rows, columns) over the whole input; computed only for the detections that are kept
     * @param boxed whether they hold inside the box alone
     */
    record Mask(Supplier<Tensor> logits, boolean boxed) {}

    /** Of four numbers in a row: left, top, right and bottom. */
    static Rectangle2D corners(float[] values, int at) {
        return new Rectangle2D.Double(
                values[at], values[at + 1], values[at + 2] - values[at], values[at + 3] - values[at + 1]);
    }

    /** Of four numbers in a row: the centre, the width and the height, in units of so many pixels across and down. */
    static Rectangle2D centred(float[] values, int at, double across, double down) {
        double width = values[at + 2] * across;
        double height = values[at + 3] * down;
        return new Rectangle2D.Double(
                values[at] * across - width / 2, values[at + 1] * down - height / 2, width, height);
    }

    double iou(Detection other) {
        Rectangle2D both = box.createIntersection(other.box);
        double shared = both.isEmpty() ? 0 : area(both);
        return shared / (area(box) + area(other.box) - shared);
    }

    private static double area(Rectangle2D box) {
        return box.getWidth() * box.getHeight();
    }
}
