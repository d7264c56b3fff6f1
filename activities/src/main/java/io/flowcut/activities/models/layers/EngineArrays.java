package io.flowcut.activities.models.layers;

import ai.djl.Device;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.index.NDIndex;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.jni.JniUtils;
import java.nio.Buffer;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Arrays in the engine's own memory. DJL's PyTorch engine computes on the Java buffer that an array is made from, whose
 * address is aligned now this way, now that; matrix products round differently then, and a training would not be the same
 * bit for bit a second time. The engine's own memory is always aligned alike, and it lives as long as anything is computed
 * from it.
 */
public final class EngineArrays {
    /** The engine aligns its memory to so many floats. */
    private static final int ALIGNMENT = 16;

    private EngineArrays() {}

    public static NDArray create(NDManager manager, float[] values, Shape shape) {
        if (manager.getDevice().isGpu()) {
            return manager.create(values, shape);
        }
        try (NDArray shared = manager.create(values, shape)) {
            return shared.duplicate();
        }
    }

    /** Several arrays in one copy, since each copy to a GPU waits for all of its work. */
    public static NDList createAll(NDManager manager, List<Tensor> tensors) {
        int[] starts = new int[tensors.size() + 1];
        for (int i = 0; i < tensors.size(); i++) {
            starts[i + 1] = starts[i] + (tensors.get(i).values().length / ALIGNMENT + 1) * ALIGNMENT;
        }
        float[] packed = new float[starts[tensors.size()]];
        for (int i = 0; i < tensors.size(); i++) {
            float[] values = tensors.get(i).values();
            System.arraycopy(values, 0, packed, starts[i], values.length);
        }
        NDArray all = create(manager, packed, new Shape(packed.length));
        NDList arrays = new NDList();
        for (int i = 0; i < tensors.size(); i++) {
            Tensor tensor = tensors.get(i);
            arrays.add(
                    slice(all, 0, starts[i], starts[i] + tensor.values().length).reshape(tensor.shape()));
        }
        return arrays;
    }

    /** Copies of several arrays of FLOAT32, for which a GPU is waited for once. */
    public static List<Tensor> tensors(List<NDArray> arrays) {
        if (arrays.isEmpty()) {
            return List.of();
        }
        NDList flat = new NDList(arrays.stream().map(array -> array.reshape(-1)).toList());
        FloatBuffer all = FloatBuffer.wrap(tensor(NDArrays.concat(flat)).values());
        List<Tensor> tensors = new ArrayList<>();
        for (NDArray array : arrays) {
            float[] values = new float[Math.toIntExact(array.size())];
            all.get(values);
            tensors.add(new Tensor(array.getShape().getShape(), values));
        }
        return tensors;
    }

    /** A view of a range along one axis. DJL's own indexing parses a text, and makes a view for each axis. */
    public static NDArray slice(NDArray array, int axis, long from, long to) {
        return JniUtils.slice((PtNDArray) array, axis, from, to, 1);
    }

    /** Views of one length along an axis, by a single operator. */
    public static NDList pieces(NDArray array, int axis, long length) {
        return JniUtils.split((PtNDArray) array, length, axis);
    }

    /** A scalar that the device fills in itself. To copy one to a GPU would wait for all of its work. */
    public static NDArray number(NDManager manager, double value) {
        return manager.full(new Shape(), (float) value);
    }

    /**
     * An array times a number, with gradients. DJL's own products and quotients with numbers must not be gone backward
     * through: the engine keeps the number for that, but DJL frees its memory at once, and the gradient is now and then
     * multiplied by whatever lies there.
     */
    public static NDArray scale(NDArray array, double factor) {
        try (NDArray number = number(array.getManager(), factor)) {
            return array.mul(number);
        }
    }

    /** An array plus a number. DJL's own sum would copy the number to a GPU. */
    public static NDArray shift(NDArray array, double amount) {
        try (NDArray number = number(array.getManager(), amount)) {
            return array.add(number);
        }
    }

    /** 1 where an array exceeds a number, and 0 elsewhere, in FLOAT32. */
    public static NDArray above(NDArray array, double threshold) {
        return array.gt(number(array.getManager(), threshold)).toType(DataType.FLOAT32, false);
    }

    /** An array without values below a floor, with gradients. Those of DJL's maximum take several times as long. */
    public static NDArray atLeast(NDArray array, float floor) {
        try (NDManager host = array.getManager().newSubManager(Device.cpu())) {
            return TorchFunction.AT_LEAST.applyWithGradients(array, number(host, floor));
        }
    }

    /**
     * An array in another type, with gradients. DJL's own {@code toType} has none where the type changes (and ends the
     * process where it is BFLOAT16); a copy into an array of that type has.
     */
    public static NDArray cast(NDArray array, DataType type) {
        if (array.getDataType() == type) {
            return array;
        }
        NDArray cast = array.getManager().create(array.getShape(), type);
        cast.set(new NDIndex("..."), array);
        return cast;
    }

    /** Copies floats into an array of their shape, without gradients. The array keeps its memory. */
    static void set(NDArray array, Buffer values) {
        Pass.withoutGradients(() -> {
            try (NDArray shared = array.getManager().create(values, array.getShape(), DataType.FLOAT32)) {
                array.set(new NDIndex("..."), shared);
            }
            return array;
        });
    }

    /** Copies a tensor into an array of its shape, without gradients. */
    public static void set(NDArray array, Tensor values) {
        set(array, FloatBuffer.wrap(values.values()));
    }

    /** A copy of an array of FLOAT32. */
    public static Tensor tensor(NDArray array) {
        // DJL reads an array of a GPU through a copy on the host, which lives as long as the array's manager.
        try (NDManager scope = array.getManager().newSubManager()) {
            NDArray view = array.stopGradient();
            view.attach(scope);
            return new Tensor(array.getShape().getShape(), view.toFloatArray());
        }
    }

    /** The sum of some numbers as the engine rounds it on the CPU, which need not wait for the manager's device. */
    public static float sum(NDManager manager, float[] values) {
        try (NDManager host = manager.newSubManager(Device.cpu())) {
            return create(host, values, new Shape(values.length)).sum().getFloat();
        }
    }
}
