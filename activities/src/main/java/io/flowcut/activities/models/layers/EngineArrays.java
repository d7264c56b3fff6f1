package io.flowcut.activities.models.layers;

import ai.djl.Device;
import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.index.NDIndex;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import java.nio.Buffer;
import java.nio.FloatBuffer;

/**
 * Arrays in the engine's own memory. DJL's PyTorch engine computes on the Java buffer that an array is made from, whose
 * address is aligned now this way, now that; matrix products round differently then, and a training would not be the same
 * bit for bit a second time. The engine's own memory is always aligned alike, and it lives as long as anything is computed
 * from it.
 */
public final class EngineArrays {
    private EngineArrays() {}

    public static NDArray create(NDManager manager, float[] values, Shape shape) {
        try (NDArray shared = manager.create(values, shape)) {
            return shared.duplicate();
        }
    }

    public static NDArray create(NDManager manager, long[] values, Shape shape) {
        try (NDArray shared = manager.create(values, shape)) {
            return shared.duplicate();
        }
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

    /** The same from a tensor. */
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
