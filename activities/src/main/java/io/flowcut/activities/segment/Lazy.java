package io.flowcut.activities.segment;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A value that is computed at its first use: {@code flowcut plan} describes steps whose models are not there yet. Thread-safe. */
final class Lazy<T> implements Supplier<T> {
    private final Supplier<T> compute;
    private @Nullable T value;

    private Lazy(Supplier<T> compute) {
        this.compute = compute;
    }

    static <T> Supplier<T> of(Supplier<T> compute) {
        return new Lazy<>(compute);
    }

    @Override
    public synchronized T get() {
        if (value == null) {
            value = compute.get();
        }
        return value;
    }
}
