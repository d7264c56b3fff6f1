package io.flowcut.activities.base.step;

import java.util.function.Supplier;

/** Counts the time in which a thread waits for its data. A training tells by it whether its device is kept busy. */
public final class DataWait {
    private static final ThreadLocal<Long> NANOS = ThreadLocal.withInitial(() -> 0L);

    private DataWait() {}

    /** Counts all the time that loading takes, and waits within it only once. */
    public static <T> T during(Supplier<T> loading) {
        long before = NANOS.get();
        long start = System.nanoTime();
        try {
            return loading.get();
        } finally {
            NANOS.set(before + System.nanoTime() - start);
        }
    }

    /** How long this thread has waited so far. */
    public static long nanos() {
        return NANOS.get();
    }
}
