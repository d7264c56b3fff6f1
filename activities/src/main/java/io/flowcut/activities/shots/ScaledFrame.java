package io.flowcut.activities.shots;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;

/** A frame, and the same at the size of its flow: it is reduced once for itself and the frames beside it. */
final class ScaledFrame {
    private final RgbImage picture;
    private byte[] reduced = new byte[0];

    ScaledFrame(RgbImage picture) {
        this.picture = picture;
    }

    RgbImage picture() {
        return picture;
    }

    /** Its pixels at a smaller size, always the same one; not to be changed. */
    synchronized byte[] reduced(int width, int height) {
        if (reduced.length == 0) {
            reduced = PlaneFilter.pixels(picture, width, height);
        }
        return reduced;
    }
}
