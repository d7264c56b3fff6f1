package io.flowcut.activities.models.runtime;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.nn.convolutional.Conv2d;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Arrays;
import java.util.List;

/**
 * A convolution, a matrix product and a sum, which on a GPU take cuDNN, cuBLAS and the engine's own kernels. An engine also loads on a GPU
 * that it has no kernels for, and fails only when it first computes.
 */
public final class TestKernel {
    private static final Tensor INPUT = new Tensor(new long[] {1, 1, 2, 2}, new float[] {1, 2, 3, 4});
    private static final float[] EXPECTED = {37, 40, 45, 52};

    private TestKernel() {}

    /** @throws FlowCutException when the engine fails, or gives other numbers */
    public static void run(Engines engines, String engine, ComputeDevice device) {
        Placement placement = new Placement(engines, engine, device, 1);
        String name = engine + " on " + device;
        float[] found;
        try {
            found = engine.equals(Engines.PYTORCH) ? inPyTorch(placement) : inOnnxRuntime(placement);
        } catch (FlowCutException e) {
            throw e;
        } catch (RuntimeException e) {
            throw EngineFailures.ofRunning(name, "a test kernel", e);
        }
        for (int i = 0; i < EXPECTED.length; i++) {
            if (!(Math.abs(found[i] - EXPECTED[i]) < 0.1)) {
                throw new FlowCutException(ErrorType.DEVICE, name + ": a test kernel gives " + Arrays.toString(found));
            }
        }
    }

    private static float[] inPyTorch(Placement placement) {
        try (NDManager manager = placement.newManager()) {
            return Pass.infer(manager, pass -> {
                NDArray x = pass.constant(INPUT);
                return Conv2d.conv2d(x, x).singletonOrThrow().add(x.matMul(x)).toFloatArray();
            });
        }
    }

    private static float[] inOnnxRuntime(Placement placement) {
        OnnxGraph graph = new OnnxGraph("test");
        Value x = graph.floatInput("x", 1, 1, 2, 2);
        graph.output("y", x.apply("Conv", graph.constant(INPUT)).add(x.matMul(x)), 1, 1, 2, 2);
        try (Graph loaded = Graph.load(graph.model().toByteArray(), placement)) {
            return loaded.run(List.of(INPUT)).get(0).values();
        }
    }
}
