package io.flowcut.activities.models.scene;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.solo.FrameModel;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.EarlierModel;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The model of a scene as an architecture. */
public final class Scene implements Trainable {
    @Override
    public boolean trains(NetworkConfig network) {
        return network.ofScene();
    }

    @Override
    public Learner learner(TrainingConfig config, ClipSource clips, ModelRuntime runtime, Storage storage) {
        String weights = config.network().weights();
        try {
            Optional<EarlierModel> earlier = weights.isEmpty()
                    ? Optional.empty()
                    : Optional.of(EarlierModel.read(weights, NetworkConfig.SCENE, runtime.cache(), storage.files()));
            return new SceneLearner(config, clips, runtime, earlier);
        } catch (RuntimeException e) {
            runtime.close();
            throw e;
        }
    }

    @Override
    public String digestOfWeights(NetworkConfig network, ModelCache cache, FileSystem files) {
        return EarlierModel.read(network.weights(), NetworkConfig.SCENE, cache, files)
                .digest();
    }

    @Override
    public String file() {
        return ModelDescription.GRAPH;
    }

    @Override
    public InstanceModel.Summary summary(Path folder, String digest) {
        List<String> classes = ModelDescription.read(folder).classes();
        return new InstanceModel.Summary(
                digest,
                /* seesSingleFrames= */ true,
                classes,
                /* finalMasks= */ true,
                /* ofScene= */ true,
                /* staged= */ false);
    }

    @Override
    public InstanceModel open(
            String name,
            Path folder,
            InstanceModel.Summary summary,
            ModelRuntime runtime,
            ObjectnessNetwork objectness) {
        return FrameModel.open(name, folder, summary, runtime, LabelMasks::of);
    }
}
