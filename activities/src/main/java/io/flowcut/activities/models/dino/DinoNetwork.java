package io.flowcut.activities.models.dino;

import ai.djl.ndarray.NDManager;
import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.architecture.Finding;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.runtime.TensorNetwork;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.activities.models.tokens.FeaturesTrial;
import java.nio.file.Path;
import java.util.List;

/** DINO, or another plain vision transformer, from the weights on the Hugging Face hub. Not thread-safe. */
public final class DinoNetwork implements TensorNetwork {

    public static final Architecture<TensorNetwork> ARCHITECTURE = new Architecture<>(
            ModelCard.Kind.FEATURES,
            new Architecture.Hub(List.of("facebook/dino-vit"), List.of("vit"), List.of()),
            (folder, placement) -> new DinoNetwork(placement.newManager(), folder.modelFile()),
            DinoNetwork::trial,
            1);

    private final NDManager manager;
    private final Dino network;

    /**
     * @param manager of the device that it shall run on; closed with it
     * @param weights model.safetensors, with config.json beside it
     */
    DinoNetwork(NDManager manager, Path weights) {
        this.manager = manager;
        JsonNode config = TransformersConfig.beside(weights);
        String prefix = TransformersConfig.prefixOfBackbone(config);
        network = Layer.load(manager, weights, name -> prefix + name, () -> new Dino(config));
    }

    /** Its keys are cut as they are, with those of the flow's image, however alike they are on the trial's texture. */
    private static Finding trial(Architecture.Trial<TensorNetwork> trial) {
        Finding found = FeaturesTrial.run(trial);
        return found.isRight() ? Finding.right(found.text()) : found;
    }

    /** The keys (B, tokens, features) of images (B, 3, H, W). */
    @Override
    public List<Tensor> run(List<Tensor> inputs) {
        return Pass.infer(
                manager, pass -> List.of(EngineArrays.tensor(network.keys(pass, pass.constant(inputs.get(0))))));
    }

    @Override
    public void close() {
        manager.close();
    }
}
