package io.flowcut.activities.models.runtime;

import java.util.concurrent.atomic.AtomicBoolean;

/** One step's use of a model that steps share. The model stays loaded at least until this is closed. */
public final class Lease<M> implements AutoCloseable {
    private final M model;
    private final Runnable release;
    private final AtomicBoolean closed = new AtomicBoolean();

    Lease(M model, Runnable release) {
        this.model = model;
        this.release = release;
    }

    public M model() {
        return model;
    }

    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            release.run();
            Engines.releaseGpuCache();
        }
    }
}
