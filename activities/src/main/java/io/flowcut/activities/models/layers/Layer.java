package io.flowcut.activities.models.layers;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Parameter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;

/**
 * A part of the network that names its weights as torch does: the names of the parts joined by dots. So torchvision's
 * weights go into it by name, and its own weights can be read anywhere.
 */
public abstract class Layer {
    private final Map<String, Layer> parts = new LinkedHashMap<>();
    private final Map<String, Weight> weights = new LinkedHashMap<>();

    private final Map<Object, NDArray> constants = new HashMap<>();

    private record Weight(Parameter parameter, Start start, Shape shape) {}

    /** What a weight is before training. Numbers come from the generator that is handed in alone. */
    public interface Start {
        float[] values(SplittableRandom random, int size);

        static Start constant(double value) {
            return each(random -> value);
        }

        /** Normally distributed around 0. */
        static Start normal(double deviation) {
            return each(random -> deviation * random.nextGaussian());
        }

        /** Keeps the variance of what flows backward through rectifiers (He et al. 2015, fan out). */
        static Start he(long fanOut) {
            return normal(Math.sqrt(2.0 / fanOut));
        }

        /** Uniform; keeps the variance of what flows forward and backward (Glorot and Bengio 2010). */
        static Start glorot(long fanIn, long fanOut) {
            double bound = Math.sqrt(6.0 / (fanIn + fanOut));
            return each(random -> bound * (2 * random.nextDouble() - 1));
        }

        private static Start each(ToDoubleFunction<SplittableRandom> draw) {
            return (random, size) -> {
                float[] values = new float[size];
                for (int i = 0; i < size; i++) {
                    values[i] = (float) draw.applyAsDouble(random);
                }
                return values;
            };
        }
    }

    /** Adds a layer that this one consists of. */
    protected final <L extends Layer> L part(String name, L layer) {
        parts.put(name, layer);
        return layer;
    }

    /** Adds a weight that is trained. */
    protected final Parameter weight(String name, Start start, long... shape) {
        return add(name, start, true, shape);
    }

    /** Adds a weight whose values always come from a file. */
    protected final Parameter pretrained(String name, long... shape) {
        return weight(name, Start.constant(0), shape);
    }

    /** Adds a weight that stays as it is. */
    protected final Parameter fixed(String name, double value, long... shape) {
        return add(name, Start.constant(value), false, shape);
    }

    private Parameter add(String name, Start start, boolean trained, long... shape) {
        Parameter parameter = Parameter.builder()
                .setName(name)
                .setType(Parameter.Type.OTHER)
                .optRequiresGrad(trained)
                .build();
        weights.put(name, new Weight(parameter, start, new Shape(shape)));
        return parameter;
    }

    /**
     * An array that is computed once, and stays on the device as long as the weights do. So it must not depend on a weight that is trained. What is computed
     * from it would live as long, so it has to be the second operand, or else a {@linkplain Pass#view view}.
     *
     * @param key tells it from this layer's other constants, and covers all that it depends on
     */
    protected final synchronized NDArray constant(Object key, Function<Pass, NDArray> compute) {
        NDArray known = constants.get(key);
        if (known == null) {
            NDManager owner = arrays().values().iterator().next().getManager();
            known = Pass.infer(owner, pass -> {
                NDArray array = compute.apply(pass);
                array.attach(owner);
                return array;
            });
            constants.put(key, known);
        }
        return known;
    }

    /** All weights of this layer and its parts by name, in the order in which they were added. */
    public final Map<String, Parameter> weights() {
        Map<String, Parameter> all = new LinkedHashMap<>();
        visit("", (name, weight) -> all.put(name, weight.parameter()));
        return all;
    }

    /** The shapes of the weights, which are known before they have values. */
    public final Map<String, Shape> shapes() {
        Map<String, Shape> shapes = new LinkedHashMap<>();
        visit("", (name, weight) -> shapes.put(name, weight.shape()));
        return shapes;
    }

    /** The present values of the weights. */
    public final Map<String, NDArray> arrays() {
        Map<String, NDArray> arrays = new LinkedHashMap<>();
        visit("", (name, weight) -> arrays.put(name, weight.parameter().getArray()));
        return arrays;
    }

    /**
     * Gives every weight its first values, which depend on the seed and the weight's name alone.
     *
     * @param manager owns the weights
     */
    public final void start(NDManager manager, long seed) {
        visit("", (name, weight) -> {
            // The name's hash is part of Java's specification, so the same on every machine.
            SplittableRandom random = new SplittableRandom(seed * 0x9E3779B97F4A7C15L + name.hashCode());
            float[] values =
                    weight.start().values(random, Math.toIntExact(weight.shape().size()));
            weight.parameter().setArray(EngineArrays.create(manager, values, weight.shape()));
        });
    }

    /**
     * Gives every weight its memory, for values that are loaded next.
     *
     * @param manager owns the weights
     */
    public final void allocate(NDManager manager) {
        visit("", (name, weight) -> weight.parameter().setArray(manager.zeros(weight.shape())));
    }

    /**
     * Loads a network for inference.
     *
     * @param manager owns the weights; closed when this fails
     * @throws FlowCutException of type BadInput when the weights do not fit the network
     */
    public static <L extends Layer> L load(NDManager manager, Path weights, Supplier<L> empty) {
        return load(manager, weights, UnaryOperator.identity(), empty);
    }

    /** @param nameInFile for a file that has other names for the weights */
    public static <L extends Layer> L load(
            NDManager manager, Path weights, UnaryOperator<String> nameInFile, Supplier<L> empty) {
        try {
            L network = empty.get();
            network.allocate(manager);
            WeightsFile.load(weights, network.arrays(), nameInFile);
            return network;
        } catch (RuntimeException e) {
            manager.close();
            throw e;
        }
    }

    private void visit(String prefix, BiConsumer<String, Weight> visitor) {
        weights.forEach((name, weight) -> visitor.accept(prefix + name, weight));
        parts.forEach((name, layer) -> layer.visit(prefix + name + ".", visitor));
    }
}
