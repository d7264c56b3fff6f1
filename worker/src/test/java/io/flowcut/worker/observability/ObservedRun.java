package io.flowcut.worker.observability;

import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.base.storage.StorageOptions;
import io.flowcut.activities.output.StagingFolder;
import io.flowcut.worker.config.ConfigLoader;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.request.RequestPipeline;
import io.flowcut.worker.service.Pipeline.Steps;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.dataset.DatasetRequest;
import io.flowcut.workflows.request.LabelVideosImpl;
import io.flowcut.workflows.request.RequestActivities.OpenedLabels;
import io.flowcut.workflows.video.VideoWorkflowImpl;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.common.interceptors.WorkerInterceptor;
import io.temporal.serviceclient.WorkflowServiceStubs;
import io.temporal.serviceclient.WorkflowServiceStubsOptions;
import io.temporal.testserver.TestServer;
import io.temporal.worker.Worker;
import io.temporal.worker.WorkerFactory;
import io.temporal.worker.WorkerFactoryOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A real labelling run of two generated clips and one that is not there, watched by an {@link Observability}. */
final class ObservedRun {
    static final int FRAMES = 6;

    private ObservedRun() {}

    /** Labels; everything is written below the folder. */
    static LabelResult label(Path folder, Observability observability) {
        FlowCutConfig config =
                new ConfigLoader(Map.of()).load(Optional.empty(), List.of("crf.iterations=2", "chunk.frames=4"));
        StorageOptions options =
                config.storage().options(folder.resolve("store").toString());
        Storage storage = new Storage(options, observability.storage());
        ArtifactStore store = storage.artifacts();
        observability.requireStorage(options, store);
        Location out = Location.of(folder.resolve("out"));
        DatasetRequest request = request(folder, out, store, config);
        try (TestServer.InProcessTestServer server = TestServer.createServer(true)) {
            WorkflowServiceStubs stubs = WorkflowServiceStubs.newServiceStubs(observability
                    .configure(WorkflowServiceStubsOptions.newBuilder()
                            .setChannel(server.getChannel())
                            .setRpcQueryTimeout(Duration.ofSeconds(60)))
                    .build());
            WorkflowClient client = WorkflowClient.newInstance(
                    stubs,
                    observability.configure(WorkflowClientOptions.newBuilder()).build());
            WorkerFactory factory = WorkerFactory.newInstance(
                    client,
                    WorkerFactoryOptions.newBuilder()
                            .setWorkerInterceptors(
                                    observability.workerInterceptors().toArray(WorkerInterceptor[]::new))
                            .build());
            try (Steps steps = new RequestPipeline(new StandardPipeline(Map.of()), Map.of()).open(storage, config)) {
                for (String queue : List.of(TaskQueues.CPU, TaskQueues.GPU, steps.hostQueue())) {
                    Worker worker = factory.newWorker(queue);
                    worker.registerWorkflowImplementationTypes(LabelVideosImpl.class, VideoWorkflowImpl.class);
                    worker.registerActivitiesImplementations(steps.activities().toArray());
                }
                factory.start();
                WorkflowStub job = client.newUntypedWorkflowStub(
                        "LabelVideos",
                        WorkflowOptions.newBuilder()
                                .setTaskQueue(TaskQueues.CPU)
                                .setWorkflowId("observed")
                                .build());
                // An opened request can name a video that is not there.
                job.start(
                        Map.of(),
                        new OpenedLabels(
                                request,
                                out.uri(),
                                "observed",
                                System.currentTimeMillis(),
                                /* untracked= */ true,
                                List.of(),
                                /* guarded= */ false));
                return job.getResult(LabelResult.class);
            } finally {
                factory.shutdown();
                factory.awaitTermination(30, TimeUnit.SECONDS);
                stubs.shutdownNow();
            }
        }
    }

    private static DatasetRequest request(Path folder, Location out, ArtifactStore store, FlowCutConfig config) {
        try (ArtifactSink sink = store.create("application/jsonl")) {
            StringBuilder lines = new StringBuilder();
            // They differ: a copy that came second would find its chunks in the store, and run no step.
            int seed = 3;
            for (String video : List.of("one", "two")) {
                DemoClipFolder clip = new DemoClipFolder(folder.resolve(video));
                clip.write(new DemoClip(new DemoClip.Options(seed++, FRAMES, 2, 160, 120)));
                lines.append(line(video, clip.frames()));
            }
            lines.append(line("missing", folder.resolve("nowhere.mp4")));
            sink.write(lines.toString().getBytes(StandardCharsets.UTF_8));
            return new DatasetRequest(
                    "observed",
                    sink.commit(),
                    3,
                    config.pipeline(),
                    StagingFolder.in(out, /* masksInPlace= */ false).uri(),
                    false,
                    Optional.empty(),
                    "",
                    0,
                    Optional.empty());
        }
    }

    private static String line(String video, Path input) {
        return "{\"videoId\":\"" + video + "\",\"uri\":\"" + input.toUri() + "\",\"frameList\":null}\n";
    }
}
