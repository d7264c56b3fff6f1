package io.flowcut.workflows.testing;

import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.config.ChunkConfig;
import io.flowcut.workflows.config.DatasetConfig;
import io.flowcut.workflows.config.FeaturesConfig;
import io.flowcut.workflows.config.FixedConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.config.PredictionConfig;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.dataset.DatasetResult;
import io.flowcut.workflows.request.AssembleDatasetImpl;
import io.flowcut.workflows.request.LabelVideosImpl;
import io.flowcut.workflows.request.SelectClipsImpl;
import io.flowcut.workflows.request.SelfTrainImpl;
import io.flowcut.workflows.request.TrainModelImpl;
import io.flowcut.workflows.tracking.TrackJobImpl;
import io.flowcut.workflows.upgrade.RefusedSteps;
import io.flowcut.workflows.video.VideoWorkflow;
import io.flowcut.workflows.video.VideoWorkflowImpl;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.common.WorkflowExecutionHistory;
import io.temporal.common.interceptors.WorkerInterceptor;
import io.temporal.testing.TestEnvironmentOptions;
import io.temporal.testing.TestWorkflowEnvironment;
import io.temporal.testing.WorkflowReplayer;
import io.temporal.worker.Worker;
import io.temporal.worker.WorkerFactoryOptions;
import io.temporal.worker.WorkerOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The workflows and faked activities on the two task queues of a test server. */
public final class LabellingWorkers {
    /** Hosts that a chunk loses before it goes to the last resort. */
    public static final int MOST_PREEMPTIONS = 3;

    private final TestWorkflowEnvironment environment;
    private final FakeRequests requests;

    private LabellingWorkers(TestWorkflowEnvironment environment, FakeRequests requests) {
        this.environment = environment;
        this.requests = requests;
    }

    /**
     * Options of a worker whose workflow threads are never taken for deadlocked: on a loaded machine one may well wait
     * longer for a processor than the second that is the default.
     */
    public static WorkerOptions.Builder patient() {
        return WorkerOptions.newBuilder()
                .setDefaultDeadlockDetectionTimeout(Duration.ofMinutes(1).toMillis());
    }

    /**
     * Starts workers that see a cancellation within 50 ms.
     *
     * @param more activities beside the steps
     */
    public static LabellingWorkers start(TestWorkflowEnvironment environment, FakeSteps steps, Object... more) {
        return start(environment, new FakeRequests(), steps, more);
    }

    /** Starts workers that open and publish jobs in the given way. */
    public static LabellingWorkers start(
            TestWorkflowEnvironment environment, FakeRequests requests, FakeSteps steps, Object... more) {
        WorkerOptions options = patient()
                .setMaxHeartbeatThrottleInterval(Duration.ofMillis(50))
                .setDefaultHeartbeatThrottleInterval(Duration.ofMillis(50))
                .build();
        Worker cpu = environment.newWorker(TaskQueues.CPU, options);
        cpu.registerWorkflowImplementationTypes(VideoWorkflowImpl.class, LabelVideosImpl.class, SelectClipsImpl.class);
        cpu.registerActivitiesImplementations(steps, requests);
        cpu.registerActivitiesImplementations(more);
        for (String queue : List.of(TaskQueues.GPU, TaskQueues.ON_DEMAND, FakeSteps.HOST)) {
            Worker worker = environment.newWorker(queue, options);
            worker.registerActivitiesImplementations(steps);
            worker.registerActivitiesImplementations(more);
        }
        environment.start();
        return new LabellingWorkers(environment, requests);
    }

    public WorkflowClient client() {
        return environment.getWorkflowClient();
    }

    public VideoWorkflow video(String workflowId) {
        return client().newWorkflowStub(VideoWorkflow.class, options(workflowId));
    }

    public LabellingJob job(String workflowId) {
        return client().newWorkflowStub(LabellingJob.class, options(workflowId));
    }

    /** Runs a job, and returns the labels that it published. */
    public DatasetResult label(String workflowId, DatasetRequest request) {
        job(workflowId).label(request);
        return requests.published();
    }

    /** Waits for a job that was started, and returns the labels that it published. */
    public DatasetResult result(LabellingJob job) {
        WorkflowStub.fromTyped(job).getResult(LabelResult.class);
        return requests.published();
    }

    private static WorkflowOptions options(String workflowId) {
        return WorkflowOptions.newBuilder()
                .setTaskQueue(TaskQueues.CPU)
                .setWorkflowId(workflowId)
                .build();
    }

    /** A test server whose workflows offer refused steps again, as those of the program do. */
    public static TestWorkflowEnvironment environment(WorkerInterceptor... more) {
        WorkerInterceptor[] all =
                Stream.concat(Stream.of(new RefusedSteps()), Stream.of(more)).toArray(WorkerInterceptor[]::new);
        return TestWorkflowEnvironment.newInstance(TestEnvironmentOptions.newBuilder()
                .setWorkerFactoryOptions(WorkerFactoryOptions.newBuilder()
                        .setWorkerInterceptors(all)
                        .build())
                .build());
    }

    /** Replays a history on today's workflows; throws when they do anything else. */
    public static void replay(WorkflowExecutionHistory history) throws Exception {
        try (TestWorkflowEnvironment environment = environment()) {
            Worker worker = environment.newWorker(TaskQueues.CPU, patient().build());
            worker.registerWorkflowImplementationTypes(
                    VideoWorkflowImpl.class,
                    SelectClipsImpl.class,
                    AssembleDatasetImpl.class,
                    SelfTrainImpl.class,
                    TrainModelImpl.class,
                    TrackJobImpl.class,
                    LabelVideosImpl.class);
            WorkflowReplayer.replayWorkflowExecution(history, worker);
        }
    }

    /** A configuration with chunks of the given size. */
    public static PipelineConfig config(int chunkFrames, int chunkParallelism, DatasetConfig dataset) {
        PipelineConfig d = PipelineConfig.DEFAULT;
        ChunkConfig chunk = new ChunkConfig(chunkFrames, chunkParallelism, 30, MOST_PREEMPTIONS);
        return new PipelineConfig(
                chunk,
                d.flow(),
                d.features(),
                d.ncut(),
                d.crf(),
                d.matching(),
                d.prediction(),
                dataset,
                d.outline(),
                d.footage(),
                d.classes(),
                d.instances(),
                d.detector(),
                d.prompts(),
                FixedConfig.DEFAULT);
    }

    /** Settings with a network that describes tokens. */
    public static PipelineConfig withNetwork(PipelineConfig c) {
        FeaturesConfig features = new FeaturesConfig("dino", c.features().size(), /* flowImage= */ false);
        return new PipelineConfig(
                c.chunk(),
                c.flow(),
                features,
                c.ncut(),
                c.crf(),
                c.matching(),
                c.prediction(),
                c.dataset(),
                c.outline(),
                c.footage(),
                c.classes(),
                c.instances(),
                c.detector(),
                c.prompts(),
                FixedConfig.DEFAULT);
    }

    /** Settings with a trained model. */
    public static PipelineConfig predicting(PipelineConfig c) {
        PredictionConfig model = new PredictionConfig("/models/m", 1, 0.3, 0);
        return new PipelineConfig(
                c.chunk(),
                c.flow(),
                c.features(),
                c.ncut(),
                c.crf(),
                c.matching(),
                model,
                c.dataset(),
                c.outline(),
                c.footage(),
                c.classes(),
                c.instances(),
                c.detector(),
                c.prompts(),
                FixedConfig.DEFAULT);
    }

    public static DatasetRequest request(int videos, DatasetConfig dataset) {
        return request(videos, 2, dataset);
    }

    public static DatasetRequest request(int videos, int chunkParallelism, DatasetConfig dataset) {
        return new DatasetRequest(
                "set",
                FakeSteps.ref("manifest"),
                videos,
                config(16, chunkParallelism, dataset),
                "file:/out",
                false,
                Optional.empty(),
                "",
                0,
                Optional.empty());
    }

    /** The histories of all runs of a workflow, in order, from the given first run on. */
    public List<WorkflowExecutionHistory> runs(String workflowId, String firstRunId) {
        List<WorkflowExecutionHistory> runs = new ArrayList<>();
        String run = firstRunId;
        while (!run.isEmpty()) {
            WorkflowExecutionHistory history = client().fetchHistory(workflowId, run);
            runs.add(history);
            HistoryEvent last = history.getEvents().getLast();
            run = last.getWorkflowExecutionContinuedAsNewEventAttributes().getNewExecutionRunId();
        }
        return runs;
    }

    /** Waits, at most 30 seconds of real time, until something has happened. */
    public static void await(BooleanSupplier happened) {
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!happened.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("did not happen within 30 s");
            }
            pause();
        }
    }

    /** A short rest of a polling loop. */
    public static void pause() {
        try {
            Thread.sleep(10);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
