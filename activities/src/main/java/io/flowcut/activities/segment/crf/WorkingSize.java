package io.flowcut.activities.segment.crf;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;

/**
 * The size at which the masks of an image are refined: its own, or one reduced until the longer side is {@code crf.maxSide}.
 *
 * @param width width in pixels, at least 1
 * @param height height in pixels, at least 1
 * @param reduced whether it is smaller than the image
 */
record WorkingSize(int width, int height, boolean reduced) {
    static WorkingSize of(RgbImage picture, int maxSide) {
        int longest = Math.max(picture.width(), picture.height());
        if (longest <= maxSide) {
            return own(picture);
        }
        double scale = (double) maxSide / longest;
        return new WorkingSize(
                (int) Math.max(1, Math.round(picture.width() * scale)),
                (int) Math.max(1, Math.round(picture.height() * scale)),
                true);
    }

    static WorkingSize own(RgbImage picture) {
        return new WorkingSize(picture.width(), picture.height(), false);
    }

    /** The image at this size: each new pixel is the mean of the area that it covers. */
    RgbImage bring(RgbImage picture) {
        if (!reduced) {
            return picture;
        }
        return new RgbImage(width, height, PlaneFilter.pixels(picture, width, height));
    }
}
