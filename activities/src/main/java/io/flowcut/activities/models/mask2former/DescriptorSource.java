package io.flowcut.activities.models.mask2former;

import static io.flowcut.workflows.error.FlowCutException.missingModel;

import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ReleasedWeights;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the objectness network whose patch descriptors a Mask2Former was trained on. The model cannot use those of any other network. */
final class DescriptorSource {
    private DescriptorSource() {}

    /**
     * Loads that network, unless the model needs no descriptors or those of the default network. The caller closes it.
     *
     * @throws FlowCutException of type MissingModel when the folder lacks its copy of a network that is not shipped
     */
    static Optional<ObjectnessNetwork> ownCopy(String name, Path folder, ModelRuntime runtime) {
        String checkpoint = ModelDescription.read(folder).look();
        if (checkpoint.isEmpty() || checkpoint.equals(ObjectnessNetwork.SHIPPED)) {
            return Optional.empty();
        }
        if (checkpoint.equals(ReleasedWeights.CHECKPOINT)) {
            return Optional.of(new ObjectnessNetwork(runtime, ShippedModel.DAVIS_OBJECTNESS));
        }
        Path file = folder.resolve(ModelDescription.OBJECTNESS);
        if (!DiskFiles.FAST.isFile(Location.of(file))) {
            throw missingModel(
                    name,
                    "this model needs the objectness network of another release; copy the whole folder that flowcut train wrote");
        }
        return Optional.of(new ObjectnessNetwork(runtime.network(name, file), checkpoint));
    }
}
