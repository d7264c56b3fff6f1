package io.flowcut.activities.flow;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;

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

    /** The same motion on a grid of another size. */
    public FlowField resized(FrameSize size) {
        return new FlowField(
                        size.width(),
                        size.height(),
                        PlaneFilter.resize(vectors, width, height, 2, size.width(), size.height()))
                .times((float) size.width() / width, (float) size.height() / height);
    }

    /** Length of a vector. {@link Math#hypot} takes twice as long, for numbers that no flow has. */
    public static double length(double x, double y) {
        return Math.sqrt(x * x + y * y);
    }
}
