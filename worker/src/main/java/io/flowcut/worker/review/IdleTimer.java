package io.flowcut.worker.review;

import java.time.Duration;
import java.util.function.Supplier;

/** The time since a person last needed the CPU. Background work waits for a pause. Thread-safe. */
final class IdleTimer {
    private int busy;
    private long last = System.nanoTime();

    /** Does what a person waits for. */
    <T> T during(Supplier<T> work) {
        change(1);
        try {
            return work.get();
        } finally {
            change(-1);
        }
    }

    private synchronized void change(int by) {
        busy += by;
        last = System.nanoTime();
    }

    synchronized boolean isIdleFor(Duration time) {
        return busy == 0 && System.nanoTime() - last >= time.toNanos();
    }
}
