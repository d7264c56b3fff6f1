package io.flowcut.activities.models.runtime;

import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.workflows.video.ModelUse;
import java.util.function.Function;

/** A model of the cache, in use by one activity, which closes it. */
public record Model<N extends AutoCloseable>(ModelFolder folder, Lease<Network<N>> lease, int threads)
        implements AutoCloseable {

    public ModelCard card() {
        return folder.card();
    }

    public String identity() {
        return folder.identity();
    }

    public ModelUse use() {
        return folder.use();
    }

    /**
     * How many items to run at a time.
     *
     * @param bytesPerItem memory that one item needs
     * @param onCpu items on the CPU, where more at a time gain nothing unless the network takes one for each thread
     * @param most items at most, on a GPU with memory for more
     */
    public int fitting(long bytesPerItem, int onCpu, int most) {
        if (network().device().isGpu()) {
            return network().gpuBatch("items", bytesPerItem, most).size();
        }
        return folder.engine() == ModelFolder.Engine.WEIGHTS ? Math.max(onCpu, threads) : onCpu;
    }

    public Network<N> network() {
        return lease.model();
    }

    /** Whether the engine computes attention without holding all of it. */
    public boolean fusesAttention() {
        return folder.engine() != ModelFolder.Engine.ONNX_RUNTIME;
    }

    /** As {@link Network#run}. */
    public <T> T run(String inputs, Function<N, T> work) {
        return network().run(inputs, work);
    }

    @Override
    public void close() {
        lease.close();
    }
}
