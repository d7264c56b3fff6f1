package io.flowcut.activities.shots;

import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;

/** A frame, and the same at the size of its flow: it is reduced once for itself and the frames beside it. */
final class ScaledFrame {
    private final RgbImage image;
    private byte[] reduced = new byte[0];

    ScaledFrame(RgbImage image) {
        this.image = image;
    }

    RgbImage image() {
        return image;
    }

    /** Its pixels at a smaller size, always the same one; not to be changed. */
    synchronized byte[] reduced(int width, int height) {
        if (reduced.length == 0) {
            reduced = PlaneFilter.pixels(image, width, height);
        }
        return reduced;
    }
}
