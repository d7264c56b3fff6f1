package io.flowcut.activities.base.step;

import io.flowcut.activities.base.natives.NativeLibraries;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The threads of a process that compute frames, and the memory that frames in work may take. Shared by all steps, so that
 * there are never more frames computed at a time than there are threads, however many chunks are in work. Frames of later
 * steps come first. A frame that needs more than all of the memory is worked on alone. Thread-safe.
 */
public final class FrameWorkers implements AutoCloseable {
    private final ExecutorService executor;
    private final int threads;
    private final long limit;
    private final AtomicLong order = new AtomicLong();
    private long used;
    private long peak;
    private int waiting;

    /** A task in the queue of the threads. */
    private record Ranked(int place, long order, Runnable task) implements Runnable, Comparable<Ranked> {
        @Override
        public int compareTo(Ranked other) {
            return place == other.place ? Long.compare(order, other.order) : Integer.compare(other.place, place);
        }

        @Override
        public void run() {
            task.run();
        }
    }

    /**
     * Workers on threads of their own, until they are closed. Loads the native libraries, which threads that compute side
     * by side may not do.
     *
     * @param limit bytes of memory for frames in work, at least 1
     */
    public FrameWorkers(int threads, long limit) {
        NativeLibraries.load();
        this.threads = threads;
        this.limit = limit;
        executor = new ThreadPoolExecutor(
                threads, threads, 0, TimeUnit.SECONDS, new PriorityBlockingQueue<>(), Daemons.named("frames-%d"));
    }

    int threads() {
        return threads;
    }

    /** @param place of the step, see {@link FrameStep#place} */
    void execute(int place, Runnable task) {
        executor.execute(new Ranked(place, order.getAndIncrement(), task));
    }

    /**
     * Takes memory, and waits for it. Only for callers that hold none: those that hold some would wait for each other.
     *
     * @return false when it was not there in time
     */
    synchronized boolean acquire(long bytes, Duration patience) throws InterruptedException {
        long end = System.nanoTime() + patience.toNanos();
        waiting++;
        try {
            while (!fits(bytes)) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } finally {
            waiting--;
        }
        take(bytes);
        return true;
    }

    /** Takes memory if it is there and nobody waits for some. */
    synchronized boolean tryAcquire(long bytes) {
        if (waiting > 0 || !fits(bytes)) {
            return false;
        }
        take(bytes);
        return true;
    }

    private boolean fits(long bytes) {
        return used == 0 || used + bytes <= limit;
    }

    private void take(long bytes) {
        used += bytes;
        peak = Math.max(peak, used);
    }

    synchronized void release(long bytes) {
        used -= bytes;
        notifyAll();
    }

    synchronized long used() {
        return used;
    }

    synchronized int waiting() {
        return waiting;
    }

    /** Most bytes that were taken at a time. */
    synchronized long peak() {
        return peak;
    }

    /** Takes no more frames; those that are in work are finished. */
    @Override
    public void close() {
        executor.shutdown();
    }
}
