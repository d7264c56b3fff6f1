package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;

/**
 * The order in which masks are drawn: each token of the coarse image becomes four pixels, each of them four finer ones, and
 * those of one token stay together. Convolutions of 2x2 pixels that do not overlap are plain matrix products then, forward
 * and transposed, and nothing moves until the mask is done.
 */
final class Quarters {
    private Quarters() {}

    /** (H, W, C) to (H / 2 * W / 2 * 4, C). */
    static NDArray once(NDArray pixels) {
        Shape shape = pixels.getShape();
        long channels = shape.get(2);
        return pixels.reshape(shape.get(0) / 2, 2, shape.get(1) / 2, 2, channels)
                .transpose(0, 2, 1, 3, 4)
                .reshape(-1, channels);
    }

    /** (N, H, W, C) to (N, H / 4 * W / 4 * 16, C). */
    static NDArray twice(NDArray pixels) {
        Shape shape = pixels.getShape();
        long channels = shape.get(3);
        return pixels.reshape(shape.get(0), shape.get(1) / 4, 2, 2, shape.get(2) / 4, 2, 2, channels)
                .transpose(0, 1, 4, 2, 5, 3, 6, 7)
                .reshape(shape.get(0), -1, channels);
    }

    /** (N, C, tokens * 16), where the tokens are a square of this side, to (N, C, 4 * side, 4 * side). */
    static NDArray undo(NDArray pixels, long side) {
        Shape shape = pixels.getShape();
        return pixels.reshape(shape.get(0), shape.get(1), side, side, 2, 2, 2, 2)
                .transpose(0, 1, 2, 4, 6, 3, 5, 7)
                .reshape(shape.get(0), shape.get(1), 4 * side, 4 * side);
    }
}
