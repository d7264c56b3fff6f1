package io.flowcut.activities.base.storage;

import java.util.function.Supplier;

/**
 * Tells whoever watches the work of this thread that it does not hang. The file systems give a sign for every request and every file, so a step
 * that lists, copies or deletes for an hour needs no progress of its own to stay alive.
 */
public final class SignOfLife {
    private static final ThreadLocal<Runnable> WATCHER = ThreadLocal.withInitial(() -> () -> {});

    private SignOfLife() {}

    public static void give() {
        WATCHER.get().run();
    }

    /** @param watcher is run for each sign that the work gives; it must be quick and thread-safe */
    public static <T> T watching(Runnable watcher, Supplier<T> work) {
        Runnable outer = WATCHER.get();
        WATCHER.set(watcher);
        try {
            return work.get();
        } finally {
            WATCHER.set(outer);
        }
    }

    /** Wraps work for another thread, whose signs then count as those of this thread. */
    public static <T> Supplier<T> delegated(Supplier<T> work) {
        Runnable watcher = WATCHER.get();
        return () -> watching(watcher, work);
    }
}
