package io.flowcut.activities.base.step;

import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.commons.lang3.function.FailableConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a step over the frames of a chunk. An output that is there already is taken as it is. Otherwise the calling thread
 * reads frames ahead and writes records behind, while the process's {@link FrameWorkers} compute those in between. Records
 * come out in the order of the frames, and each frame is computed for itself, so that results do not depend on the number of
 * threads. What ends early leaves nothing, unless it is {@linkplain #runResuming a long chunk}.
 */
public record FrameRunner(FrameWorkers workers) {
    private static final Logger log = LoggerFactory.getLogger(FrameRunner.class);

    /**
     * @param steps opens the step; not called when the output is there
     * @throws FlowCutException of type OutOfMemory when memory ran out; the next attempt computes half as many frames
     *     together
     * @throws StepStoppedException when the progress says to stop, or the thread was interrupted. A process that is about to
     *     end finishes its chunk
     */
    public <I> StepStats run(
            StepKey key,
            FrameRange frames,
            Supplier<? extends FrameStep<I>> steps,
            RecordStore store,
            StepProgress progress) {
        return unlessStored(key, frames, store, (out, time) -> {
            try (FrameStep<I> step = steps.get();
                    Chunk<I> chunk = new Chunk<>(step, frames, progress.attempt())) {
                chunk.handTo(
                        record -> Records.append(out, record),
                        written -> progress.done(new StepStats(key.step(), written, 0, time.seconds())));
            }
            return 0;
        });
    }

    /**
     * Like {@link #run}, for a chunk that may take minutes. It stores {@link ChunkCheckpoints} on the way, and begins after those of earlier attempts. A process
     * that is about to end finishes only the frames that it has read.
     *
     * @param reader gets every record in order, as soon as it is computed or read from the store
     */
    public <I> StepStats runResuming(
            StepKey key,
            FrameRange frames,
            Supplier<? extends FrameStep<I>> steps,
            RecordStore store,
            StepProgress progress,
            FailableConsumer<byte[], IOException> reader)
            throws IOException {
        StepStats stats = unlessStored(key, frames, store, (out, time) -> {
            ChunkCheckpoints checkpoints = new ChunkCheckpoints(store, key, frames, progress);
            FailableConsumer<byte[], IOException> output = reader.andThen(record -> Records.append(out, record));
            FrameRange left = checkpoints.replay(output);
            try (FrameStep<I> step = steps.get();
                    Chunk<I> chunk = new Chunk<>(step, left, progress.attempt())) {
                chunk.stopsEarly = true;
                chunk.handTo(output.andThen(checkpoints::add), written -> checkpoints.report(time.seconds()));
            } catch (FlowCutException e) {
                if (e.type().retryable() && e.type() != ErrorType.STORAGE) {
                    checkpoints.saveBeforeRetry(time.seconds());
                }
                throw e;
            }
            checkpoints.requireComplete();
            return left.first() - frames.first();
        });
        // A checkpoint never has the last frame, so the output was there.
        if (stats.computed() == 0) {
            Records.forEach(store, key, frames.size(), reader);
        }
        return stats;
    }

    /** Writes the records of a chunk. */
    private interface Writer {
        /** Returns how many of them earlier attempts had computed. */
        int write(OutputStream out, SharedTime.Share time) throws IOException;
    }

    private static StepStats unlessStored(StepKey key, FrameRange frames, RecordStore store, Writer writer) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            AtomicInteger reused = new AtomicInteger(frames.size());
            if (!store.has(key.hex())) {
                store.write(key.hex(), out -> reused.set(writer.write(out, time)));
            }
            return new StepStats(key.step(), frames.size() - reused.get(), reused.get(), time.seconds());
        } catch (OutOfMemoryError e) {
            throw outOfMemory(key, frames, e);
        }
    }

    /**
     * Runs a step that needs all of its frames at once, on the calling thread. It takes too long for a process that is about to end.
     *
     * @param bytes memory that it takes, which is waited for
     * @param counted what users are told that it does, such as "calls of the network"
     * @param step gives a record for each frame, and tells before each of these how many are finished
     * @throws FlowCutException as {@link #run}
     */
    public StepStats runWhole(
            StepKey key,
            FrameRange frames,
            long bytes,
            String counted,
            Function<IntConsumer, List<byte[]>> step,
            RecordStore store,
            StepProgress progress) {
        if (store.has(key.hex())) {
            return new StepStats(key.step(), 0, frames.size(), 0);
        }
        acquire(bytes, () -> progress.finished(0));
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            AtomicLong calls = new AtomicLong();
            List<byte[]> records = step.apply(done -> progress.done(
                    new StepStats(key.step(), done, 0, time.seconds()), new Work(counted, calls.incrementAndGet(), 0)));
            Records.write(store, key.hex(), records);
            progress.stored();
            return new StepStats(key.step(), frames.size(), 0, time.seconds());
        } catch (OutOfMemoryError e) {
            throw outOfMemory(key, frames, e);
        } finally {
            workers.release(bytes);
        }
    }

    /**
     * Computes all parts of a video, which take the place of frames, and hands their records over in order.
     *
     * @param attempt from 1: each computes half as many parts together
     * @param records called by this thread
     * @param alive run now and then, also while it waits for memory
     * @throws StepStoppedException when the thread was interrupted
     */
    public <I> void runParts(FrameStep<I> step, int parts, int attempt, Consumer<byte[]> records, Runnable alive) {
        try (Chunk<I> chunk = new Chunk<>(step, new FrameRange(0, parts), attempt)) {
            chunk.handTo(records::accept, written -> alive.run());
        }
    }

    private static FlowCutException outOfMemory(StepKey key, FrameRange frames, OutOfMemoryError e) {
        String where = "step " + key.step() + ", frames " + frames.first() + " to " + (frames.end() - 1);
        return new FlowCutException(ErrorType.OUT_OF_MEMORY, where + ": out of memory: " + e.getMessage(), e);
    }

    /** @param alive run while it waits, which may be for minutes behind a step that is run whole */
    private void acquire(long bytes, Runnable alive) {
        try {
            while (!workers.acquire(bytes, Duration.ofSeconds(5))) {
                alive.run();
            }
        } catch (InterruptedException e) {
            throw StepStoppedException.interrupted();
        }
    }

    /** The frames of a chunk on their way. */
    private final class Chunk<I> implements AutoCloseable {
        private final FrameStep<I> step;
        private final FrameRange frames;
        private final int batchSize;
        private final Deque<Batch<I>> batches = new ArrayDeque<>();
        private int next;
        private int last;

        /** Whether it reads no further frames once its process is about to end. */
        private boolean stopsEarly;

        Chunk(FrameStep<I> step, FrameRange frames, int attempt) {
            this.step = step;
            this.frames = frames;
            batchSize = Math.max(1, step.batch() >> Math.min(attempt - 1, 30));
            next = frames.first();
            last = frames.end() - 1;
        }

        /** @param progress told how many frames are written */
        <E extends Exception> void handTo(FailableConsumer<byte[], E> records, IntConsumer progress) throws E {
            for (int written = 0; frames.first() + written <= last; ) {
                int soFar = written;
                readAhead(() -> report(progress, soFar));
                if (batches.isEmpty()) {
                    return;
                }
                Batch<I> batch = batches.getFirst();
                for (byte[] record : batch.await()) {
                    // Before the write, which an interrupted thread cannot do.
                    if (Thread.currentThread().isInterrupted()) {
                        throw StepStoppedException.interrupted();
                    }
                    records.accept(record);
                    written++;
                }
                batches.removeFirst();
                workers.release(batch.bytes);
                handOver();
                report(progress, written);
            }
        }

        private void report(IntConsumer progress, int written) {
            try {
                progress.accept(written);
            } catch (StepStoppedException e) {
                if (e.reason() != StepStoppedException.Reason.DRAINING) {
                    throw e;
                }
                if (stopsEarly) {
                    last = Math.min(last, next - 1);
                }
            }
        }

        /** Reads while there is room, at least what is written next. */
        private void readAhead(Runnable alive) {
            while (batches.size() <= workers.threads() && next <= last) {
                int end = Math.min(last + 1, next + batchSize);
                long bytes = step.bytes() * (end - next);
                if (batches.isEmpty()) {
                    acquire(bytes, alive);
                    if (next > last) {
                        workers.release(bytes);
                        return;
                    }
                } else if (!workers.tryAcquire(bytes)) {
                    return;
                }
                Batch<I> batch = new Batch<>(step, next, bytes);
                batches.addLast(batch);
                try {
                    for (; next < end; next++) {
                        batch.inputs.add(step.read(next));
                    }
                } catch (RuntimeException | Error e) {
                    // It comes to the caller in its turn, after the frames before.
                    batch.fail(e);
                    next = frames.end();
                }
                handOver();
            }
        }

        /** Hands batches to the workers, in order: one at a time where they may not be computed side by side. */
        private void handOver() {
            for (Batch<I> batch : batches) {
                if (!batch.handedOver) {
                    batch.handedOver = true;
                    try {
                        workers.execute(step.place(), batch);
                    } catch (RejectedExecutionException e) {
                        batch.fail(new StepStoppedException(StepStoppedException.Reason.INTERRUPTED, e));
                    }
                }
                if (!step.sideBySide() && !batch.records.isDone()) {
                    return;
                }
            }
        }

        /** Drops what has not begun and waits for what has. */
        @Override
        public void close() {
            for (Batch<I> batch : batches) {
                batch.drop();
                workers.release(batch.bytes);
            }
        }
    }

    /** Frames that are computed together. */
    private static final class Batch<I> implements Runnable {
        private final FrameStep<I> step;
        private final int first;
        private final long bytes;
        private final List<I> inputs = new ArrayList<>();
        private final AtomicBoolean claimed = new AtomicBoolean();
        private final CompletableFuture<List<byte[]>> records = new CompletableFuture<>();
        private boolean handedOver;

        Batch(FrameStep<I> step, int first, long bytes) {
            this.step = step;
            this.first = first;
            this.bytes = bytes;
        }

        @Override
        public void run() {
            if (!claimed.compareAndSet(false, true)) {
                return;
            }
            try {
                List<byte[]> computed = step.compute(inputs);
                if (computed.size() != inputs.size()) {
                    throw new IllegalStateException(computed.size() + " records for " + inputs.size() + " frames");
                }
                log.debug("computed {} {} to {}", step.unit(), first, first + computed.size() - 1);
                records.complete(computed);
            } catch (RuntimeException | Error e) {
                records.completeExceptionally(e);
            } finally {
                // They may go while the records wait.
                inputs.clear();
            }
        }

        void fail(Throwable cause) {
            if (claimed.compareAndSet(false, true)) {
                handedOver = true;
                records.completeExceptionally(cause);
            }
        }

        List<byte[]> await() {
            // A future that is done overlooks an interrupt, which may be why the frames could not be read.
            if (Thread.currentThread().isInterrupted()) {
                throw StepStoppedException.interrupted();
            }
            try {
                return records.get();
            } catch (InterruptedException e) {
                throw StepStoppedException.interrupted();
            } catch (ExecutionException e) {
                throw Failures.causeOf(e);
            }
        }

        /** Makes sure that the frames are not computed, or not any more. */
        void drop() {
            if (!claimed.compareAndSet(false, true)) {
                // It waits also when interrupted: what the frames are read from is closed next.
                records.exceptionally(failure -> List.of()).join();
            }
        }
    }
}
