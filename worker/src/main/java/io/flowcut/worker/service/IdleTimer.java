package io.flowcut.worker.service;

import java.time.Duration;
import java.util.function.Supplier;

/** The time since some kind of work last ran, for whoever waits for a pause in it. Thread-safe. */
public final class IdleTimer {
    private int busy;
    private long last = System.nanoTime();

    public <T> T during(Supplier<T> work) {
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

    public synchronized boolean isIdleFor(Duration time) {
        return busy == 0 && System.nanoTime() - last >= time.toNanos();
    }
}
