package io.flowcut.activities.models.dinov2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.DataType;
import ai.djl.ndarray.types.Shape;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** DINOv2 from the weights that its authors published. Not thread-safe. */
public final class Dinov2Network implements TensorNetwork {
    private final NDManager manager;
    private final Dinov2 network;
    private final Optional<SideBySide> sideBySide;

    private Dinov2Network(NDManager manager, Dinov2 network, Optional<SideBySide> sideBySide) {
        this.manager = manager;
        this.network = network;
        this.sideBySide = sideBySide;
    }

    /**
     * Loads a network.
     *
     * @param manager of the device that it shall run on; closed with it
     * @param weights model.safetensors, with config.json beside it
     * @param atATime images that are computed side by side, each on one core; 1 = the engine divides its work, as on a
     *     GPU
     * @throws FlowCutException of type BadInput when they do not belong together, or are of another kind of network
     */
    public static Dinov2Network load(NDManager manager, Path weights, int atATime) {
        try {
            Dinov2 network = new Dinov2(TransformersConfig.config(weights.resolveSibling(TransformersConfig.FILE)));
            network.start(manager, 0);
            WeightsFile.load(weights, network.arrays());
            return new Dinov2Network(
                    manager, network, atATime > 1 ? Optional.of(new SideBySide(atATime)) : Optional.empty());
        } catch (RuntimeException e) {
            manager.close();
            throw e;
        }
    }

    /** Features (B, tokens, features) of images (B, 3, H, W). */
    @Override
    public List<Tensor> run(List<Tensor> inputs) {
        Tensor images = inputs.get(0);
        return List.of(
                sideBySide.isPresent() && images.length(0) > 1
                        ? sideBySide.get().run(images, this::compute)
                        : compute(images));
    }

    /** Adds the network to an ONNX graph: normalised images (B, 3, H, W) of so many patches to (B, patches, features). */
    public Value export(Value images, int rows, int columns) {
        try (NDManager scope = manager.newSubManager()) {
            return Pass.withoutGradients(
                    () -> network.export(new Pass(scope, DataType.FLOAT32), images, rows, columns));
        }
    }

    private Tensor compute(Tensor pictures) {
        try (NDManager scope = manager.newSubManager()) {
            NDArray input = EngineArrays.create(scope, pictures.values(), new Shape(pictures.shape()));
            NDArray features = Pass.withoutGradients(() -> network.process(new Pass(scope, DataType.FLOAT32), input));
            return EngineArrays.tensor(features);
        }
    }

    @Override
    public void close() {
        sideBySide.ifPresent(SideBySide::close);
        manager.close();
    }
}
