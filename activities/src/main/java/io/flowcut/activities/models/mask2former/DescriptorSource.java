package io.flowcut.activities.models.mask2former;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ReleasedWeights;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the objectness network whose patch descriptors a Mask2Former was trained on. The model cannot use those of any other network. */
final class DescriptorSource {
    private DescriptorSource() {}

    /**
     * Loads the copy in the model's folder, unless the model needs no descriptors or those of the shipped network. The caller closes it.
     *
     * @throws FlowCutException of type MissingModel when the folder lacks the right copy
     */
    static Optional<ObjectnessNetwork> ownCopy(String name, Path folder, ModelRuntime runtime) {
        ModelDescription description = ModelDescription.read(folder);
        String checkpoint = description.look();
        if (checkpoint.isEmpty() || checkpoint.equals(ObjectnessNetwork.SHIPPED)) {
            return Optional.empty();
        }
        Path file = folder.resolve(ModelDescription.OBJECTNESS);
        boolean released = checkpoint.equals(ReleasedWeights.CHECKPOINT);
        if (description.lacksObjectness(folder) || (released && !digest(file).equals(ReleasedWeights.GRAPH))) {
            String remedy = released
                    ? "copy model/objectness/model.onnx from flowcut-activities-0.8.0.jar into its folder as "
                            + ModelDescription.OBJECTNESS + ", or train it again"
                    : "copy the whole folder that flowcut train wrote";
            throw missingModel(name, "this model needs the objectness network of an earlier release; " + remedy);
        }
        return Optional.of(new ObjectnessNetwork(runtime.network(name, file), checkpoint));
    }

    private static String digest(Path file) {
        try {
            return Sha256.of(file);
        } catch (IOException e) {
            throw missingModel(file, "cannot be read: " + e.getMessage(), e);
        }
    }
}
