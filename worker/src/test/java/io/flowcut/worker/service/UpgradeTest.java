package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.service.ProgramProcess.Release;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.upgrade.PlanVersion;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.api.common.v1.Payloads;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.workflow.v1.PendingActivityInfo;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Workers of releases and of today share jobs on a real Temporal server. */
@Tag("slow")
@Tag("extended")
class UpgradeTest {
    private static final int VIDEOS = 4;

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
    void eachVideoGetsTheLabelsOfOneVersionThroughUpgradeAndRollback() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess released = cluster.beginReleasedWorker(Release.EARLIER_PLAN);
            Path videos = Cluster.videos(folder, VIDEOS, 16);
            String job = cluster.submit(videos, "--set", "dataset.parallelism=1");
            pauseInVideo(cluster, job, 1);

            ProgramProcess today = cluster.beginWorker();
            assertThat(released.terminate(60)).isZero();
            JobStatus.InWork planned = pauseInVideo(cluster, job, 2);
            assertThat(planned.plan()).isNotNull();
            assertThat(cluster.run("status", job).out()).contains("motion: probe, flow, tokens, objects");

            ProgramProcess rolledBack = cluster.beginReleasedWorker(Release.EARLIER_PLAN);
            assertThat(today.terminate(60)).isZero();
            cluster.jobs().resume(job);
            awaitMessage(
                    cluster, job, "waits for a newer worker that knows \"planVersion " + PlanVersion.CURRENT + "\"");
            settingsThatTheReleaseRefusesWait(cluster, job);
            theReleaseFinishesADefaultJob(cluster, videos.resolve("video-0"));

            // Both are offered the rest of the work, as in a rolling upgrade. That has to end, since Temporal may give
            // every retry to the same worker.
            cluster.workerInThisProcess();
            Instant end = Instant.now().plusSeconds(20);
            cluster.await(job, status -> !status.open() || Instant.now().isAfter(end));
            assertThat(rolledBack.terminate(60)).isZero();
            Cluster.Run result = cluster.result(job);
            assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
            assertThat(client.streamHistory(job)).noneMatch(HistoryEvent::hasWorkflowTaskFailedEventAttributes);

            List<Boolean> byToday = IntStream.range(0, VIDEOS)
                    .mapToObj(i -> WorkflowIds.video(job, "video-" + i))
                    .map(this::wasMatchedByToday)
                    .toList();
            assertThat(byToday).startsWith(false, true, true);
            Path plain = folder.resolve("plain");
            Cluster.Run alone = Cluster.run(
                    Map.of(), Cluster.quick("label", videos.toString(), "--out", plain.toString(), "--name", "t"));
            assertThat(alone.exitCode()).as(alone.err()).isZero();
            Path earlier = folder.resolve("earlier");
            try (ProgramProcess release = ProgramProcess.released(
                    Release.EARLIER_PLAN,
                    folder,
                    "earlier",
                    Map.of(),
                    Cluster.quick("label", videos.toString(), "--out", earlier.toString(), "--name", "t"))) {
                assertThat(release.waitFor(300)).as(release.err()).isZero();
            }
            for (int i = 0; i < VIDEOS; i++) {
                String video = "video-" + i + "/";
                assertThat(labels(cluster.out(), video))
                        .as(video)
                        .hasSizeGreaterThan(16)
                        .isEqualTo(labels(byToday.get(i) ? plain : earlier, video));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LAST", "EARLIER_PLAN"})
    void aJobThatAReleaseSubmittedAndBeganIsFinishedAfterTheUpgrade(Release release) throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess released = cluster.beginReleasedWorker(release);
            Path videos = Cluster.videos(folder, 2, 8);
            String job = cluster.submitByRelease(release, videos);
            pauseInVideo(cluster, job, 1);
            theReleaseFinishesADefaultJob(
                    cluster, Cluster.videos(folder.resolve("other"), 1, 16).resolve("video-0"));
            assertThat(released.terminate(60)).isZero();

            assertThat(cluster.run(
                                    "submit",
                                    videos.toString(),
                                    "--out",
                                    cluster.out().toString(),
                                    "--replace")
                            .err())
                    .contains("belongs to the job " + job);
            assertThat(cluster.submit(videos)).isEqualTo(job);
            cluster.workerInThisProcess();
            cluster.jobs().resume(job);
            Cluster.Run result = cluster.result(job);

            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(cluster.out().resolve("run.json")).content().contains("video-0", "video-1");
            assertThat(cluster.out().resolve("masks/video-1").toFile().list()).hasSize(8);
        }
    }

    @Test
    void workersOfTheLastReleaseAndOfTodayAddToOneCollectionInTurn() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess released = cluster.beginReleasedWorker(Release.LAST);
            Path videos = Cluster.videos(folder, 3, 8);
            assertThat(cluster.result(cluster.submit(videos.resolve("video-0"))).exitCode())
                    .isZero();
            String begun = cluster.submit(videos.resolve("video-1"), "--append");
            pauseInVideo(cluster, begun, 1);
            assertThat(released.terminate(60)).isZero();

            ProgramProcess today = cluster.beginWorker();
            cluster.jobs().resume(begun);
            Cluster.Run result = cluster.result(begun);
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(cluster.run("remove", "video-0", "--from", cluster.out().toString())
                            .exitCode())
                    .isZero();
            assertThat(today.terminate(60)).isZero();

            cluster.beginReleasedWorker(Release.LAST);
            result = cluster.result(cluster.submit(videos.resolve("video-2"), "--append"));
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(cluster.out().resolve("masks").toFile().list()).containsExactlyInAnyOrder("video-1", "video-2");
        }
    }

    @Test
    void aWorkerOfTheLastReleaseFinishesAJobWhoseStepACommandHasHandedBack() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            Path videos = Cluster.videos(folder, 1, 4);
            String job = cluster.submit(videos);
            Cluster.Run bystander = cluster.run("label", videos.toString(), "--out=" + folder.resolve("other"));
            assertThat(bystander.exitCode()).as(bystander.err()).isZero();
            assertThat(client.newUntypedWorkflowStub(job)
                            .describe()
                            .getRawDescription()
                            .getPendingActivitiesList())
                    .anyMatch(PendingActivityInfo::hasLastFailure);

            cluster.beginReleasedWorker(Release.LAST);

            assertThat(cluster.await(job, status -> !status.open()).state()).isEqualTo("done");
            assertThat(cluster.out().resolve("masks/video-0").toFile().list()).hasSize(4);
        }
    }

    private boolean wasMatchedByToday(String video) {
        return client.streamHistory(video)
                .map(HistoryEvent::getActivityTaskScheduledEventAttributes)
                .filter(step -> step.getActivityType().getName().equals("MatchMasks"))
                .anyMatch(step -> step.getInput()
                        .getPayloads(0)
                        .getData()
                        .toStringUtf8()
                        .contains("\"planVersion\":" + PlanVersion.CURRENT));
    }

    /** A later release might add this setting. */
    private void settingsThatTheReleaseRefusesWait(Cluster cluster, String like) throws Exception {
        ObjectNode request = payload(
                        like,
                        event -> event.getWorkflowExecutionStartedEventAttributes()
                                .getInput())
                .withObject("/request");
        request.withObject("/config/crf").put("future", 1);
        stub("refused").start(request);
        awaitMessage(cluster, "refused", "waits for a newer worker");
        client.newUntypedWorkflowStub("refused").terminate("seen");
    }

    private void theReleaseFinishesADefaultJob(Cluster cluster, Path video) {
        Path out = folder.resolve("default");
        Cluster.Run result = cluster.result(
                cluster.run("submit", video.toString(), "--out", out.toString()).lastLine());
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(out.resolve("masks/video-0").toFile().list()).hasSize(16);
    }

    /** Goes on until a video has been probed and planned. The job is paused while workers start, or one of them would finish it alone. */
    private static JobStatus.InWork pauseInVideo(Cluster cluster, String job, int video) throws InterruptedException {
        Function<JobStatus, Optional<JobStatus.InWork>> begun = status -> Stream.ofNullable(status.videos())
                .flatMap(all -> all.inWork().stream())
                .filter(one -> one.videoId().equals("video-" + video)
                        && one.frames() > 0
                        && !one.stage().equals("probe"))
                .findFirst();
        cluster.jobs().resume(job);
        JobStatus reached = cluster.await(job, status -> begun.apply(status).isPresent());
        cluster.jobs().pause(job);
        return begun.apply(reached).orElseThrow();
    }

    /** The digests of a video's masks, and its tracks and segments without the numbers that count through all videos. */
    private static List<Object> labels(Path out, String video) throws Exception {
        List<Object> labels = new ArrayList<>(
                Outputs.pixelDigests(out.resolve("masks").resolve(video)).entrySet());
        for (String file : List.of("annotations.json", "segments.json")) {
            JsonNode all = Json.COMPACT.readTree(out.resolve(file).toFile());
            for (JsonNode track : all.get("annotations")) {
                JsonNode frames =
                        all.get("videos").get(track.get("video_id").asInt() - 1).get("file_names");
                if (frames.get(0).asText().startsWith(video)) {
                    labels.add(List.of(frames, ((ObjectNode) track).remove(List.of("id", "video_id"))));
                }
            }
        }
        return labels;
    }

    /** Two files whose frame rate varies. With {@code footage.fps}, today's probe describes them in a field that the oldest release lacks. */
    private Path variableRateVideos() throws Exception {
        Path videos = Files.createDirectory(folder.resolve("videos"));
        long[] microseconds = LongStream.range(0, 33)
                .map(frame -> frame < 25 ? 20_000 * frame : 500_000 + 250_000 * (frame - 25))
                .toArray();
        for (int i = 0; i < 2; i++) {
            TestVideo.motionJpeg("matroska", 96 + 16 * i, 64)
                    .at(microseconds)
                    .write(videos.resolve("video-" + i + ".mkv"), 33);
        }
        return videos;
    }

    @Test
    void aJobThatNeedsANewerWorkerWaitsAndSaysSo() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess today = cluster.beginWorker();
            String job = cluster.submit(variableRateVideos(), "--fps", "2", "--set", "dataset.parallelism=1");
            pauseInVideo(cluster, job, 1);
            ObjectNode request = payload(
                            job,
                            event -> event.getWorkflowExecutionStartedEventAttributes()
                                    .getInput())
                    .withObject("/request");
            ObjectNode report = payload(
                    job,
                    event -> event.getWorkflowExecutionSignaledEventAttributes().getInput());

            // Today's worker before the jobs of a later release.
            ObjectNode later = request.deepCopy();
            later.withObject("/config/future").put("model", "any");
            stub("later").start(later);
            awaitMessage(cluster, "later", "waits for a newer worker that knows \"future\"");
            assertThat(cluster.run("status").out()).containsPattern("running +waiting .* later");
            report.withObject("/result/info/source").put("future", true);
            stub("reported")
                    .signalWithStart(VideoWorkflow.ENDED_SIGNAL, new Object[] {null, report}, new Object[] {request});
            awaitMessage(cluster, "reported", "waits for a newer worker that knows \"future\"");
            List.of("later", "reported")
                    .forEach(id -> client.newUntypedWorkflowStub(id).terminate("seen"));

            assertThat(today.terminate(60)).isZero();
            ProgramProcess released = cluster.beginReleasedWorker(Release.OLDEST);
            cluster.jobs().resume(job);
            awaitMessage(cluster, job, "waits for a newer worker");
            stub("continued").start(request.put("newerVideos", true));
            awaitMessage(cluster, "continued", "waits for a newer worker that knows \"newerVideos\"");
            client.newUntypedWorkflowStub("continued").terminate("seen");

            released.kill();
            cluster.beginWorker();
            Cluster.Run result = cluster.result(job);
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.err()).contains("waiting, waits for a newer worker");
            assertThat(cluster.out().resolve("masks/video-0").toFile().list())
                    .containsExactlyInAnyOrder("00000.png", "00025.png", "00027.png", "00029.png", "00031.png");
            assertThat(cluster.out().resolve("masks/video-1")).isNotEmptyDirectory();
        }
    }

    private static void awaitMessage(Cluster cluster, String job, String message) throws InterruptedException {
        cluster.await(job, status -> status.message().startsWith(message));
        assertThat(cluster.run("status", job).out()).contains("running, stage waiting: " + message);
    }

    /** The last argument of the first event of its kind, as JSON. */
    private ObjectNode payload(String job, Function<HistoryEvent, Payloads> kind) throws IOException {
        Payloads first = client.streamHistory(job)
                .filter(event -> !event.getWorkflowExecutionSignaledEventAttributes()
                        .getSignalName()
                        .equals(JobContexts.SIGNAL))
                .map(kind)
                .filter(found -> found.getPayloadsCount() > 0)
                .findFirst()
                .orElseThrow();
        return (ObjectNode) Json.COMPACT.readTree(
                first.getPayloads(first.getPayloadsCount() - 1).getData().toByteArray());
    }

    private WorkflowStub stub(String job) {
        return client.newUntypedWorkflowStub(
                "DatasetWorkflow",
                WorkflowOptions.newBuilder()
                        .setTaskQueue(TaskQueues.CPU)
                        .setWorkflowId(job)
                        .build());
    }
}
