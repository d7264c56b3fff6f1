package io.flowcut.activities.evaluation.mot;

import io.flowcut.activities.objects.Rle;
import java.awt.geom.Rectangle2D;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An object in one frame, of the ground truth or of a prediction.
 *
 * @param category the name of its class, or its number in a text file; null where there is none
 * @param ignored whether it is marked as not to be scored: a box with the confidence 0, or an ignore region
 */
record MotDetection(
        long id,
        @Nullable String category,
        boolean ignored,
        Rectangle2D.Double box,
        @Nullable Rle mask) {
    static MotDetection of(long id, @Nullable String category, boolean ignored, Rle mask) {
        int[] box = mask.boundingBox();
        return new MotDetection(id, category, ignored, new Rectangle2D.Double(box[0], box[1], box[2], box[3]), mask);
    }

    MotDetection withCategory(String other) {
        return new MotDetection(id, other, ignored, box, mask);
    }

    Rle pixels() {
        return Objects.requireNonNull(mask);
    }

    double boxIou(MotDetection other) {
        double across = Math.min(box.getMaxX(), other.box.getMaxX()) - Math.max(box.x, other.box.x);
        double down = Math.min(box.getMaxY(), other.box.getMaxY()) - Math.max(box.y, other.box.y);
        double areas = box.width * box.height + other.box.width * other.box.height;
        return across <= 0 || down <= 0 ? 0 : across * down / (areas - across * down);
    }

    /** 1 less the distance of the centres, in longer sides of this box. */
    double nearness(MotDetection other) {
        double across = box.x - other.box.x + (box.width - other.box.width) / 2;
        double down = box.y - other.box.y + (box.height - other.box.height) / 2;
        return Math.max(0, 1 - Math.hypot(across, down) / Math.max(1, Math.max(box.width, box.height)));
    }

    double maskIou(MotDetection other) {
        return boxIou(other) == 0 ? 0 : pixels().iou(other.pixels());
    }
}
