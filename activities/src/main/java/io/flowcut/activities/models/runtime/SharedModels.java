package io.flowcut.activities.models.runtime;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Models of one kind that steps share. One that no step uses is closed when others need the memory, or after a while. A cache library
 * would evict without regard to users, and only after the next model is in memory. Thread-safe.
 */
public final class SharedModels implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedModels.class);

    private final int spare;
    private final Duration patience;

    /** The one that was asked for longest ago comes first. */
    private final Map<Object, Shared> models = new LinkedHashMap<>();

    private static final class Shared {
        final AutoCloseable model;
        int users;
        CompletableFuture<Boolean> expired = new CompletableFuture<>();

        Shared(AutoCloseable model) {
            this.model = model;
        }
    }

    /**
     * @param spare unused models that stay when another one is loaded
     * @param patience how long an unused model stays at most
     */
    public SharedModels(int spare, Duration patience) {
        this.spare = spare;
        this.patience = patience;
    }

    /**
     * @param key follows the content of the model, and not its name
     * @param load called unless the model is there; always gives the same type for a key
     */
    public synchronized <M extends AutoCloseable> Lease<M> lease(Object key, Supplier<M> load) {
        Shared known = models.remove(key);
        if (known == null) {
            unloadUnused(spare);
        }
        Shared shared = known != null ? known : new Shared(load.get());
        models.put(key, shared);
        shared.users++;
        shared.expired.cancel(false);
        @SuppressWarnings("unchecked") // A key has one type.
        M model = (M) shared.model;
        return new Lease<>(model, () -> release(key, shared));
    }

    /** Closes the models that no step uses, except for so many that were asked for last. */
    public synchronized void unloadUnused(int kept) {
        List<Object> unused =
                List.copyOf(Maps.filterValues(models, one -> one.users == 0).keySet());
        unused.subList(0, Math.max(0, unused.size() - kept)).forEach(this::unload);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for it, and unload reports its own failures.
    private synchronized void release(Object key, Shared shared) {
        if (--shared.users == 0) {
            shared.expired = new CompletableFuture<>();
            shared.expired
                    .completeOnTimeout(true, patience.toMillis(), TimeUnit.MILLISECONDS)
                    .thenRunAsync(() -> expire(key), Thread::startVirtualThread);
        }
    }

    private synchronized void expire(Object key) {
        Shared shared = models.get(key);
        if (shared != null && shared.users == 0) {
            unload(key);
        }
    }

    private void unload(Object key) {
        Shared shared = models.remove(key);
        if (shared != null) {
            shared.expired.cancel(false);
            try {
                shared.model.close();
            } catch (Exception e) {
                // The step that happens to need the room is not at fault.
                log.warn("a model cannot be unloaded", e);
            }
        }
    }

    /** Closes all models, also those in use. */
    @Override
    public synchronized void close() {
        List.copyOf(models.keySet()).forEach(this::unload);
    }
}
