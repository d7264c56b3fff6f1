package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import io.flowcut.activities.models.layers.Pass;

/** Results of one call of the network that stay on its device for later calls, until they are closed. Thread-safe. */
public abstract class DeviceArrays implements AutoCloseable {
    private final NDManager owner;
    private final NDList arrays;

    /** @param network the manager of the weights, with which they go at the latest */
    DeviceArrays(NDManager network, NDArray... results) {
        owner = network.newSubManager();
        arrays = new NDList(results);
        arrays.attach(owner);
    }

    /** A view keeps its memory, so a call that outlives an interrupted caller reads nothing that was freed. */
    final synchronized NDArray view(Pass pass, int index) {
        return pass.view(arrays.get(index));
    }

    @Override
    public final synchronized void close() {
        owner.close();
    }
}
