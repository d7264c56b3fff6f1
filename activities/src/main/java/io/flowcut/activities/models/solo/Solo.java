package io.flowcut.activities.models.solo;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.architecture.Architecture;
import io.flowcut.activities.models.dinov2.Dinov2Network;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.activities.models.store.TransformersConfig;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.EarlierModel;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.InstanceModel.Summary;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.ModelRecipe;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.Optional;

/** The default trained model as an architecture. */
public final class Solo implements Trainable {

    @Override
    public boolean trains(NetworkConfig network) {
        return network.onDinov2();
    }

    @Override
    public Learner learner(TrainingConfig config, ClipSource clips, ModelRuntime runtime, Storage storage) {
        Optional<EarlierModel> earlier = earlier(config.network().weights(), runtime.cache(), storage.files());
        // A head fits only the backbone that it has learned on.
        NetworkConfig first =
                earlier.map(model -> model.description().network()).orElse(config.network());
        FrozenBackbone backbone = first.weights().isEmpty()
                ? earlier.map(model -> FrozenBackbone.of(model.name(), model.graph(runtime.cache(), storage.files())))
                        .orElseGet(FrozenBackbone::shipped)
                : FrozenBackbone.of(folder(first.weights(), runtime.cache()), runtime.engines());
        return new SoloLearner(config, clips, backbone, earlier, runtime, storage.scratch());
    }

    private static Optional<EarlierModel> earlier(String weights, ModelCache cache, FileSystem files) {
        return Optional.of(weights)
                .filter(name -> EarlierModel.exists(name, cache, files))
                .map(name -> EarlierModel.read(name, NetworkConfig.DINOV2, cache, files));
    }

    /** @param weights a name in the model cache, a model folder, or the hub's name of a model that was added */
    private static ModelFolder folder(String weights, ModelCache cache) {
        Architecture.Hub dinov2 = Dinov2Network.ARCHITECTURE.hub();
        ModelFolder folder = cache.find(ModelCache.withoutPublisher(weights), dinov2.names());
        if (folder.engine() != ModelFolder.Engine.WEIGHTS
                || !dinov2.types().contains(TransformersConfig.type(TransformersConfig.beside(folder.modelFile())))) {
            throw missingModel(
                    "network.weights: " + folder.path(), "not a DINOv2 from the hub, such as facebook/dinov2-base");
        }
        return folder;
    }

    @Override
    public String digestOfWeights(NetworkConfig network, ModelCache cache, FileSystem files) {
        Optional<EarlierModel> earlier = earlier(network.weights(), cache, files);
        NetworkConfig first =
                earlier.map(model -> model.description().network()).orElse(network);
        if (first.predictsBoxes() != network.predictsBoxes()) {
            throw FlowCutException.config(
                    "network.weights: " + network.weights() + " has another head; set network.head=" + first.head());
        }
        Optional<ModelFolder> backbone =
                Optional.of(first.weights()).filter(name -> !name.isEmpty()).map(name -> folder(name, cache));
        return earlier.map(EarlierModel::digest)
                .orElseGet(() -> backbone.orElseThrow().digest());
    }

    @Override
    public String file() {
        return ModelDescription.GRAPH;
    }

    @Override
    public Summary summary(Path folder, String digest) {
        ModelDescription description = ModelDescription.read(folder);
        ModelRecipe recipe = new ModelRecipe(description.network(), description.recipe());
        return new Summary(
                digest,
                true,
                description.classes(),
                recipe.hasFinalMasks(),
                /* ofScene= */ false,
                recipe.predictsInStages());
    }

    @Override
    public InstanceModel open(
            String name, Path folder, Summary summary, ModelRuntime runtime, ObjectnessNetwork objectness) {
        FrameModel.Masks masks = (outputs, frame, minScore, width, height) ->
                MaskLogits.of(outputs, summary.finalMasks()).masks(frame, minScore, width, height);
        return FrameModel.open(name, folder, summary, runtime, masks);
    }
}
