package io.flowcut.activities.flow;

import io.flowcut.activities.image.RgbImage;

/** Two images of the same size, the flow between which is wanted. */
public record ImagePair(RgbImage from, RgbImage to) {
    public ImagePair {
        if (from.width() != to.width() || from.height() != to.height()) {
            throw new IllegalArgumentException("images of different size: " + from.width() + "x" + from.height()
                    + " and " + to.width() + "x" + to.height());
        }
    }
}
