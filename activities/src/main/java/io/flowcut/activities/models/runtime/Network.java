package io.flowcut.activities.models.runtime;

import io.flowcut.activities.base.step.Failures;
import io.flowcut.activities.base.step.StepStoppedException;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A network of a {@link ModelRuntime}, which is loaded when it is first run. Thread-safe. */
public final class Network<N extends AutoCloseable> implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Network.class);

    private final String name;
    private final Supplier<Placement> placement;
    private final Function<Placement, N> loader;
    private final Function<ComputeDevice, Executor> executors;
    private final Runnable releaseCache;
    /** Calls share it, closing takes it alone: to free native memory under a running call would crash the process. */
    private final ReadWriteLock use = new ReentrantReadWriteLock();

    private @Nullable N loaded;
    private volatile boolean closed;

    /**
     * @param name names it in messages
     * @param executors where its calls run, on a device
     * @param releaseCache frees what engines keep of the GPU's memory; run before loading, after unloading, and when memory runs out
     */
    Network(
            String name,
            Supplier<Placement> placement,
            Function<Placement, N> loader,
            Function<ComputeDevice, Executor> executors,
            Runnable releaseCache) {
        this.name = name;
        this.placement = placement;
        this.loader = loader;
        this.executors = executors;
        this.releaseCache = releaseCache;
    }

    public ComputeDevice device() {
        return placement.get().device();
    }

    /** Batches that fit into a GPU's memory. A CPU gains nothing by them, and takes one item at a time. */
    public BatchSize gpuBatch(String what, long bytesPerItem, int most) {
        ComputeDevice device = device();
        return new BatchSize(
                what, device.isGpu() ? BatchSize.fitting(device.freeMemory() * 4 / 5, bytesPerItem, most) : 1);
    }

    /**
     * Runs the work with the network, and waits for it.
     *
     * @param inputs names the inputs in the message of a failure
     * @throws FlowCutException of type OutOfMemory when the device's memory does not suffice, so that a smaller batch may
     *     succeed; Device when the device failed; BadModel when the network refuses the inputs; MissingModel when it cannot
     *     be loaded
     * @throws StepStoppedException when the caller is interrupted; the work then ends on its own
     */
    public <T> T run(String inputs, Function<N, T> work) {
        FutureTask<T> call = new FutureTask<>(() -> runHere(inputs, work));
        executors.apply(device()).execute(call);
        try {
            return call.get();
        } catch (InterruptedException e) {
            call.cancel(false);
            Thread.currentThread().interrupt();
            throw new StepStoppedException(StepStoppedException.Reason.INTERRUPTED, "interrupted");
        } catch (ExecutionException e) {
            throw Failures.causeOf(e);
        }
    }

    private <T> T runHere(String inputs, Function<N, T> work) {
        use.readLock().lock();
        try {
            return DeviceWatch.PROCESS.during(name, () -> work.apply(load()));
        } catch (FlowCutException | StepStoppedException e) {
            throw e;
        } catch (RuntimeException e) {
            if (EngineFailures.isOutOfMemory(e)) {
                releaseCache.run();
            }
            throw EngineFailures.ofRunning(name, inputs, e);
        } finally {
            use.readLock().unlock();
        }
    }

    private synchronized N load() {
        if (closed) {
            throw new StepStoppedException(StepStoppedException.Reason.INTERRUPTED, name + " is unloaded");
        }
        if (loaded == null) {
            Placement where = placement.get();
            DeviceWatch.PROCESS.uses(where);
            releaseCache.run();
            long start = System.nanoTime();
            try {
                loaded = loader.apply(where);
            } catch (RuntimeException e) {
                // Damaged weights are a fault of the model; bad input would blame the video.
                throw e instanceof FlowCutException known && known.type() != ErrorType.BAD_INPUT
                        ? known
                        : EngineFailures.ofLoading(name, where.engineName(), e);
            }
            double seconds = Math.round((System.nanoTime() - start) * 1e-8) / 10.0;
            log.info("loaded {} for {} on {} in {} s", name, where.engineName(), where.device(), seconds);
        }
        return loaded;
    }

    boolean isClosed() {
        return closed;
    }

    /** Waits for the calls that are running, and unloads it. */
    @Override
    public void close() {
        use.writeLock().lock();
        try (N network = loaded) {
            closed = true;
            loaded = null;
        } catch (Exception e) {
            throw new IllegalStateException(name + " cannot be unloaded", e);
        } finally {
            use.writeLock().unlock();
            releaseCache.run();
        }
    }
}
