package io.flowcut.activities.formats.export;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flowcut.activities.base.step.Daemons;
import io.flowcut.activities.base.step.Failures;
import io.flowcut.activities.base.storage.Parallel;
import io.flowcut.activities.formats.benchmark.LabelledDataset;
import io.flowcut.activities.formats.benchmark.LabelledDataset.LabelledVideo;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Converts, encodes and stores the frames of an export on all cores, and reports the progress. One thread adds the frames in their order, and waits while too
 * many are in work. The work goes on across the end of a video, since a dataset of photographs has a video for each frame.
 */
final class FramePipeline implements AutoCloseable {
    private static final int CORES = Runtime.getRuntime().availableProcessors();

    /** The copies of a frame that its work makes. */
    private static final int BYTES_PER_PIXEL = 12;

    private static final long MOST_BYTES =
            Math.min(1L << 30, Runtime.getRuntime().maxMemory() / 3);

    private final Export.Progress progress;
    private final long total;
    private final int mostFrames;
    private final ExecutorService threads;
    private final Deque<Task<?>> tasks = new ArrayDeque<>();
    private long bytes;
    private long done;

    private record Task<T>(CompletableFuture<T> result, Consumer<T> inOrder, Consumer<T> discard, long bytes) {
        void finish() throws ExecutionException, InterruptedException {
            inOrder.accept(result.get());
        }

        void drop() {
            if (!result.isCompletedExceptionally()) {
                discard.accept(result.join());
            }
        }
    }

    /** Each labelled frame of the export has to be added or skipped. */
    FramePipeline(Export export) {
        LabelledDataset dataset = export.dataset();
        progress = export.progress();
        total = dataset.videos().stream()
                .mapToLong(video -> dataset.labelledFrames(video).length)
                .sum();
        int waitingForS3 = export.target().path().isPresent() ? 0 : Parallel.REQUESTS;
        mostFrames = 2 * CORES + waitingForS3;
        threads = Executors.newFixedThreadPool(CORES + waitingForS3, Daemons.named("export-%d"));
    }

    /** Adds the work on a frame of a video. */
    void add(LabelledVideo video, Runnable work) {
        add(
                video,
                () -> {
                    work.run();
                    return video;
                },
                _ -> {},
                _ -> {});
    }

    /**
     * Adds work that has a result. It may throw the failure of an earlier frame.
     *
     * @param inOrder is given the results in the order of the frames, on the thread that adds them
     * @param discard frees a result that {@code inOrder} is not given because the export failed
     */
    <T> void add(LabelledVideo video, Supplier<T> work, Consumer<T> inOrder, Consumer<T> discard) {
        long size = (long) BYTES_PER_PIXEL * video.width() * video.height();
        tasks.addLast(new Task<>(CompletableFuture.supplyAsync(work, threads), inOrder, discard, size));
        bytes += size;
        while (tasks.size() > mostFrames || bytes > MOST_BYTES) {
            finishOldest();
        }
    }

    /** Counts a frame that needs no work. */
    void skip() {
        progress.at(++done, total);
    }

    /** Waits for all frames that were added, and throws the first failure. */
    void finish() {
        while (!tasks.isEmpty()) {
            finishOldest();
        }
    }

    private void finishOldest() {
        Task<?> task = tasks.removeFirst();
        bytes -= task.bytes();
        try {
            task.finish();
        } catch (ExecutionException e) {
            throw Failures.causeOf(e);
        } catch (InterruptedException e) {
            tasks.addFirst(task);
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
        progress.at(++done, total);
    }

    /** After a failure, the remaining work still runs: it frees the native memory of its frames, and must not write after the caller has cleaned up. */
    @Override
    public void close() {
        threads.shutdown();
        Uninterruptibles.awaitTerminationUninterruptibly(threads);
        tasks.forEach(Task::drop);
        tasks.clear();
    }
}
