package io.flowcut.activities.base.storage;

import com.google.common.util.concurrent.MoreExecutors;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherer;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does the same with many files at a time: calls that wait for S3. */
public final class Parallel {
    /** Half of the connections that a process has to S3. */
    public static final int REQUESTS = 32;

    private static final long MOST_BYTES = 32 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(Parallel.class);

    private Parallel() {}

    /** How many files of a size to fetch at a time, where each is held in memory. */
    public static int filesInMemory(long bytes) {
        return (int) Math.max(1, Math.min(REQUESTS, MOST_BYTES / Math.max(1, bytes)));
    }

    /** For calls to one place: many at a time in S3, and in order on a disk, where nothing is waited for. */
    public static <T> void forEach(Location place, Collection<T> items, Consumer<T> action) {
        forEach(place, REQUESTS, items, action);
    }

    /** Like {@link #forEach(Location, Collection, Consumer)}, with a limit for work that makes many requests itself. */
    public static <T> void forEach(Location place, int most, Collection<T> items, Consumer<T> action) {
        if (place.path().isPresent() || items.size() < 2) {
            items.forEach(action);
        } else {
            forEach(most, items, action);
        }
    }

    /** For work that keeps a core busy, such as decoding a video. */
    public static <T> void onAllCores(Collection<T> items, Consumer<T> action) {
        forEach(Runtime.getRuntime().availableProcessors(), items, action);
    }

    /** Like {@link #onAllCores(Collection, Consumer)}, on fewer cores where each call holds many bytes in memory. */
    public static <T> void onAllCores(Collection<T> items, long bytes, Consumer<T> action) {
        forEach(Math.min(Runtime.getRuntime().availableProcessors(), filesInMemory(bytes)), items, action);
    }

    /**
     * Maps a stream on all cores, a few items ahead of its consumer. Results and failures keep their order.
     *
     * @param bytes what each call holds in memory, which limits the calls at a time
     */
    public static <T, R> Gatherer<T, ?, R> mapOnAllCores(long bytes, Function<T, R> mapper) {
        return Gatherers.mapConcurrent(
                Math.min(2 * Runtime.getRuntime().availableProcessors(), filesInMemory(bytes)), mapper);
    }

    /** Returns when all is done; the first failure ends it. */
    static <T> void forEach(int threads, Collection<T> items, Consumer<T> action) {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Future<?>> all = new ArrayList<>(items.size());
            for (T item : items) {
                Supplier<T> work = SignOfLife.delegated(() -> {
                    action.accept(item);
                    return item;
                });
                all.add(pool.submit(work::get));
            }
            for (Future<?> one : all) {
                one.get();
                SignOfLife.give();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FlowCutException.storage("storage", "interrupted", e);
        } catch (ExecutionException e) {
            // Also the request to stop, by which a report of progress ends a step.
            if (e.getCause() instanceof RuntimeException known) {
                throw known;
            }
            throw new IllegalStateException(e.getCause());
        } finally {
            pool.shutdownNow();
            // A call that is still under way could overtake those of the next attempt.
            if (!MoreExecutors.shutdownAndAwaitTermination(pool, 1, TimeUnit.MINUTES)
                    && !Thread.currentThread().isInterrupted()) {
                LOG.warn("calls to the storage are still under way after a failure");
            }
        }
    }
}
