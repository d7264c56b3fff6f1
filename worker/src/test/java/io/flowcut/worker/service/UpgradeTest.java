package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.config.PipelineConfig;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs that the last release began are finished by today's workers, on a real Temporal server. */
@Tag("slow")
@Tag("extended")
class UpgradeTest {
    private static final int VIDEOS = 3;
    private static final Path WEIGHTS = Path.of("model", "model.safetensors");

    @TempDir
    Path folder;

    private RealTemporal server;
    private WorkflowClient client;

    @BeforeEach
    void startServer() throws IOException {
        server = RealTemporal.start(folder);
        client = server.client();
    }

    @AfterEach
    void stopServer() {
        if (server != null) {
            client.getWorkflowServiceStubs().shutdownNow();
            server.close();
        }
    }

    @Test
    void aLabellingJobKeepsItsFinishedVideosAndEndsAfterARollingUpgrade() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess released = cluster.beginReleasedWorker();
            Path videos = Cluster.videos(folder, VIDEOS, 16);
            String job = cluster.submitByRelease(videos, "--set", "dataset.parallelism=1");
            pauseInVideo(cluster, job, 1);
            List<HistoryEvent> finished = cluster.history(WorkflowIds.video(job, "video-0"));
            assertThat(finished).last().matches(HistoryEvent::hasWorkflowExecutionCompletedEventAttributes);
            assertThat(cluster.submit(videos, "--set", "dataset.parallelism=1")).isEqualTo(job);

            // For a while both releases poll, and either may get any task.
            cluster.workerInThisProcess();
            cluster.jobs().resume(job);
            Instant end = Instant.now().plusSeconds(10);
            cluster.await(job, status -> isPlanned(status, 2) || Instant.now().isAfter(end));
            assertThat(released.terminate(60)).isZero();
            Cluster.Run result = cluster.result(job);

            assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
            assertThat(cluster.history(WorkflowIds.video(job, "video-0"))).isEqualTo(finished);
            for (int i = 0; i < VIDEOS; i++) {
                assertThat(cluster.out().resolve("masks/video-" + i).toFile().list())
                        .hasSize(16);
            }
            assertThat(cluster.out().resolve("run.json")).content().contains("video-0", "video-1", "video-2");
        }
    }

    @Test
    void aJobThatAppendsIsFinishedAfterTheUpgrade() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess released = cluster.beginReleasedWorker();
            Path videos = Cluster.videos(folder, 2, 16);
            String first = cluster.submitByRelease(videos.resolve("video-0"));
            assertThat(cluster.await(first, status -> !status.open()).state()).isEqualTo("done");
            String job = cluster.submitByRelease(videos.resolve("video-1"), "--append");
            pauseInVideo(cluster, job, 1);
            assertThat(released.terminate(60)).isZero();

            cluster.workerInThisProcess();
            cluster.jobs().resume(job);
            Cluster.Run result = cluster.result(job);

            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(cluster.out().resolve("masks").toFile().list()).containsExactlyInAnyOrder("video-0", "video-1");
        }
    }

    @Test
    void fineTuningGoesOnFromItsCheckpointAndEndsWithTheWeightsOfTheRelease() throws Exception {
        String data = datasetOfTheRelease();
        runRelease(train(data, folder.resolve("parent"), ""));
        String parent = folder.resolve("parent/model").toString();
        runRelease(train(data, folder.resolve("plain"), parent));

        assertThat(trainAcrossTheUpgrade(data, parent)).isGreaterThanOrEqualTo(8);
    }

    private String datasetOfTheRelease() throws InterruptedException {
        String clips = folder.resolve("clips").toString();
        String data = folder.resolve("data").toString();
        runRelease(List.of("generate", "--clips", "4", "--frames", "8", "--size", "96x64", "--out", clips));
        runRelease(List.of(
                "dataset",
                "assemble",
                clips,
                "--out",
                data,
                "--set",
                "assembly.valShare=0.3",
                "--set",
                "assembly.minScore=0"));
        return data;
    }

    /** Checks that the run ends with the weights in the folder "plain", and returns the lowest step that was seen after the upgrade. */
    private long trainAcrossTheUpgrade(String data, String weights) throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            new EngineFaults(cluster, folder).slowDownTraining();
            List<String> train = train(data, cluster.out(), weights);
            String job;
            try (ProgramProcess released = cluster.beginByRelease(train)) {
                Cluster.eventually(
                        () -> assertThat(trainingRuns()).as(released::err).isNotEmpty());
                job = trainingRuns().get(0);
                assertThat(cluster.await(job, status -> status.done() >= 10).open())
                        .isTrue();
                released.kill();
            }

            cluster.begin(train.toArray(String[]::new));
            AtomicLong lowestStep = new AtomicLong(Long.MAX_VALUE);
            JobStatus end = cluster.await(job, status -> {
                // The status has no steps while no worker answers.
                if (status.done() > 0) {
                    lowestStep.accumulateAndGet(status.done(), Math::min);
                }
                return !status.open();
            });

            ProgramProcess today = cluster.workers().get(0);
            assertThat(today.waitFor(60)).as(today::err).isZero();
            assertThat(today.err()).contains("resuming job " + job);
            assertThat(end.state()).isEqualTo("done");
            assertThat(cluster.out().resolve(WEIGHTS))
                    .hasSameBinaryContentAs(folder.resolve("plain").resolve(WEIGHTS));
            return lowestStep.get();
        }
    }

    @Test
    void aJobOfALaterReleaseWaitsAndSaysSo() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            cluster.workerInThisProcess();
            ObjectNode opened = Json.COMPACT.createObjectNode();
            opened.withObject("/request").set("config", Json.COMPACT.valueToTree(PipelineConfig.DEFAULT));
            opened.withObject("/request/config/future").put("model", "any");

            client.newUntypedWorkflowStub(
                            "LabelVideos",
                            WorkflowOptions.newBuilder()
                                    .setTaskQueue(TaskQueues.CPU)
                                    .setWorkflowId("later")
                                    .build())
                    .start(Map.of(), opened);

            String waits = cluster.await("later", status -> status.message().startsWith("waits for a newer worker"))
                    .message();
            assertThat(waits).contains("unknown field \"future\"");
            assertThat(cluster.run("status", "later").out()).contains("running, stage waiting: " + waits);
        }
    }

    private void runRelease(List<String> arguments) throws InterruptedException {
        try (ProgramProcess release = ProgramProcess.released(folder, "release", Map.of(), arguments)) {
            assertThat(release.waitFor(300)).as(release::err).isZero();
        }
    }

    private static List<String> train(String data, Path out, String weights) {
        List<String> arguments = new ArrayList<>(List.of("train", "--data", data, "--out", out.toString()));
        Stream.of(
                        "network.weights=" + weights,
                        "training.steps=30",
                        "training.batch=1",
                        "training.checkpointSteps=2",
                        "training.device=cpu",
                        "network.height=64",
                        "network.width=96",
                        "network.queries=6")
                .forEach(setting -> arguments.addAll(List.of("--set", setting)));
        return arguments;
    }

    private List<String> trainingRuns() {
        return client.listExecutions("WorkflowType = 'TrainModel'")
                .map(run -> run.getExecution().getWorkflowId())
                .toList();
    }

    /** Runs the job until a video has been probed and planned. The job is paused while workers start, or one of them would finish it alone. */
    private static void pauseInVideo(Cluster cluster, String job, int video) throws InterruptedException {
        cluster.await(job, status -> isPlanned(status, video));
        cluster.jobs().pause(job);
    }

    private static boolean isPlanned(JobStatus status, int video) {
        return Stream.ofNullable(status.videos())
                .flatMap(all -> all.inWork().stream())
                .anyMatch(one -> one.videoId().equals("video-" + video)
                        && one.frames() > 0
                        && !one.stage().equals("probe"));
    }
}
