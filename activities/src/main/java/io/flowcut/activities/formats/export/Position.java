package io.flowcut.activities.formats.export;

import io.flowcut.activities.objects.Ellipse;
import io.flowcut.activities.objects.Rle;
import java.awt.geom.Rectangle2D;

/**
 * Where an object is in one frame.
 *
 * @param order among the labelled frames
 * @param pixels the mask's ellipse in pixels, and {@code shape} the same in the video's unit
 */
record Position(int frame, int order, double time, Rle mask, double score, Ellipse pixels, Ellipse shape) {
    /** Masks jitter by a share of their size, and small ones by some pixels. So this is half as wide and high as the box. */
    Rectangle2D core() {
        double width = Math.max(4, mask.box().width() / 2.0);
        double height = Math.max(4, mask.box().height() / 2.0);
        return new Rectangle2D.Double(pixels.x() - width / 2, pixels.y() - height / 2, width, height);
    }
}
