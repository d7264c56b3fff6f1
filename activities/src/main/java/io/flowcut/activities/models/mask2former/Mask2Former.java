package io.flowcut.activities.models.mask2former;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.Placement;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.trained.ClipSource;
import io.flowcut.activities.models.trained.InstanceModel;
import io.flowcut.activities.models.trained.InstanceModel.Summary;
import io.flowcut.activities.models.trained.Learner;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.models.trained.Trainable;
import io.flowcut.workflows.config.ClassNames;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** VideoMask2Former as an architecture. */
public record Mask2Former(BiFunction<Path, Placement, VideoMaskModel> loader) implements Trainable {

    private static final String COLOURS = "RGB / 255, less 0.485 0.456 0.406, divided by 0.229 0.224 0.225";
    private static final String MOTION = "; then the flow to the next frame less the camera's, and its length";
    private static final String LOOK = "; beside them the hidden layer of FlowCut's objectness";

    @Override
    public boolean trains(NetworkConfig network) {
        return !network.exportsGraph();
    }

    @Override
    public Learner learner(TrainingConfig config, ClipSource clips, ModelRuntime runtime, Storage storage) {
        try (runtime) {
            Optional<String> weights = Optional.of(config.network().weights()).filter(name -> !name.isEmpty());
            return new Mask2FormerLearner(
                    config, clips, weights.map(name -> InitialWeights.find(name, runtime.cache())));
        }
    }

    @Override
    public String digestOfWeights(NetworkConfig network, ModelCache cache, FileSystem files) {
        InitialWeights weights = InitialWeights.find(network.weights(), cache);
        weights.check(network);
        try {
            return Sha256.of(weights.file());
        } catch (IOException e) {
            throw missingModel("network.weights: " + network.weights(), "cannot be read: " + e.getMessage(), e);
        }
    }

    static ModelDescription describe(NetworkConfig network, int clipFrames, long step, int seed) {
        String input = COLOURS + (network.motion() ? MOTION : "") + (network.look() ? LOOK : "");
        String look = network.look() ? ObjectnessNetwork.SHIPPED : "";
        return new ModelDescription(ModelDescription.FORMAT, network, clipFrames, input, look, step, seed, List.of());
    }

    @Override
    public String file() {
        return ModelDescription.WEIGHTS;
    }

    @Override
    public Summary summary(Path folder, String digest) {
        return new Summary(
                digest,
                false,
                List.of(ClassNames.NONE),
                /* finalMasks= */ false,
                /* ofScene= */ false,
                /* staged= */ false);
    }

    @Override
    public InstanceModel open(
            String name, Path folder, Summary summary, ModelRuntime runtime, ObjectnessNetwork objectness) {
        Network<VideoMaskModel> network = runtime.network(name, engine(), placement -> loader.apply(folder, placement));
        try {
            return network.run("loading", one -> {
                Optional<ObjectnessNetwork> descriptors = one.needsDescriptors()
                        ? Optional.of(
                                DescriptorSource.ownCopy(name, folder, runtime).orElse(objectness))
                        : Optional.empty();
                return new ClipModel(summary, one.height(), one.width(), descriptors, network);
            });
        } catch (FlowCutException e) {
            network.close();
            throw e;
        }
    }
}
