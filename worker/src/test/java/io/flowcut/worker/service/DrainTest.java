package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.ActivityBoundary;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.worker.config.WorkerConfig;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.video.ChunkRequest;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoActivities;
import io.flowcut.workflows.video.VideoActivities.ChunkSearch;
import io.flowcut.workflows.video.VideoActivities.ChunksMissing;
import io.flowcut.workflows.video.VideoActivities.MatchingResult;
import io.flowcut.workflows.video.VideoActivities.ObjectsFound;
import io.flowcut.workflows.video.VideoActivities.Planned;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoRequest;
import io.flowcut.workflows.video.VideoSource;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.activity.ActivityInterface;
import io.temporal.activity.ActivityOptions;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.worker.WorkerFactory;
import io.temporal.workflow.ActivityStub;
import io.temporal.workflow.Promise;
import io.temporal.workflow.Workflow;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("slow")
class DrainTest {
    /** Looks at a video for two seconds, and knows nothing else. */
    private static final class SlowProbe implements VideoActivities {
        private final CountDownLatch begun = new CountDownLatch(1);
        private final AtomicInteger finished = new AtomicInteger();
        private final Chunk chunk;

        SlowProbe(Chunk chunk) {
            this.chunk = chunk;
        }

        @Override
        public VideoInfo probe(VideoSource source) {
            return ActivityBoundary.call(this::look);
        }

        private VideoInfo look(StepProgress progress) {
            begun.countDown();
            for (int frame = 1; frame <= 20; frame++) {
                progress.finished(frame);
                try {
                    Thread.sleep(100);
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
            finished.incrementAndGet();
            throw new IllegalArgumentException("seen");
        }

        @Override
        public int divideProbe(VideoSource source) {
            return 0;
        }

        @Override
        public StepStats probePart(VideoSource source, int part) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Planned planVideo(ChunkRequest video) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ChunksMissing findMissing(ChunkSearch search) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ObjectsFound findObjects(ChunkRequest video) {
            throw new UnsupportedOperationException();
        }

        @Override
        public StepStats findTracks(ChunkRequest video) {
            throw new UnsupportedOperationException();
        }

        @Override
        public StepStats refineMasks(ChunkRequest chunk) {
            throw new UnsupportedOperationException();
        }

        @Override
        public MatchingResult matchMasks(ChunkRequest video) {
            throw new UnsupportedOperationException();
        }

        Pipeline.Steps steps() {
            return new Pipeline.Steps(
                    new MemoryStore(), List.of(this, chunk), TaskQueues.scratch("drain"), run -> {}, () -> {});
        }
    }

    /** A chunk that takes a moment. */
    @ActivityInterface
    public interface Chunk {
        void label();
    }

    /** Has more chunks than a worker begins at a time. */
    @WorkflowInterface
    public interface Chunks {
        @WorkflowMethod
        void label();
    }

    public static final class ChunksImpl implements Chunks {
        @Override
        public void label() {
            ActivityStub any = Workflow.newUntypedActivityStub(ActivityOptions.newBuilder()
                    .setTaskQueue(TaskQueues.GPU)
                    .setStartToCloseTimeout(Duration.ofMinutes(1))
                    .build());
            List<Promise<Void>> chunks = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                chunks.add(any.executeAsync("Label", Void.class));
            }
            Promise.allOf(chunks).get();
        }
    }

    @Test
    void chunksThatWaitAreLeftToOtherWorkers() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        AtomicInteger labelled = new AtomicInteger();
        SlowProbe steps = new SlowProbe(() -> {
            begun.countDown();
            try {
                Thread.sleep(500);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            labelled.incrementAndGet();
        });
        WorkerConfig oneAtATime = new WorkerConfig(1, 30, 0, "", "");
        try (EmbeddedService service = new EmbeddedService();
                FlowCutWorker worker = new FlowCutWorker(service, oneAtATime, steps.steps(), Set.of(), full -> {})) {
            WorkerFactory others = WorkerFactory.newInstance(service.client());
            others.newWorker("test").registerWorkflowImplementationTypes(ChunksImpl.class);
            others.start();
            worker.start();
            Chunks chunks = service.client()
                    .newWorkflowStub(
                            Chunks.class,
                            WorkflowOptions.newBuilder().setTaskQueue("test").build());
            WorkflowClient.start(chunks::label);
            begun.await();

            assertThat(worker.drain(Duration.ofSeconds(20))).isEqualTo(FlowCutWorker.Drained.FINISHED);
            assertThat(labelled).hasValue(1);
            others.shutdownNow();
        }
    }

    @Test
    void aStepInWorkIsFinishedAndNotGivenToAnotherWorker() throws Exception {
        SlowProbe steps = new SlowProbe(() -> {});
        try (EmbeddedService service = new EmbeddedService();
                FlowCutWorker worker =
                        new FlowCutWorker(service, WorkerConfig.DEFAULT, steps.steps(), Set.of(), full -> {})) {
            worker.start();
            VideoWorkflow workflow = service.client()
                    .newWorkflowStub(
                            VideoWorkflow.class,
                            WorkflowOptions.newBuilder()
                                    .setTaskQueue(TaskQueues.CPU)
                                    .build());
            WorkflowClient.start(
                    workflow::labelVideo,
                    new VideoRequest(
                            new VideoSource("v", "file:/v", Optional.empty()),
                            PipelineConfig.DEFAULT,
                            Optional.empty(),
                            false,
                            Optional.empty(),
                            0,
                            Optional.empty(),
                            Optional.empty(),
                            0));
            steps.begun.await();

            assertThat(worker.idleFor(Duration.ZERO)).isFalse();
            assertThat(worker.drain(Duration.ofSeconds(20))).isEqualTo(FlowCutWorker.Drained.FINISHED);
            assertThat(steps.finished).hasValue(1);
            assertThat(worker.idleFor(Duration.ZERO)).isTrue();
        }
    }
}
