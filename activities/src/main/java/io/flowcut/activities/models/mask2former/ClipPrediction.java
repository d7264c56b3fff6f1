package io.flowcut.activities.models.mask2former;

/**
 * What the model sees in one clip: Q queries, each an object through all T frames or nothing.
 *
 * @param height of a mask, h: a quarter of the network's input, as its width w is
 * @param scores (Q): probability in [0, 1] that the query is an object
 * @param maskLogits (Q, T, h, w): above 0 inside the object
 */
public record ClipPrediction(int queries, int frames, int height, int width, float[] scores, float[] maskLogits) {
    public ClipPrediction {
        if (scores.length != queries || maskLogits.length != queries * frames * height * width) {
            throw new IllegalArgumentException("sizes of a prediction of " + queries + " queries do not fit: "
                    + scores.length + " scores, " + maskLogits.length + " logits");
        }
    }

    /** Where the logits of a query in a frame begin in {@link #maskLogits}; they take height * width floats. */
    public int maskOffset(int query, int frame) {
        return (query * frames + frame) * height * width;
    }
}
