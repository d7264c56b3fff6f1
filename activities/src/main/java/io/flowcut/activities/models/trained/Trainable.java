package io.flowcut.activities.models.trained;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.Engines;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.models.trained.InstanceModel.Summary;
import io.flowcut.workflows.config.NetworkConfig;
import io.flowcut.workflows.config.TrainingConfig;
import java.nio.file.Path;

/** An architecture that FlowCut trains: its learner, and how the model that this writes is run. */
public interface Trainable {

    /** Whether these settings ask for it. */
    boolean trains(NetworkConfig network);

    /**
     * @param runtime on the device of the training; closed with the learner at the latest
     * @throws FlowCutException of type MissingModel when the weights to start from are not there
     */
    Learner learner(TrainingConfig config, ClipSource clips, ModelRuntime runtime, Storage storage);

    /**
     * The digest of what {@code network.weights} names, which is not empty.
     *
     * @throws FlowCutException of type MissingModel when that is not there, and of type Config or BadInput when it does not fit the network
     */
    String digestOfWeights(NetworkConfig network, ModelCache cache, FileSystem files);

    /** The file of a model folder that inference needs beside {@link ModelDescription#FILE}. */
    String file();

    /** The engine that runs that file. */
    default String engine() {
        return file().equals(ModelDescription.GRAPH) ? Engines.ONNX_RUNTIME : Engines.PYTORCH;
    }

    /** Looks at a model without loading it. */
    Summary summary(Path folder, String digest);

    /**
     * Loads a model, whose folder may go afterwards.
     *
     * @param name names it in messages
     * @param objectness gives patch descriptors to a model that needs them
     */
    InstanceModel open(String name, Path folder, Summary summary, ModelRuntime runtime, ObjectnessNetwork objectness);
}
