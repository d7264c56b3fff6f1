package io.flowcut.activities.base.step;

import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lends instances of an algorithm that serve one caller at a time: one that is free, or a new one. So there are as many as
 * there were callers at a time. Thread-safe.
 */
public final class Lending<T> implements AutoCloseable {
    private final Supplier<T> make;
    private final Consumer<T> dispose;
    private final Deque<T> free = new ConcurrentLinkedDeque<>();
    private volatile boolean closed;

    /** @param dispose lets go of an instance, when this is closed */
    public Lending(Supplier<T> make, Consumer<T> dispose) {
        this.make = make;
        this.dispose = dispose;
    }

    /** Lends an instance for the time of a call. */
    public <R> R with(Function<T, R> call) {
        // The last one used: its memory is warm.
        T instance = Objects.requireNonNullElseGet(free.poll(), make);
        try {
            return call.apply(instance);
        } finally {
            free.push(instance);
            if (closed) {
                close();
            }
        }
    }

    /** Lets go of all instances; those that are lent follow when they come back. */
    @Override
    public void close() {
        closed = true;
        for (T instance = free.poll(); instance != null; instance = free.poll()) {
            dispose.accept(instance);
        }
    }
}
