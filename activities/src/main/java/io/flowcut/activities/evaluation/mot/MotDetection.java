package io.flowcut.activities.evaluation.mot;

import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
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
        double left,
        double top,
        double width,
        double height,
        @Nullable Rle mask) {

    static MotDetection of(long id, @Nullable String category, Rle mask) {
        return of(id, category, /* ignored= */ false, mask);
    }

    static MotDetection of(long id, @Nullable String category, boolean ignored, Rle mask) {
        Box box = mask.box();
        return new MotDetection(id, category, ignored, box.left(), box.top(), box.width(), box.height(), mask);
    }

    MotDetection withCategory(String other) {
        return new MotDetection(id, other, ignored, left, top, width, height, mask);
    }

    Rle pixels() {
        return Objects.requireNonNull(mask);
    }

    double boxIou(MotDetection other) {
        double across = Math.min(left + width, other.left + other.width) - Math.max(left, other.left);
        double down = Math.min(top + height, other.top + other.height) - Math.max(top, other.top);
        return across <= 0 || down <= 0
                ? 0
                : across * down / (width * height + other.width * other.height - across * down);
    }

    /** 1 less the distance of the centres, in longer sides of this box. */
    double nearness(MotDetection other) {
        double distance = Math.hypot(
                left - other.left + (width - other.width) / 2, top - other.top + (height - other.height) / 2);
        return Math.max(0, 1 - distance / Math.max(1, Math.max(width, height)));
    }

    double maskIou(MotDetection other) {
        return boxIou(other) == 0 ? 0 : pixels().iou(other.pixels());
    }
}
