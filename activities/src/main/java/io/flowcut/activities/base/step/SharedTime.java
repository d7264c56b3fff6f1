package io.flowcut.activities.base.step;

/**
 * Shares the time of this process out among the steps in work. Added up over all steps, it is the time in which the process had
 * work: what its machine cost. Thread-safe.
 */
public final class SharedTime {
    public static final SharedTime PROCESS = new SharedTime();

    private int steps;
    /** Seconds that a step has got that was there from the beginning. */
    private double seconds;

    private long last = System.nanoTime();

    private SharedTime() {}

    public synchronized Share begin() {
        proceed();
        steps++;
        return new Share(seconds);
    }

    private void proceed() {
        long now = System.nanoTime();
        if (steps > 0) {
            seconds += (now - last) * 1e-9 / steps;
        }
        last = now;
    }

    /** The share of a step, until it is closed. */
    public final class Share implements AutoCloseable {
        private final double before;

        private Share(double before) {
            this.before = before;
        }

        public double seconds() {
            synchronized (SharedTime.this) {
                proceed();
                return seconds - before;
            }
        }

        @Override
        public void close() {
            synchronized (SharedTime.this) {
                proceed();
                steps--;
            }
        }
    }
}
