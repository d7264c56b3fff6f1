package io.flowcut.activities.models.layers;

import com.google.common.primitives.Floats;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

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

    /** Batches of one shape as one batch. */
    public static Tensor concat(List<Tensor> batches) {
        long[] shape = batches.get(0).shape.clone();
        shape[0] *= batches.size();
        return new Tensor(
                shape, Floats.concat(batches.stream().map(Tensor::values).toArray(float[][]::new)));
    }

    /** The transpose of a matrix of so many rows, both row-major. */
    public static float[] transposed(float[] matrix, int rows) {
        float[] result = new float[matrix.length];
        for (int row = 0, from = 0; row < rows; row++) {
            for (int to = row; to < result.length; to += rows) {
                result[to] = matrix[from++];
            }
        }
        return result;
    }

    /** The index of the largest of some numbers, counted from the first of them. */
    public static int argmax(float[] values, int from, int count) {
        int best = 0;
        for (int i = 1; i < count; i++) {
            best = values[from + i] > values[from + best] ? i : best;
        }
        return best;
    }

    /** Little endian, as ONNX and safetensors files have them. */
    byte[] bytes() {
        ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * values.length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(values);
        return bytes.array();
    }

    /** The shape alone. */
    @Override
    public String toString() {
        return Arrays.toString(shape);
    }
}
