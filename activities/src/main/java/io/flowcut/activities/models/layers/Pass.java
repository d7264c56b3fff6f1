package io.flowcut.activities.models.layers;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Parameter;
import ai.djl.pytorch.jni.JniUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass through a network. Everything that it computes belongs to its manager and goes with it: DJL gives a result to
 * the manager of the operand, so weights, which live longer, are handed out as views of the pass.
 */
public final class Pass {

    private static final Logger log = LoggerFactory.getLogger(Pass.class);

    /** Matrix products take half of the time in bfloat16 on CPUs that have instructions for it. Others emulate it, which is slower. */
    private static final boolean FAST_BFLOAT16 = cpuHasBfloat16();

    private final NDManager manager;
    private final DataType type;
    private final boolean bfloat16;
    private final IdentityHashMap<Parameter, NDArray> views = new IdentityHashMap<>();

    /**
     * @param type FLOAT32, or FLOAT16 for mixed precision: convolutions and products are computed in it,
     *     normalisation and everything that is summed up in FLOAT32
     */
    public Pass(NDManager manager, DataType type) {
        this(manager, type, false);
    }

    private Pass(NDManager manager, DataType type, boolean bfloat16) {
        this.manager = manager;
        this.type = type;
        this.bfloat16 = bfloat16;
    }

    /** A pass in FLOAT32, without gradients, whose large products are computed in bfloat16 on a CPU that has instructions for it. */
    public static Pass fastest(NDManager manager) {
        return new Pass(manager, DataType.FLOAT32, !manager.getDevice().isGpu() && FAST_BFLOAT16);
    }

    /** Whether this CPU has instructions for bfloat16. */
    public static boolean cpuHasBfloat16() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            return lines.anyMatch(line -> line.startsWith("flags") && line.contains("avx512_bf16"));
        } catch (IOException e) {
            log.debug("the CPU's features are unknown, so networks compute in fp32: {}", e.toString());
            return false;
        }
    }

    boolean usesBfloat16() {
        return bfloat16;
    }

    public NDManager manager() {
        return manager;
    }

    /** A weight in FLOAT32. */
    public NDArray exact(Parameter weight) {
        return view(weight.getArray());
    }

    /** An array of another manager, so that what is computed from it belongs to this pass. */
    public NDArray view(NDArray array) {
        NDArray view = array.reshape(array.getShape());
        view.attach(manager);
        return view;
    }

    /** Arrays of any managers, one below the other. */
    public NDArray concat(List<NDArray> arrays) {
        NDList own = new NDList(arrays);
        own.set(0, view(own.head()));
        return NDArrays.concat(own);
    }

    /** This pass without mixed precision. */
    public Pass inFloat32() {
        return new Pass(manager, DataType.FLOAT32);
    }

    /** A weight in the type of the pass, cast once. */
    public NDArray weight(Parameter weight) {
        return views.computeIfAbsent(weight, key -> EngineArrays.cast(exact(key), type));
    }

    /** A weight in the type of the pass, as an operand other than the first, which needs no view. Views are most of the calls that a small layer makes. */
    public NDArray operand(Parameter weight) {
        return type == DataType.FLOAT32 ? weight.getArray() : weight(weight);
    }

    public boolean isOnGpu() {
        return manager.getDevice().isGpu();
    }

    /** An array in the type of the pass. */
    public NDArray compute(NDArray array) {
        return EngineArrays.cast(array, type);
    }

    /** An array in FLOAT32. */
    public static NDArray exact(NDArray array) {
        return EngineArrays.cast(array, DataType.FLOAT32);
    }

    /**
     * Does a part of the work, of which nothing but the result stays in memory: all that a large network computes would not
     * fit. What a gradient needs stays as well.
     */
    public NDArray apart(NDArray input, BiFunction<Pass, NDArray, NDArray> work) {
        try (NDManager scope = manager.newSubManager()) {
            Pass part = new Pass(scope, type, bfloat16);
            NDArray result = work.apply(part, part.view(input));
            result.attach(manager);
            return result;
        }
    }

    public NDArray constant(Tensor values) {
        return constant(values.values(), values.shape());
    }

    public NDArray constant(float[] values, long... shape) {
        return EngineArrays.create(manager, values, new Shape(shape));
    }

    /**
     * Does work that is noted, to go backward through it. DJL's own collector of gradients is one for the whole process, and
     * two trainings, or a training and its test, may run in one.
     */
    public static <T> T withGradients(Supplier<T> work) {
        return noting(true, work);
    }

    /** Does inference in FLOAT32, of which no array stays. */
    public static <T> T infer(NDManager manager, Function<Pass, T> work) {
        try (NDManager scope = manager.newSubManager()) {
            return withoutGradients(() -> work.apply(new Pass(scope, DataType.FLOAT32)));
        }
    }

    /** Does work that is not noted. */
    public static <T> T withoutGradients(Supplier<T> work) {
        return noting(false, work);
    }

    private static <T> T noting(boolean gradients, Supplier<T> work) {
        boolean before = JniUtils.isGradMode();
        JniUtils.setGradMode(gradients);
        try {
            return work.get();
        } finally {
            JniUtils.setGradMode(before);
        }
    }
}
