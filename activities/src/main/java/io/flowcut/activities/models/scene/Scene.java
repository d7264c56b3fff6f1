package io.flowcut.activities.models.scene;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.layers.WeightsFile;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.solo.FrameModel;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The model of a scene as an architecture. */
public final class Scene implements Trainable {
    @Override
    public boolean trains(NetworkConfig network) {
        return network.ofScene();
    }

    @Override
    public Learner learner(TrainingConfig config, ClipSource clips, ModelRuntime runtime, Storage storage) {
        String weights = config.network().weights();
        try (WorkFolder folder = new WorkFolder()) {
            Map<String, Tensor> earlier = weights.isEmpty()
                    ? Map.of()
                    : WeightsFile.read(fetch(weights, runtime.cache(), storage.files(), folder.path()));
            return new SceneLearner(config, clips, runtime, earlier);
        } catch (RuntimeException e) {
            runtime.close();
            throw e;
        }
    }

    @Override
    public String digestOfWeights(String weights, ModelCache cache, FileSystem files) {
        try (WorkFolder folder = new WorkFolder()) {
            return Sha256.of(fetch(weights, cache, files, folder.path()));
        } catch (IOException e) {
            throw missingModel("network.weights: " + weights, "cannot be read: " + e.getMessage(), e);
        }
    }

    /** Copies an earlier model into a folder, and returns the file of its weights. */
    private static Path fetch(String name, ModelCache cache, FileSystem files, Path folder) {
        Location place = name.contains("/")
                ? Location.of(name)
                : Location.of(cache.root().resolve(name));
        for (String file : List.of(ModelDescription.FILE, ModelDescription.WEIGHTS)) {
            if (!files.isFile(place.resolve(file))) {
                throw missingModel(
                        "network.weights: " + name,
                        "no " + file + " in " + place + "; expected a model of the preset scene");
            }
            files.copy(place.resolve(file), Location.of(folder.resolve(file)));
        }
        if (!ModelDescription.read(folder).network().ofScene()) {
            throw missingModel("network.weights: " + name, "it was not trained with the preset scene");
        }
        return folder.resolve(ModelDescription.WEIGHTS);
    }

    @Override
    public String file() {
        return ModelDescription.GRAPH;
    }

    @Override
    public InstanceModel.Summary summary(Path folder, String digest) {
        List<String> classes = ModelDescription.read(folder).classes();
        return new InstanceModel.Summary(
                digest, /* seesSingleFrames= */ true, classes, /* finalMasks= */ true, /* ofScene= */ true);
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
