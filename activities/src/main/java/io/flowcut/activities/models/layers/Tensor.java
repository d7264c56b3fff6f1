package io.flowcut.activities.models.layers;

import java.util.Arrays;

/**
 * Numbers with a shape, as they go into and come out of a network.
 *
 * @param shape lengths of the axes, such as (N, C, H, W)
 */
public record Tensor(long[] shape, float[] values) {
    public Tensor {
        long size = 1;
        for (long length : shape) {
            size = Math.multiplyExact(size, length);
        }
        if (size != values.length) {
            throw new IllegalArgumentException(values.length + " values for the shape " + Arrays.toString(shape));
        }
    }

    public int length(int axis) {
        return Math.toIntExact(shape[axis]);
    }

    /** One item of a batch, as a batch of one. */
    public Tensor item(int index) {
        if (shape[0] == 1) {
            return this;
        }
        long[] one = shape.clone();
        one[0] = 1;
        int size = values.length / length(0);
        return new Tensor(one, Arrays.copyOfRange(values, index * size, (index + 1) * size));
    }

    /** The shape alone. */
    @Override
    public String toString() {
        return Arrays.toString(shape);
    }
}
