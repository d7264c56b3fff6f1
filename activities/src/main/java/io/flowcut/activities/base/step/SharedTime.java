package io.flowcut.activities.base.step;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Shares the time of this process out among the steps in work. Added up over all steps, it is the time in which the process had
 * work: what its machine cost. Thread-safe.
 */
public final class SharedTime {
    public static final SharedTime PROCESS = new SharedTime();

    private int steps;
    private double seconds;
    private long last = System.nanoTime();

    private @Nullable BusyCores busy;

    private SharedTime() {}

    /** Begins or ends measuring the CPU time of steps. That describes a job only in a process that takes all of its steps. */
    public synchronized void measureCpu(boolean measures) {
        busy = measures ? new BusyCores() : null;
    }

    /** The mean number of cores that were busy while this process had work; empty where that is not measured. */
    public synchronized Optional<Double> busyCores() {
        return Optional.ofNullable(busy).flatMap(BusyCores::mean);
    }

    public Share begin() {
        return new Share();
    }

    /** Changes the number of steps, and returns the seconds that a step has got that was there from the beginning. */
    private synchronized double proceed(int moreSteps) {
        long now = System.nanoTime();
        if (steps > 0) {
            seconds += (now - last) * 1e-9 / steps;
        }
        if (busy != null && moreSteps != 0) {
            busy.proceed(steps > 0);
        }
        last = now;
        steps += moreSteps;
        return seconds;
    }

    /** The share of a step, until it is closed. */
    public final class Share implements AutoCloseable {
        private final double before = proceed(1);

        public double seconds() {
            return proceed(0) - before;
        }

        @Override
        public void close() {
            proceed(-1);
        }
    }
}
