package io.flowcut.activities.flow;

import io.flowcut.activities.image.FrameSize;

/**
 * Dense optical flow.
 *
 * @param vectors dx, dy per pixel, rows from the top: {@code 2 * width * height} values, in pixels of this field
 */
public record FlowField(int width, int height, float[] vectors) {
    public FlowField {
        if (width < 1 || height < 1 || vectors.length != 2 * width * height) {
            throw new IllegalArgumentException(
                    "not a flow field of " + width + "x" + height + ": " + vectors.length + " values");
        }
    }

    public FrameSize size() {
        return new FrameSize(width, height);
    }

    /** The same with each dx and dy multiplied by a factor. */
    public FlowField times(float across, float down) {
        float[] scaled = new float[vectors.length];
        for (int i = 0; i < scaled.length; i += 2) {
            scaled[i] = across * vectors[i];
            scaled[i + 1] = down * vectors[i + 1];
        }
        return new FlowField(width, height, scaled);
    }

    /** Length of a vector. {@link Math#hypot} takes twice as long, for numbers that no flow has. */
    public static double length(double x, double y) {
        return Math.sqrt(x * x + y * y);
    }
}
