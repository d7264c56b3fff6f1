package io.flowcut.activities.flow;

import io.flowcut.activities.image.RgbImage;

/** Two images of the same size, the flow between which is wanted. */
public record ImagePair(RgbImage from, RgbImage to) {
    public ImagePair {
        if (!from.size().equals(to.size())) {
            throw new IllegalArgumentException("images of different size: " + from.size() + " and " + to.size());
        }
    }
}
