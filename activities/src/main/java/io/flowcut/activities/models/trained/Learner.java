package io.flowcut.activities.models.trained;

import ai.djl.ndarray.NDManager;
import io.flowcut.activities.models.layers.Layer;
import io.flowcut.activities.models.layers.Pass;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/** One kind of network with its data and its loss: all that a training session needs to know of it. */
public interface Learner extends AutoCloseable {
    /** Gives the weights their first values, and returns the part of the network that is trained. */
    Layer start(NDManager manager);

    /**
     * The loss of the batch that begins at a position of the data.
     *
     * @param random for what is random in the loss
     */
    MaskLoss.Terms loss(Pass pass, long position, SplittableRandom random);

    /** The names of the three terms of its loss. */
    default List<String> terms() {
        return List.of("class", "mask", "dice");
    }

    /** Writes what a model folder holds beside the trained weights. */
    void export(Path folder, long step);

    @Override
    void close();

    /** Whether the optimizer orthogonalises the updates of its hidden layers. */
    default boolean usesMuon() {
        return false;
    }
}
