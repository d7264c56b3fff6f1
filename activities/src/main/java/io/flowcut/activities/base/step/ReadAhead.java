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
 * Computes the values of the next positions on threads of its own, so that they are ready when they are needed. The values
 * and their order are the same as without it. The time that the caller still waits counts as {@link DataWait}. Not thread-safe.
 */
public final class ReadAhead<T> implements AutoCloseable {
    private final LongFunction<T> source;
    private final long stride;
    private final int ahead;
    private final ExecutorService reader;
    private final Deque<Future<T>> next = new ArrayDeque<>();
    private long nextPosition;
    private boolean begun;

    /** With one thread, which alone uses the source from now on. */
    public ReadAhead(String thread, LongFunction<T> source, long stride, int ahead) {
        this(thread, source, stride, ahead, 1);
    }

    /**
     * @param source called by all threads at a time
     * @param stride from one position to the next
     * @param ahead how many values are computed ahead, at least 1
     */
    public ReadAhead(String thread, LongFunction<T> source, long stride, int ahead, int threads) {
        this.source = source;
        this.stride = stride;
        this.ahead = Math.max(1, ahead);
        reader = Executors.newFixedThreadPool(threads, Daemons.named(thread));
    }

    /** The value of a position, or what the source threw for it. */
    public T get(long position) {
        boolean jumps = begun && position != nextPosition;
        if (jumps) {
            forget();
        }
        begun = true;
        nextPosition = position;
        // A caller that jumps is likely to jump again, and all threads would work in vain.
        while (next.size() < (jumps ? 1 : ahead + 1)) {
            long wanted = nextPosition + stride * next.size();
            next.addLast(reader.submit(SignOfLife.delegated(() -> source.apply(wanted))::get));
        }
        nextPosition += stride;
        return DataWait.during(this::awaitFirst);
    }

    private T awaitFirst() {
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

    /** Waits for the values at work, even when interrupted: they may use native memory that the owner frees next. */
    @Override
    public void close() {
        forget();
        reader.shutdown();
        var _ = Uninterruptibles.awaitTerminationUninterruptibly(reader, 1, TimeUnit.MINUTES);
    }
}
