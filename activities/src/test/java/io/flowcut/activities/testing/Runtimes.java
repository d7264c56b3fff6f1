package io.flowcut.activities.testing;

import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.store.ModelCache;
import java.nio.file.Path;
import java.util.List;

/** The shipped networks on the CPU, loaded once for all tests of a process. */
public final class Runtimes {
    public static final ModelRuntime CPU = new ModelRuntime(new ModelCache(Path.of("no-models")), "cpu", 0);
    public static final ObjectnessNetwork OBJECTNESS = new ObjectnessNetwork(CPU);
    public static final FusionNetwork FUSION = new FusionNetwork(CPU);

    private Runtimes() {}

    public static Placement pyTorch() {
        Engines engines = new Engines(0);
        return new Placement(engines, Engines.PYTORCH, ComputeDevice.CPU, engines.threads());
    }

    /** The model.pt or model.onnx of a folder; the caller closes it. */
    public static Network<Graph> graph(Path folder, String engine) {
        Path file = folder.resolve(engine.equals(Engines.PYTORCH) ? "model.pt" : "model.onnx");
        return CPU.network(folder.toString(), engine, placement -> Graph.load(file, placement));
    }

    /** The first output. */
    public static Tensor run(Network<Graph> network, List<Tensor> inputs) {
        return network.run(inputs.get(0).toString(), graph -> graph.run(inputs).get(0));
    }
}
