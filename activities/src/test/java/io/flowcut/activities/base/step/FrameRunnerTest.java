package io.flowcut.activities.base.step;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.FileArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class FrameRunnerTest {
    private static final StepKey KEY = StepKey.of("flow", 1).input("video");
    private static final FrameRange FRAMES = new FrameRange(20, 33);
    private static final int FRAME_BYTES = 100;

    @TempDir
    Path root;

    @AutoClose
    private final FrameWorkers oneThread = new FrameWorkers(1, Long.MAX_VALUE);

    /** Reads and computes frames as the test says, and counts. */
    private static final class Step implements FrameStep<Integer> {
        final List<Integer> read = Collections.synchronizedList(new ArrayList<>());
        final List<Integer> computed = Collections.synchronizedList(new ArrayList<>());
        final List<Integer> batches = Collections.synchronizedList(new ArrayList<>());
        final AtomicInteger computing = new AtomicInteger();
        final AtomicInteger mostComputing = new AtomicInteger();
        final AtomicBoolean closed = new AtomicBoolean();
        final AtomicBoolean usedAfterClose = new AtomicBoolean();
        IntConsumer onRead = frame -> {};
        IntConsumer onCompute = frame -> {};
        boolean sideBySide = true;
        int batch = 1;
        int place;

        @Override
        public Integer read(int frame) {
            onRead.accept(frame);
            read.add(frame);
            return frame;
        }

        @Override
        public List<byte[]> compute(List<Integer> frames) {
            mostComputing.accumulateAndGet(computing.incrementAndGet(), Math::max);
            usedAfterClose.compareAndSet(false, closed.get());
            batches.add(frames.size());
            try {
                List<byte[]> records = new ArrayList<>();
                for (int frame : frames) {
                    onCompute.accept(frame);
                    computed.add(frame);
                    records.add(record(frame));
                }
                return records;
            } finally {
                usedAfterClose.compareAndSet(false, closed.get());
                computing.decrementAndGet();
            }
        }

        @Override
        public long bytes() {
            return FRAME_BYTES;
        }

        @Override
        public int batch() {
            return batch;
        }

        @Override
        public boolean sideBySide() {
            return sideBySide;
        }

        @Override
        public int place() {
            return place;
        }

        @Override
        public void close() {
            closed.set(true);
        }
    }

    private static byte[] record(int frame) {
        return ("frame " + frame).getBytes(UTF_8);
    }

    private StepStats run(Path folder, Step step, FrameWorkers workers, StepProgress progress) {
        return new FrameRunner(workers).run(KEY, FRAMES, () -> step, new FileArtifactStore(folder), progress);
    }

    private StepStats run(Step step, FrameWorkers workers) {
        return run(root, step, workers, new FakeProgress(1));
    }

    private void assertOutput(StepStats result) {
        assertThat(result.computed() + result.reused()).isEqualTo(FRAMES.size());
        try (Records records = Records.open(new FileArtifactStore(root), KEY)) {
            for (int frame = FRAMES.first(); frame < FRAMES.end(); frame++) {
                assertThat(records.next()).isEqualTo(record(frame));
            }
        }
    }

    private static void assertTidy(Step step, FrameWorkers workers) {
        assertThat(workers.used()).isZero();
        assertThat(step.closed).isTrue();
        assertThat(step.computing).hasValue(0);
        assertThat(step.usedAfterClose).isFalse();
    }

    private void assertNoFiles() throws IOException {
        try (var files = Files.walk(root)) {
            assertThat(files.filter(Files::isRegularFile)).isEmpty();
        }
    }

    @Test
    void computesEveryFrameOnceAndThenReuses() {
        Step step = new Step();
        FakeProgress progress = new FakeProgress(1);
        StepStats result = run(root, step, oneThread, progress);
        assertOutput(result);
        assertThat(step.computed).hasSize(FRAMES.size());
        assertThat(progress.reported).hasSize(FRAMES.size()).isSorted().endsWith(FRAMES.size());
        assertThat(result.step()).isEqualTo("flow");
        assertThat(result.computed()).isEqualTo(FRAMES.size());
        assertThat(result.reused()).isZero();
        assertThat(result.seconds()).isPositive();

        Step second = new Step();
        StepStats again = run(second, oneThread);
        assertThat(again.computed()).isZero();
        assertThat(again.reused()).isEqualTo(FRAMES.size());
        assertThat(second.read).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "5, 1", "2, 3", "3, 100"})
    void recordsComeInOrderWhateverTheThreads(int threads, int batch) {
        Step step = new Step();
        step.batch = batch;
        // The first frames take longest.
        step.onCompute = frame -> {
            for (int i = 0; i < (40 - frame) * 20_000; i++) {
                Thread.onSpinWait();
            }
        };
        try (FrameWorkers workers = new FrameWorkers(threads, 1000)) {
            assertOutput(run(step, workers));
            assertTidy(step, workers);
        }
        assertThat(step.read).isSorted().hasSize(FRAMES.size());
        assertThat(step.computed).hasSize(FRAMES.size());
        assertThat(step.mostComputing.get()).isLessThanOrEqualTo(threads);
    }

    @Test
    void framesAreComputedSideBySideWhileOthersAreRead() {
        Step step = new Step();
        // Passes when two frames of twelve are at it, and a third one is read meanwhile.
        CyclicBarrier two = new CyclicBarrier(2);
        CountDownLatch third = new CountDownLatch(3);
        step.onRead = frame -> third.countDown();
        step.onCompute = frame -> {
            if (frame < 32) {
                await(third);
                await(two);
            }
        };
        try (FrameWorkers workers = new FrameWorkers(2, 1000)) {
            assertOutput(run(step, workers));
            assertTidy(step, workers);
        }
        assertThat(step.mostComputing).hasValue(2);
    }

    @Test
    void whatMayNotRunSideBySideRunsAloneAndIsReadAhead() {
        Step step = new Step();
        step.sideBySide = false;
        CountDownLatch ahead = new CountDownLatch(2);
        step.onRead = frame -> ahead.countDown();
        step.onCompute = frame -> await(ahead);
        try (FrameWorkers workers = new FrameWorkers(3, 1000)) {
            assertOutput(run(step, workers));
            assertTidy(step, workers);
        }
        assertThat(step.mostComputing).hasValue(1);
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void await(CyclicBarrier barrier) {
        try {
            barrier.await(60, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void laterStepsComeFirst() throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(3);
        List<Integer> order = Collections.synchronizedList(new ArrayList<>());
        try (FrameWorkers workers = new FrameWorkers(1, 10_000)) {
            CountDownLatch busy = new CountDownLatch(1);
            CountDownLatch release = new CountDownLatch(1);
            Step first = new Step();
            first.onCompute = frame -> {
                busy.countDown();
                await(release);
            };
            List<Future<StepStats>> results = new ArrayList<>();
            results.add(callers.submit(() -> run(root.resolve("first"), first, workers, new FakeProgress(1))));
            await(busy);
            for (int place = 0; place < 3; place += 2) {
                int own = place;
                Step step = new Step();
                step.place = place;
                step.onCompute = frame -> order.add(own);
                results.add(callers.submit(() -> run(root.resolve("step" + own), step, workers, new FakeProgress(1))));
                while (step.read.size() < 2) {
                    Thread.onSpinWait();
                }
            }
            release.countDown();
            for (Future<StepStats> result : results) {
                result.get(60, TimeUnit.SECONDS);
            }
        } finally {
            callers.shutdownNow();
        }
        assertThat(order).startsWith(2, 2).contains(0);
    }

    /** A failure at each frame in turn, while it is read and while it is computed. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailureLeavesNothing(boolean whileReading) throws IOException {
        for (int failing = FRAMES.first(); failing < FRAMES.end(); failing++) {
            int at = failing;
            Step step = new Step();
            IntConsumer fail = frame -> {
                if (frame == at) {
                    throw FlowCutException.badInput("video", "frame " + frame);
                }
            };
            step.onRead = whileReading ? fail : step.onRead;
            step.onCompute = whileReading ? step.onCompute : fail;
            try (FrameWorkers workers = new FrameWorkers(2, 1000)) {
                assertThatThrownBy(() -> run(step, workers)).hasMessage("video: frame " + at);
                assertTidy(step, workers);
            }
            assertNoFiles();
        }
        assertOutput(run(new Step(), oneThread));
    }

    @Test
    void afterMemoryRanOutTheNextAttemptComputesHalfAsManyFramesTogether() {
        Step greedy = new Step();
        greedy.batch = 4;
        greedy.onCompute = frame -> {
            if (frame == 27) {
                throw new OutOfMemoryError("Java heap space");
            }
        };
        try (FrameWorkers workers = new FrameWorkers(2, 1000)) {
            assertThatThrownBy(() -> run(greedy, workers))
                    .isInstanceOf(FlowCutException.class)
                    .hasMessage("step flow, frames 20 to 32: out of memory: Java heap space")
                    .extracting(e -> ((FlowCutException) e).type())
                    .isEqualTo(ErrorType.OUT_OF_MEMORY);
            assertTidy(greedy, workers);
        }
        Step next = new Step();
        next.batch = 4;
        assertOutput(run(root, next, oneThread, new FakeProgress(2)));
        assertThat(next.batches).containsExactly(2, 2, 2, 2, 2, 2, 1);
    }

    @ParameterizedTest
    @EnumSource(StepStoppedException.Reason.class)
    void aStopLeavesNothingButAProcessThatIsAboutToEndFinishesItsChunk(StepStoppedException.Reason reason)
            throws IOException {
        Step step = new Step();
        FakeProgress stopping = new FakeProgress(1, frames -> {
            if (frames >= 4) {
                throw new StepStoppedException(reason, "stop");
            }
        });
        try (FrameWorkers workers = new FrameWorkers(2, 1000)) {
            if (reason == StepStoppedException.Reason.DRAINING) {
                assertOutput(run(root, step, workers, stopping));
            } else {
                assertThatThrownBy(() -> run(root, step, workers, stopping)).isInstanceOf(StepStoppedException.class);
                assertThat(step.computed.size()).isLessThan(FRAMES.size());
                assertNoFiles();
            }
            assertTidy(step, workers);
        }
    }

    @Test
    void aLongChunkContinuesAfterTheFramesThatStoppedWorkersHadRead() throws IOException {
        FrameRunner runner = new FrameRunner(oneThread);
        FileArtifactStore store = new FileArtifactStore(root);
        FakeProgress stopping = new FakeProgress(1, frames -> {
            throw new StepStoppedException(StepStoppedException.Reason.DRAINING, "stop");
        });
        Step step = new Step();
        step.batch = 2;
        for (int worker = 0; worker < 2; worker++) {
            step.closed.set(false);
            assertThatThrownBy(() -> runner.runResuming(KEY, FRAMES, () -> step, store, stopping, record -> {}))
                    .isInstanceOfSatisfying(
                            StepStoppedException.class,
                            e -> assertThat(e.reason()).isEqualTo(StepStoppedException.Reason.DRAINING));
            assertThat(store.has(KEY.hex())).isFalse();
        }
        step.closed.set(false);

        List<byte[]> resumed = new ArrayList<>();
        List<byte[]> stored = new ArrayList<>();

        StepStats result = runner.runResuming(KEY, FRAMES, () -> step, store, new FakeProgress(1), resumed::add);
        runner.runResuming(KEY, FRAMES, () -> step, store, new FakeProgress(1), stored::add);

        assertOutput(result);
        assertThat(result.reused()).isEqualTo(8);
        assertThat(resumed)
                .containsExactlyElementsOf(stored)
                .containsExactlyElementsOf(IntStream.range(FRAMES.first(), FRAMES.end())
                        .mapToObj(FrameRunnerTest::record)
                        .toList());
        assertThat(step.computed).hasSize(FRAMES.size()).doesNotHaveDuplicates();
        assertTidy(step, oneThread);
    }

    @Test
    void aLongChunkKeepsWhatItHadFinishedBeforeItsModelCrashed() throws IOException {
        FrameRunner runner = new FrameRunner(oneThread);
        FileArtifactStore store = new FileArtifactStore(root);
        Step crashing = new Step();
        crashing.onCompute = frame -> {
            if (frame == FRAMES.first() + 5) {
                throw new FlowCutException(ErrorType.MODEL_CRASHED, "SIGSEGV");
            }
        };
        assertThatThrownBy(
                        () -> runner.runResuming(KEY, FRAMES, () -> crashing, store, new FakeProgress(1), record -> {}))
                .hasMessage("SIGSEGV");

        StepStats result = runner.runResuming(KEY, FRAMES, Step::new, store, new FakeProgress(2), record -> {});

        assertOutput(result);
        assertThat(result.reused()).isEqualTo(5);
    }

    @Test
    void aReadThatAnInterruptBreaksIsAStopAndNoBadInput() {
        Step step = new Step();
        step.onRead = frame -> {
            Thread.currentThread().interrupt();
            throw FlowCutException.badInput("frame " + frame, "cannot be read");
        };
        try {
            assertThatThrownBy(() -> run(step, oneThread))
                    .isInstanceOfSatisfying(
                            StepStoppedException.class,
                            e -> assertThat(e.reason()).isEqualTo(StepStoppedException.Reason.INTERRUPTED));
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertTidy(step, oneThread);
    }

    @Test
    void anInterruptEndsTheWaitForAFrameAndForMemory() throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(2);
        try (FrameWorkers workers = new FrameWorkers(2, 3 * FRAME_BYTES)) {
            CountDownLatch computing = new CountDownLatch(2);
            CountDownLatch release = new CountDownLatch(1);
            Step slow = new Step();
            slow.onCompute = frame -> {
                computing.countDown();
                await(release);
            };
            Future<StepStats> first = callers.submit(() -> run(slow, workers));
            await(computing);
            while (workers.used() < 3 * FRAME_BYTES) {
                Thread.onSpinWait();
            }
            Step hungry = new Step();
            Thread[] caller = new Thread[1];
            CountDownLatch begun = new CountDownLatch(1);
            Future<Boolean> second = callers.submit(() -> {
                caller[0] = Thread.currentThread();
                begun.countDown();
                try {
                    run(root.resolve("other"), hungry, workers, new FakeProgress(1));
                    return false;
                } catch (StepStoppedException e) {
                    return e.reason() == StepStoppedException.Reason.INTERRUPTED && Thread.interrupted();
                }
            });
            await(begun);
            while (workers.waiting() == 0) {
                Thread.onSpinWait();
            }
            caller[0].interrupt();
            assertThat(second.get(60, TimeUnit.SECONDS)).isTrue();
            assertThat(hungry.read).isEmpty();
            assertThat(hungry.closed).isTrue();

            release.countDown();
            assertOutput(first.get(60, TimeUnit.SECONDS));
            assertTidy(slow, workers);
        } finally {
            callers.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, FRAME_BYTES, 2 * FRAME_BYTES + 50, 100 * FRAME_BYTES})
    void chunksTogetherStayBelowTheLimit(int limit) throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(4);
        try (FrameWorkers workers = new FrameWorkers(3, limit)) {
            List<Future<StepStats>> results = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                Path folder = root.resolve("chunk" + i);
                results.add(callers.submit(() -> run(folder, new Step(), workers, new FakeProgress(1))));
            }
            for (Future<StepStats> result : results) {
                assertThat(result.get(100, TimeUnit.SECONDS).computed()).isEqualTo(FRAMES.size());
            }
            // A frame that is larger than all of it is worked on alone.
            assertThat(workers.peak()).isBetween((long) FRAME_BYTES, (long) Math.max(FRAME_BYTES, limit));
            assertThat(workers.used()).isZero();
        } finally {
            callers.shutdownNow();
        }
    }

    @Test
    void aStepMustMakeARecordOfEveryFrame() {
        FrameStep<Integer> lazy = new FrameStep<>() {
            @Override
            public Integer read(int frame) {
                return frame;
            }

            @Override
            public List<byte[]> compute(List<Integer> frames) {
                return List.of();
            }

            @Override
            public long bytes() {
                return 1;
            }

            @Override
            public void close() {}
        };
        FrameRunner runner = new FrameRunner(oneThread);
        assertThatThrownBy(() -> runner.run(KEY, FRAMES, () -> lazy, new FileArtifactStore(root), new FakeProgress(1)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("0 records for 1 frames");
    }

    @Test
    void aStepThatIsRunWholeLeavesNothingWhenItsProcessEndsAndIsReusedWhenItIsDone() {
        FrameWorkers workers = oneThread;
        FrameRunner runner = new FrameRunner(workers);
        FileArtifactStore store = new FileArtifactStore(root);
        Function<IntConsumer, List<byte[]>> step = finished -> {
            finished.accept(0);
            return IntStream.range(FRAMES.first(), FRAMES.end())
                    .mapToObj(frame -> new byte[] {(byte) frame})
                    .toList();
        };
        FakeProgress ending = new FakeProgress(1, frames -> {
            throw new StepStoppedException(StepStoppedException.Reason.DRAINING, "ends");
        });

        assertThatThrownBy(() -> runner.runWhole(KEY, FRAMES, 100, "calls", step, store, ending))
                .isInstanceOf(StepStoppedException.class);
        assertThat(workers.used()).isZero();
        assertThat(runner.runWhole(KEY, FRAMES, 100, "calls", step, store, new FakeProgress(1))
                        .computed())
                .isEqualTo(13);
        assertThat(runner.runWhole(KEY, FRAMES, 100, "calls", step, store, ending)
                        .reused())
                .isEqualTo(13);
        try (ChunkedRecords records =
                new ChunkedRecords(32, store, List.of(FRAMES, FRAMES), chunk -> chunk, chunk -> KEY)) {
            assertThat(records.next()).containsExactly(32);
            assertThat(records.next()).containsExactly(20);
        }
    }

    @Test
    @Tag("slow")
    void partsThatWaitForMemoryGiveSignsOfLife() {
        try (FrameWorkers workers = new FrameWorkers(1, FRAME_BYTES)) {
            AtomicBoolean taken = new AtomicBoolean(workers.tryAcquire(FRAME_BYTES));
            assertThat(taken).isTrue();
            List<byte[]> records = new ArrayList<>();

            new FrameRunner(workers).runParts(new Step(), 2, 1, records::add, () -> {
                if (taken.getAndSet(false)) {
                    workers.release(FRAME_BYTES);
                }
            });

            assertThat(records).containsExactly(record(0), record(1));
        }
    }
}
