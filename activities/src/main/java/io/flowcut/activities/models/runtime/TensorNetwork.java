package io.flowcut.activities.models.runtime;

import com.google.common.base.Joiner;
import io.flowcut.activities.models.layers.Tensor;
import java.util.List;

/** A network that maps tensors to tensors, whether it is a {@link Graph} or is defined in Java. */
public interface TensorNetwork extends AutoCloseable {
    /** The outputs for these inputs, both in the network's order and with the batch as their first axis. */
    List<Tensor> run(List<Tensor> inputs);

    /** Runs one of a {@link ModelRuntime}. A failure names the shapes of the inputs. */
    static List<Tensor> outputs(Network<? extends TensorNetwork> network, List<Tensor> inputs) {
        return network.run(Joiner.on(" and ").join(inputs), loaded -> loaded.run(inputs));
    }

    @Override
    void close();
}
