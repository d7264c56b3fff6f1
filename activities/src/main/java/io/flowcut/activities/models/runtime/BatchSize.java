package io.flowcut.activities.models.runtime;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many items go through a network at a time. It starts from what memory should hold, is halved whenever that turns
 * out too much, and stays so. Thread-safe.
 */
public final class BatchSize {
    private static final Logger log = LoggerFactory.getLogger(BatchSize.class);

    private final String what;
    private final AtomicInteger size;

    /** @param what names the items in the log */
    public BatchSize(String what, int size) {
        checkArgument(size >= 1, "a batch of %s", size);
        this.what = what;
        this.size = new AtomicInteger(size);
    }

    /** As many items as fit into memory, but at least 1. */
    public static int fitting(long memory, long perItem, int most) {
        return (int) Math.max(1, Math.min(most, memory / Math.max(1, perItem)));
    }

    public int size() {
        return size.get();
    }

    /**
     * Runs all items, slice by slice. A slice that memory does not suffice for is run again in halves.
     *
     * @param network takes a slice and returns one result an item, in order
     * @throws FlowCutException of type OutOfMemory when memory does not suffice for one item
     */
    public <I, O> List<O> run(List<I> items, Function<List<I>, List<O>> network) {
        List<O> results = new ArrayList<>(items.size());
        while (results.size() < items.size()) {
            List<I> slice = items.subList(results.size(), Math.min(items.size(), results.size() + size.get()));
            try {
                List<O> some = network.apply(slice);
                checkState(some.size() == slice.size(), "%s results for %s %s", some.size(), slice.size(), what);
                results.addAll(some);
            } catch (RuntimeException e) {
                boolean full = e instanceof FlowCutException known
                        ? known.type() == ErrorType.OUT_OF_MEMORY
                        : EngineFailures.isOutOfMemory(e);
                if (!full || slice.size() == 1) {
                    throw e;
                }
                halve(slice.size(), "out of memory");
            }
        }
        return results;
    }

    /** Keeps all later batches to half of one that has failed, unless that had only one item. */
    public void halve(int failed, String cause) {
        if (failed > 1) {
            size.accumulateAndGet(failed / 2, Math::min);
            log.warn("{} with {} {} at a time; continuing with {}", cause, failed, what, failed / 2);
        }
    }
}
