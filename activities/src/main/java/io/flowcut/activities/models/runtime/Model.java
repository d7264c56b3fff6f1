package io.flowcut.activities.models.runtime;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.store.DetectorCard;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.ModelFolder;
import io.flowcut.workflows.video.ModelUse;
import java.util.function.Function;

/**
 * A model of the cache, in use by one activity, which closes it.
 *
 * @param <N> its network in memory
 */
public final class Model<N extends AutoCloseable> implements AutoCloseable {
    private final ModelFolder folder;
    private final int threads;
    private final Lease<Network<N>> lease;

    Model(ModelFolder folder, Lease<Network<N>> lease, int threads) {
        this.folder = folder;
        this.threads = threads;
        this.lease = lease;
    }

    public ModelCard card() {
        return folder.card();
    }

    public ModelFolder folder() {
        return folder;
    }

    /**
     * Tells apart whatever gives other results: the digest of the weights, what the network gets, precision and engine. CPU
     * and GPU give the same within the precision, and share results.
     */
    public String identity() {
        String detects = card().detector().map(DetectorCard::identity).orElse("");
        String input = new Sha256().text(card().input() + detects).hex().substring(0, 12);
        return folder.digest() + "-" + input + "-" + card().precision().word() + "-"
                + folder.engine().djlName();
    }

    /** What a result that it is used for must say of it. */
    public ModelUse use() {
        return card().use(folder.digest(), folder.engine());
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
