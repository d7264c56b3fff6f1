package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;

/**
 * The order in which masks are drawn: each token of the coarse image becomes four pixels, each of them four finer ones, and
 * those of one token stay together. Convolutions of 2x2 pixels that do not overlap are plain matrix products then, forward
 * and transposed, and nothing moves until the mask is done.
 */
final class Quarters {
    private Quarters() {}

    /** So many images, from (N * H, W, C) to (N, H / 2 * W / 2 * 4, C). */
    static NDArray once(NDArray pixels, long images) {
        return pixels.reshape(pixels.size(0) / 2, 2, pixels.size(1) / 2, 2, -1)
                .transpose(0, 2, 1, 3, 4)
                .reshape(images, -1, pixels.size(2));
    }

    /** So many images, from (N * H, W, C) to (N, H / 4 * W / 4 * 16, C). */
    static NDArray twice(NDArray pixels, long images) {
        return pixels.reshape(pixels.size(0) / 4, 2, 2, pixels.size(1) / 4, 2, 2, -1)
                .transpose(0, 3, 1, 4, 2, 5, 6)
                .reshape(images, -1, pixels.size(2));
    }

    /** (N, C, tokens * 16), where the tokens are a square of this side, to (N, C, 4 * side * 4 * side) row by row. */
    static NDArray undo(NDArray pixels, long side) {
        return pixels.reshape(-1, side, side, 2, 2, 2, 2)
                .transpose(0, 1, 3, 5, 2, 4, 6)
                .reshape(pixels.getShape());
    }
}
