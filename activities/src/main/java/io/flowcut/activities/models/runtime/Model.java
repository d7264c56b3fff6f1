package io.flowcut.activities.models.runtime;

import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.workflows.video.ModelUse;
import java.util.function.Function;

/** A model of the cache, in use by one activity, which closes it. */
public final class Model<N extends AutoCloseable> implements AutoCloseable {
    private final ModelFolder folder;
    private final Lease<Network<N>> lease;
    private final int threads;

    Model(ModelFolder folder, Lease<Network<N>> lease, int threads) {
        this.folder = folder;
        this.lease = lease;
        this.threads = threads;
    }

    public ModelFolder folder() {
        return folder;
    }

    public int threads() {
        return threads;
    }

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
     * @param what names the items in the log
     * @param onCpu items on the CPU, where more at a time gain nothing unless the network takes one for each thread
     * @param most items at most, on a GPU with memory for more
     */
    public BatchSize batch(String what, long bytesPerItem, int onCpu, int most) {
        if (card().input().fixedSize().isPresent()) {
            return new BatchSize(what, 1);
        }
        if (network().device().isGpu()) {
            return network().gpuBatch(what, bytesPerItem, most);
        }
        return new BatchSize(what, folder.engine() == ModelFolder.Engine.WEIGHTS ? Math.max(onCpu, threads) : onCpu);
    }

    public Network<N> network() {
        return lease.model();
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
