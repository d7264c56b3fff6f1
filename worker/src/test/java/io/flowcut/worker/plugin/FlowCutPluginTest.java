package io.flowcut.worker.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.status.Jobs;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.worker.service.WorkerQueue;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.LabelVideos;
import io.flowcut.workflows.error.FlowCutException;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowClientOptions;
import io.temporal.client.WorkflowClientPlugin;
import io.temporal.client.WorkflowFailedException;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import io.temporal.common.SimplePlugin;
import io.temporal.common.converter.DefaultDataConverter;
import io.temporal.worker.WorkerFactory;
import io.temporal.worker.WorkerFactoryOptions;
import io.temporal.workflow.ChildWorkflowOptions;
import io.temporal.workflow.Workflow;
import io.temporal.workflow.WorkflowInterface;
import io.temporal.workflow.WorkflowMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application that labels video in a workflow of its own, by workers of its own. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class FlowCutPluginTest {
    private static final Map<String, Object> QUICK = Map.of("crf.iterations", 2);

    @TempDir
    Path folder;

    /** A workflow of the application. */
    @WorkflowInterface
    public interface Nightly {
        @WorkflowMethod
        LabelResult run(LabelRequest request);
    }

    public static final class NightlyImpl implements Nightly {
        @Override
        public LabelResult run(LabelRequest request) {
            ChildWorkflowOptions options = ChildWorkflowOptions.newBuilder()
                    .setTaskQueue(TaskQueues.CPU)
                    .build();
            return Workflow.newChildWorkflowStub(LabelVideos.class, options).labelVideos(request);
        }
    }

    private Path videos(int count) throws IOException {
        Path videos = Files.createDirectories(folder.resolve("videos"));
        for (int i = 0; i < count; i++) {
            Path video = videos.resolve("video-" + i);
            if (!Files.exists(video)) {
                DemoClipFolder clip = new DemoClipFolder(folder.resolve("made-" + i));
                clip.write(new DemoClip(new DemoClip.Options(i + 1, 6, 2, 160, 120)));
                Files.move(clip.frames(), video);
            }
        }
        return videos;
    }

    private static LabelResult label(EmbeddedService service, LabelRequest request) {
        return service.client()
                .newWorkflowStub(
                        Nightly.class,
                        WorkflowOptions.newBuilder().setTaskQueue("application").build())
                .run(request);
    }

    private static void run(WorkflowClient client, String workflow, Map<String, Object> request) {
        WorkflowStub job = client.newUntypedWorkflowStub(
                workflow,
                WorkflowOptions.newBuilder().setTaskQueue(TaskQueues.CPU).build());
        job.start(request);
        job.getResult(Object.class);
    }

    @Test
    @Tag("slow")
    void theLabelsOfAFolderGrowWithItNightByNight() throws IOException {
        Path out = folder.resolve("labels");
        FlowCutPlugin plugin = new FlowCutPlugin(Map.of(
                "storage.uri", folder.resolve("store").toString(),
                "storage.scratch", folder.resolve("scratch").toString()));
        try (EmbeddedService service = new EmbeddedService()) {
            WorkflowClient client = WorkflowClient.newInstance(
                    service.client().getWorkflowServiceStubs(),
                    WorkflowClientOptions.newBuilder().setPlugins(plugin).build());
            WorkerFactory factory = WorkerFactory.newInstance(client);
            factory.newWorker("application").registerWorkflowImplementationTypes(NightlyImpl.class);
            factory.start();

            LabelRequest nightly = new LabelRequest(List.of(videos(1).toString()), out.toString()).with(QUICK);
            assertThat(label(service, nightly).counts().videos()).isEqualTo(1);
            videos(2);
            WorkflowOptions options = WorkflowOptions.newBuilder()
                    .setTaskQueue(TaskQueues.CPU)
                    .setWorkflowId("labels")
                    .build();
            LabelResult second =
                    client.newWorkflowStub(LabelVideos.class, options).labelVideos(nightly);
            assertThat(second.state()).isEqualTo("done");
            assertThat(second.counts().videos()).isEqualTo(2);
            assertThat(second.annotations())
                    .isEqualTo(out.resolve("annotations.json").toUri().toString());
            JobStatus status = new Jobs(client).status("labels");
            assertThat(status.state()).isEqualTo("done");
            assertThat(status.done()).isEqualTo(second.counts().frames());
            String run = Files.readString(out.resolve("run.json"));
            assertThat(run).contains("\"reused\" : 6", "\"videoId\" : \"video-1\"");
            assertThat(out.resolve("report.html")).isNotEmptyFile();
            assertThat(out.resolve(".flowcut/staging")).doesNotExist();

            // A run that fails leaves the labels of the night before.
            Files.writeString(videos(3).resolve("video-3.mp4"), "no video");
            // One video at a time, so that the masks of the new one are staged before the last one fails.
            LabelRequest strict = nightly.with(Map.of("dataset.maxFailedVideos", 0, "dataset.parallelism", 1));
            assertThatThrownBy(() -> label(service, strict)).hasStackTraceContaining("holds the labels of another run");
            LabelRequest replacing =
                    new LabelRequest(strict.inputs(), strict.output(), strict.settings(), strict.name(), true);
            assertThatThrownBy(() -> label(service, replacing))
                    .isInstanceOf(WorkflowFailedException.class)
                    .hasStackTraceContaining("video-3.mp4: not a video file");
            assertThat(out.resolve("run.json")).hasContent(run);
            assertThat(out.resolve(".flowcut/staging")).doesNotExist();
            assertThat(label(service, nightly).state()).isEqualTo("doneWithSkippedVideos");
            assertThatThrownBy(() -> label(service, new LabelRequest(List.of("/else"), out.toString())))
                    .hasStackTraceContaining("/else: no such file or folder");

            // No request removes labels or overwrites files unless it says so.
            Files.move(videos(0).resolve("video-0"), folder.resolve("expired"));
            assertThatThrownBy(() -> label(service, nightly))
                    .hasStackTraceContaining("missing from its inputs (video-0)");
            Path own = Files.createDirectory(folder.resolve("own"));
            Files.writeString(own.resolve("train.json"), "the user's");
            Files.writeString(own.resolve("config.json"), "the user's");
            Map<String, Object> assembly = Map.of("labels", out.toString(), "output", own.toString());
            assertThatThrownBy(() -> run(client, "AssembleDataset", assembly))
                    .hasStackTraceContaining("train.json: already exists");
            run(client, "AssembleDataset", Map.of("labels", out.toString(), "output", own.toString(), "replace", true));
            assertThatThrownBy(() ->
                            run(client, "TrainModel", Map.of("dataset", own.toString(), "output", own.toString())))
                    .hasStackTraceContaining("config.json: already exists");

            factory.shutdown();
            factory.awaitTermination(20, TimeUnit.SECONDS);
            assertThat(factory.isTerminated()).isTrue();
        }
    }

    @Test
    void aWrongSettingIsSaidAtOnce() {
        assertThatThrownBy(() -> new FlowCutPlugin(Map.of("storage.url", "/store")))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining("did you mean storage.uri?");
        assertThatThrownBy(() -> new FlowCutPlugin(Map.of(), "cpu,gpus")).hasMessageContaining("gpus is not allowed");
    }

    private FlowCutPlugin withKeys() {
        return new FlowCutPlugin(
                Map.of(
                        "storage.uri",
                        folder.resolve("store").toString(),
                        "storage.scratch",
                        folder.resolve("scratch").toString()),
                EnumSet.of(WorkerQueue.CPU),
                Map.of("FLOWCUT_PAYLOAD_KEYS", "k1:" + Base64.getEncoder().encodeToString(new byte[32])));
    }

    private static WorkflowClient client(EmbeddedService service, WorkflowClientPlugin... plugins) {
        return WorkflowClient.newInstance(
                service.client().getWorkflowServiceStubs(),
                WorkflowClientOptions.newBuilder().setPlugins(plugins).build());
    }

    @Test
    void aFactoryWhoseClientDoesNotEncryptRefusesToStartWhenKeysAreSet() {
        SimplePlugin plain = new SimplePlugin("plain") {
            @Override
            public void configureWorkflowClient(WorkflowClientOptions.Builder builder) {
                builder.setDataConverter(DefaultDataConverter.newDefaultInstance());
            }
        };
        try (EmbeddedService service = new EmbeddedService()) {
            WorkerFactory withPlugin = WorkerFactory.newInstance(
                    service.client(),
                    WorkerFactoryOptions.newBuilder().setPlugins(withKeys()).build());
            WorkerFactory overridden = WorkerFactory.newInstance(client(service, withKeys(), plain));

            for (WorkerFactory factory : List.of(withPlugin, overridden)) {
                assertThatThrownBy(factory::start)
                        .isInstanceOf(FlowCutException.class)
                        .hasMessageStartingWith("FLOWCUT_PAYLOAD_KEYS is set, but the Temporal client does not encrypt")
                        .hasMessageContaining("give FlowCutPlugin to the client");
                assertThat(factory.isStarted()).isFalse();
                factory.shutdownNow();
            }
        }
    }

    @Test
    void aClientWithThePluginStoresNothingInTheClear() {
        try (EmbeddedService service = new EmbeddedService()) {
            WorkflowClient client = client(service, withKeys());
            WorkerFactory factory = WorkerFactory.newInstance(client);
            factory.start();
            LabelVideos labels = client.newWorkflowStub(
                    LabelVideos.class,
                    WorkflowOptions.newBuilder()
                            .setTaskQueue(TaskQueues.CPU)
                            .setWorkflowId("labels")
                            .build());

            assertThatThrownBy(() -> labels.labelVideos(new LabelRequest(List.of("/confidential"), folder + "/out")))
                    .hasStackTraceContaining("/confidential: no such file or folder");

            assertThat(client.fetchHistory("labels").getHistory().toString())
                    .contains("binary/encrypted")
                    .doesNotContain("confidential");
            factory.shutdownNow();
        }
    }
}
