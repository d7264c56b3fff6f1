package io.flowcut.activities.models.dinov2;

import ai.djl.ndarray.NDManager;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.OnnxGraph.Value;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.activities.models.tokens.FeaturesTrial;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** DINOv2 from the weights that its authors published. Not thread-safe. */
public final class Dinov2Network implements TensorNetwork {
    public static final Architecture<TensorNetwork> ARCHITECTURE = new Architecture<>(
            ModelCard.Kind.FEATURES,
            new Architecture.Hub(List.of("facebook/dinov2-"), List.of("dinov2", "dinov2_with_registers"), List.of()),
            (folder, placement) -> new Dinov2Network(
                    placement.newManager(),
                    folder.modelFile(),
                    placement.device().isGpu() ? 1 : placement.threads()),
            FeaturesTrial::run,
            1);

    private final NDManager manager;
    private final Dinov2 network;
    private final Optional<SideBySide> sideBySide;

    /**
     * @param manager of the device that it shall run on; closed with it
     * @param weights model.safetensors, with config.json beside it
     * @param atATime images that are computed side by side, each on one core; 1 = the engine divides its work, as on a
     *     GPU
     * @throws FlowCutException of type BadInput when they do not belong together
     */
    public Dinov2Network(NDManager manager, Path weights, int atATime) {
        this.manager = manager;
        network = Layer.load(manager, weights, () -> new Dinov2(TransformersConfig.beside(weights)));
        sideBySide = atATime > 1 ? Optional.of(new SideBySide(atATime)) : Optional.empty();
    }

    /** Features (B, tokens, features) of images (B, 3, H, W). */
    @Override
    public List<Tensor> run(List<Tensor> inputs) {
        Tensor images = inputs.get(0);
        boolean several = sideBySide.isPresent() && images.length(0) > 1;
        return List.of(several ? sideBySide.get().run(images, this::compute) : compute(images));
    }

    /** Adds the network to an ONNX graph: normalised images (B, 3, H, W) of so many patches to (B, patches, features). */
    public Value export(Value images, int rows, int columns) {
        return Pass.infer(manager, pass -> network.export(pass, images, rows, columns));
    }

    private Tensor compute(Tensor images) {
        return Pass.infer(manager, pass -> EngineArrays.tensor(network.process(pass, pass.constant(images))));
    }

    @Override
    public void close() {
        sideBySide.ifPresent(SideBySide::close);
        manager.close();
    }
}
