package io.flowcut.activities.models.sam2;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDArrays;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.NDManager;
import io.flowcut.activities.models.layers.EngineArrays;
import io.flowcut.activities.models.layers.Pass;
import java.util.List;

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

    /** One array of each of some results, joined along their first axis. */
    static NDArray batch(Pass pass, List<? extends DeviceArrays> results, int index) {
        NDList views =
                new NDList(results.stream().map(one -> one.view(pass, index)).toList());
        return views.size() == 1 ? views.head() : NDArrays.concat(views);
    }

    /** The items of a batch, which keep its first axis. They are copies, since a view would keep the whole batch in memory. */
    static List<NDArray> items(NDArray batch) {
        return batch.size(0) == 1
                ? List.of(batch)
                : EngineArrays.pieces(batch, 0, 1).stream()
                        .map(NDArray::duplicate)
                        .toList();
    }

    @Override
    public final synchronized void close() {
        owner.close();
    }
}
