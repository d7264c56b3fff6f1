package io.flowcut.activities.base.step;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.storage.SignOfLife;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Computes the values of the next positions on a thread of its own, so that they are ready when they are needed. The values
 * are the same as without it. Not thread-safe.
 */
public final class ReadAhead<T> implements AutoCloseable {
    private final LongFunction<T> source;
    private final long stride;
    private final int ahead;
    private final ExecutorService reader;
    private final Deque<Future<T>> next = new ArrayDeque<>();
    private long nextPosition;

    /**
     * @param source used by that thread alone from now on
     * @param stride from one position to the next
     * @param ahead how many values are computed ahead, at least 1
     */
    public ReadAhead(String thread, LongFunction<T> source, long stride, int ahead) {
        this.source = source;
        this.stride = stride;
        this.ahead = Math.max(1, ahead);
        reader = Executors.newSingleThreadExecutor(Daemons.named(thread));
    }

    /** The value of a position, or what the source threw for it. */
    public T get(long position) {
        if (next.isEmpty() || position != nextPosition) {
            forget();
            nextPosition = position;
        }
        while (next.size() < ahead + 1) {
            long wanted = nextPosition + stride * next.size();
            next.addLast(reader.submit(SignOfLife.delegated(() -> source.apply(wanted))::get));
        }
        nextPosition += stride;
        try {
            return next.removeFirst().get();
        } catch (ExecutionException e) {
            throw Failures.causeOf(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
    }

    private void forget() {
        next.forEach(one -> one.cancel(false));
        next.clear();
    }

    /** Waits for the value at work, even when interrupted: it may use native memory that the owner frees next. */
    @Override
    public void close() {
        forget();
        reader.shutdown();
        var unused = Uninterruptibles.awaitTerminationUninterruptibly(reader, 1, TimeUnit.MINUTES);
    }
}
