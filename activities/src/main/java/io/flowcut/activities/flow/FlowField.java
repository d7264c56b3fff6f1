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

    /** This flow with each dx and dy multiplied by a factor. */
    public FlowField times(float across, float down) {
        float[] scaled = new float[vectors.length];
        for (int i = 0; i < scaled.length; i += 2) {
            scaled[i] = across * vectors[i];
            scaled[i + 1] = down * vectors[i + 1];
        }
        return new FlowField(width, height, scaled);
    }

    /** This flow on a grid of another size. */
    public FlowField resized(FrameSize size) {
        return new FlowField(
                        size.width(),
                        size.height(),
                        PlaneFilter.resize(vectors, width, height, 2, size.width(), size.height()))
                .times((float) size.width() / width, (float) size.height() / height);
    }

    /** This motion, and then another one on the same grid. */
    public FlowField then(FlowField next) {
        BilinearSampler sampler = new BilinearSampler(next.width, next.height);
        float[] sum = vectors.clone();
        for (int y = 0, i = 0; y < height; y++) {
            for (int x = 0; x < width; x++, i += 2) {
                sampler.moveTo(x + sum[i], y + sum[i + 1]);
                sum[i] += sampler.value(next.vectors, 2, 0);
                sum[i + 1] += sampler.value(next.vectors, 2, 1);
            }
        }
        return new FlowField(width, height, sum);
    }

    /** Length of a vector. {@link Math#hypot} takes twice as long, for numbers that no flow has. */
    public static double length(double x, double y) {
        return Math.sqrt(x * x + y * y);
    }
}
