package io.flowcut.activities.models.mask2former;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.types.Shape;

/**
 * The predictions of all layers side by side.
 *
 * @param classes (L, B, Q, 2) logits
 * @param masks (L, B, T, Q, h, w) logits
 */
record Predictions(NDArray classes, NDArray masks) {

    int layers() {
        return (int) masks.size(0);
    }

    int frames() {
        return (int) masks.size(2);
    }

    int queries() {
        return (int) masks.size(3);
    }

    /** The number of the mask of a query in a frame, counted through all masks. */
    long mask(int layer, int clip, int frame, int query) {
        Shape shape = masks.getShape();
        return ((layer * shape.get(1) + clip) * shape.get(2) + frame) * shape.get(3) + query;
    }

    /** (L, Q * T): the numbers of all masks of a clip. */
    long[][] masksOf(int clip) {
        int frames = frames();
        long[][] numbers = new long[layers()][queries() * frames];
        for (int layer = 0; layer < numbers.length; layer++) {
            for (int i = 0; i < numbers[layer].length; i++) {
                numbers[layer][i] = mask(layer, clip, i % frames, i / frames);
            }
        }
        return numbers;
    }
}
