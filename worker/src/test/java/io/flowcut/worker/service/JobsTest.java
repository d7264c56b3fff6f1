package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.ObjectArrays;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.flowcut.workflows.api.LabelVideos;
import io.flowcut.workflows.video.VideoWorkflow;
import io.temporal.api.common.v1.WorkflowExecution;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.query.v1.WorkflowQuery;
import io.temporal.api.taskqueue.v1.TaskQueue;
import io.temporal.api.workflowservice.v1.PollActivityTaskQueueRequest;
import io.temporal.api.workflowservice.v1.QueryWorkflowRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs on a real Temporal server, through the command line. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class JobsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path shared;

    private static RealTemporal server;

    @TempDir
    Path folder;

    @BeforeAll
    static void startServer() throws Exception {
        server = RealTemporal.start(shared, "matching.enableFairness=true");
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    private Path videos(int count, int frames) throws Exception {
        return Cluster.videos(folder, count, frames);
    }

    private static JsonNode lastLine(Cluster.Run run) throws Exception {
        return JSON.readTree(run.lastLine());
    }

    @Test
    void searchAttributesAreRegisteredOnce() {
        try (Cluster cluster = new Cluster(server, folder)) {
            Cluster.Run first = cluster.run("temporal", "init");
            assertThat(first.exitCode()).as(first.err()).isZero();
            Cluster.Run second = cluster.run("temporal", "init");
            assertThat(second.exitCode()).as(second.err()).isZero();
            assertThat(second.out()).contains("all search attributes are already registered");
        }
    }

    @Test
    void aJobWithTheDefaultParallelismOffersWorkForAllWorkersThatTemporalLists() throws Exception {
        Path videos = videos(8, 2);
        WorkflowClient client = server.client();
        try (Cluster cluster = new Cluster(server, folder)) {
            // One of an earlier release, which is taken to have the one slot of the CPU worker, and a larger one.
            for (String identity : List.of("one", SlotCount.identity("larger", 3))) {
                var poll = PollActivityTaskQueueRequest.newBuilder()
                        .setNamespace("default")
                        .setTaskQueue(TaskQueue.newBuilder().setName(TaskQueues.GPU))
                        .setIdentity(identity);
                var unused = client.getWorkflowServiceStubs().futureStub().pollActivityTaskQueue(poll.build());
            }
            cluster.worker("--queues", "cpu");
            // A worker first counts the others a second after its start.
            TimeUnit.SECONDS.sleep(2);

            String job = cluster.run(
                            "submit", videos.toString(), "--out", cluster.out().toString())
                    .lastLine();

            assertThat(cluster.result(job).exitCode()).isZero();
            assertThat(client.fetchHistory(job).getEvents().stream()
                            .takeWhile(event -> !event.getWorkflowExecutionSignaledEventAttributes()
                                    .getSignalName()
                                    .equals(VideoWorkflow.ENDED_SIGNAL))
                            .filter(HistoryEvent::hasStartChildWorkflowExecutionInitiatedEventAttributes))
                    .as("videos begun before the first has ended")
                    .hasSize(8);
        } finally {
            client.getWorkflowServiceStubs().shutdownNow();
        }
    }

    @Test
    void aJobIsFinishedAndSubmittedAgainWhereItsLabelsWereMoved() throws Exception {
        Path videos = videos(1, 4);
        Path moved = folder.resolve("moved");
        try (Cluster cluster = new Cluster(server, folder)) {
            cluster.workerInThisProcess();
            String job = cluster.submit(videos);
            assertThat(cluster.result(job).exitCode()).isZero();
            Files.move(cluster.out(), moved);
            byte[] labels = Files.readAllBytes(moved.resolve("annotations.json"));

            Cluster.Run gone = cluster.run("result", job);
            assertThat(gone.exitCode()).isEqualTo(1);
            assertThat(gone.err()).contains(cluster.out() + ": the job's labels are no longer there");

            Cluster.Run finished = cluster.run("result", job, "--out", moved.toString());
            assertThat(finished.exitCode()).as(finished.err()).isZero();
            assertThat(moved.resolve("run.json")).isNotEmptyFile();
            assertThat(moved.resolve("annotations.json")).hasBinaryContent(labels);

            List<String> again = Cluster.quick("submit", videos.toString(), "--out", moved.toString(), "--name", "t");
            Cluster.Run submitted = cluster.run(again.toArray(String[]::new));
            assertThat(submitted.exitCode()).as(submitted.err()).isZero();
            assertThat(cluster.result(submitted.lastLine()).exitCode()).isZero();
            assertThat(moved.resolve("annotations.json")).hasBinaryContent(labels);
        }
    }

    /** Puts a clip of other content and length in a folder. */
    private Path clip(String place, int frames) throws Exception {
        DemoClipFolder clip = new DemoClipFolder(folder.resolve("made-" + frames));
        clip.write(new DemoClip(new DemoClip.Options(frames, frames, 1, 160, 64)));
        Path video = folder.resolve(place);
        WorkFolder.remove(video);
        Files.createDirectories(video.getParent());
        return Files.move(clip.frames(), video);
    }

    private int framesLabelled(Path out) throws Exception {
        return JSON.readTree(out.resolve("annotations.json").toFile())
                .at("/videos/0/length")
                .asInt();
    }

    @Test
    void labelVideosThatIsTerminatedAndStartedOnAnotherVideoEndsWithThatVideo() throws Exception {
        WorkflowClient client = server.client();
        WorkflowOptions fixedId = WorkflowOptions.newBuilder()
                .setTaskQueue(TaskQueues.CPU)
                .setWorkflowId("my-labels")
                .build();
        Path out = folder.resolve("tuesday-labels");
        try (Cluster cluster = new Cluster(server, folder)) {
            cluster.workerInThisProcess();
            WorkflowStub monday = client.newUntypedWorkflowStub("LabelVideos", fixedId);
            monday.start(new LabelRequest(List.of(clip("monday/clip", 48).toString()), folder + "/monday-labels"));
            LabelRequest tuesday =
                    new LabelRequest(List.of(clip("tuesday/clip", 5).toString()), out.toString());
            cluster.await("my-labels", status -> status.total() == 48);
            monday.terminate("by the test");

            LabelResult result =
                    client.newWorkflowStub(LabelVideos.class, fixedId).labelVideos(tuesday);

            assertThat(result.counts().frames()).isEqualTo(5);
            assertThat(framesLabelled(out)).isEqualTo(5);
            assertThat(out.resolve("run.json"))
                    .content()
                    .contains("tuesday/clip")
                    .doesNotContain("monday");
        }
    }

    @Test
    void aJobWhoseVideoWasReplacedIsNotTheSameJob() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            Path video = clip("videos/clip", 3);
            String job = cluster.submit(video);
            assertThat(cluster.run("pause", job).exitCode()).isZero();
            cluster.workerInThisProcess();
            String[] submit = Cluster.quick(
                            "submit", video.toString(), "--out", cluster.out().toString(), "--name", "t", "--json")
                    .toArray(String[]::new);
            assertThat(lastLine(cluster.run(submit)).get("state").asText()).isEqualTo("running");

            clip("videos/clip", 4);
            assertThat(cluster.run(submit).err())
                    .contains("its input files have changed since it was submitted; --again");
            assertThat(cluster.result(cluster.submit(video, "--again")).exitCode())
                    .isZero();
            assertThat(framesLabelled(cluster.out())).isEqualTo(4);
            assertThat(lastLine(cluster.run(submit)).get("state").asText()).isEqualTo("done");

            clip("videos/clip", 5);
            assertThat(cluster.run(submit).err()).contains("would remove the labels of 1 video");
            assertThat(lastLine(cluster.run(ObjectArrays.concat(submit, "--replace")))
                            .get("state")
                            .asText())
                    .isEqualTo("started");
            assertThat(cluster.result(job).exitCode()).isZero();
            assertThat(framesLabelled(cluster.out())).isEqualTo(5);
        }
    }

    @Test
    void twoIdenticalSubmissionsAtOnceAreOneJob() throws Exception {
        Path videos = videos(2, 4);
        ExecutorService executor = Executors.newFixedThreadPool(2);
        try (Cluster cluster = new Cluster(server, folder)) {
            Callable<JsonNode> submit = () -> {
                List<String> arguments = Cluster.quick(
                        "submit", videos.toString(), "--out", cluster.out().toString(), "--name", "t", "--json");
                Cluster.Run run = cluster.run(arguments.toArray(String[]::new));
                assertThat(run.exitCode()).as(run.err()).isZero();
                return lastLine(run);
            };
            List<JsonNode> answers = new ArrayList<>();
            for (Future<JsonNode> answer : executor.invokeAll(List.of(submit, submit))) {
                answers.add(answer.get());
            }
            assertThat(answers)
                    .extracting(answer -> answer.get("job").asText())
                    .containsOnly(answers.get(0).get("job").asText());
            assertThat(answers)
                    .extracting(answer -> answer.get("state").asText())
                    .containsExactlyInAnyOrder("started", "running");

            cluster.workerInThisProcess();
            String job = answers.get(0).get("job").asText();
            assertThat(cluster.result(job).exitCode()).isZero();
            assertThat(submit.call().get("state").asText()).isEqualTo("done");
            assertThat(cluster.out().resolve("report.html")).isNotEmptyFile();
            assertThat(cluster.out().resolve("run.json")).isNotEmptyFile();

            Cluster.Run copied =
                    cluster.run("result", job, "--out", folder.resolve("copy").toString());
            assertThat(copied.exitCode()).as(copied.err()).isZero();
            assertThat(folder.resolve("copy/annotations.json"))
                    .hasSameBinaryContentAs(cluster.out().resolve("annotations.json"));

            Cluster.Run other = cluster.run(
                    "submit", videos.toString(), "--out", cluster.out().toString(), "--set", "ncut.tau=0.3");
            assertThat(other.exitCode()).isEqualTo(2);
            assertThat(other.err()).contains("holds the labels of another run");
        } finally {
            executor.shutdownNow();
        }
    }

    @Test
    void oneCorruptVideoAmongTwentyIsReportedAndCanBeFixed() throws Exception {
        Path videos = videos(19, 2);
        Path corrupt = Files.createFile(videos.resolve("corrupt.mp4"));
        try (Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess first = cluster.worker();
            String job = cluster.submit(videos);
            cluster.await(
                    job, status -> status.videos() != null && status.videos().done() > 2);
            assertThat(first.terminate(60)).isZero();
            assertThat(cluster.run("status", job).out())
                    .as("without any worker")
                    .contains("no worker answers at the moment")
                    .containsPattern("[1-9][0-9]? of 20 done, 1 failed");
            cluster.workerInThisProcess();
            Cluster.Run result = cluster.result(job);
            assertThat(result.exitCode()).as(result.err()).isEqualTo(3);
            JsonNode summary = lastLine(result);
            assertThat(summary.get("videos").asInt()).isEqualTo(19);
            assertThat(summary.get("skippedVideos").asInt()).isEqualTo(1);
            assertThat(summary.at("/failures/0/videoId").asText()).isEqualTo("corrupt");
            assertThat(summary.at("/failures/0/errorType").asText()).isEqualTo("BadInput");
            assertThat(summary.at("/failures/0/message").asText())
                    .contains(corrupt.getFileName().toString());
            Cluster.Run status = cluster.run("status", job);
            assertThat(status.exitCode()).isEqualTo(3);
            assertThat(status.out()).contains("20 of 20 done, 1 failed", "failed   corrupt: BadInput: ");
        }
    }

    @Test
    void aJobIsPausedResumedAndCancelled() throws Exception {
        Path videos = videos(2, 30);
        try (Cluster cluster = new Cluster(server, folder)) {
            cluster.workerInThisProcess();
            String job = cluster.submit(videos);
            cluster.await(job, status -> status.done() > 0);
            assertThat(cluster.run("pause", job).exitCode()).isZero();
            cluster.await(job, status -> status.state().equals("paused"));
            // The service lists its workflows a moment after they are there.
            long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            Cluster.Run listed = cluster.run("status");
            while (!listed.out().contains(job) && System.nanoTime() < end) {
                TimeUnit.MILLISECONDS.sleep(200);
                listed = cluster.run("status");
            }
            assertThat(listed.out()).as(listed.err()).contains(job, "paused");
            assertThat(cluster.run("retry-failed", job).exitCode()).isZero();
            assertThat(cluster.run("resume", job).exitCode()).isZero();
            cluster.await(job, status -> status.state().equals("running"));
            assertThat(cluster.run("cancel", job).exitCode()).isZero();
            JobStatus ended = cluster.await(job, status -> !status.open());
            assertThat(ended.state()).isEqualTo("cancelled");

            Cluster.Run late = cluster.run("pause", job);
            assertThat(late.exitCode()).isEqualTo(1);
            assertThat(late.err()).contains("has ended");
            assertThat(cluster.run("status", "flowcut-no-such-job").err()).contains("no job flowcut-no-such-job");
        }
    }

    /** The large job has fifteen chunks under way; a queue without order would let the small one wait for all of them. */
    @ParameterizedTest
    @CsvSource({"--priority, 1", "--fairness-key, others"})
    void aSmallJobDoesNotWaitForALargeOne(String option, String value) throws Exception {
        Path large = videos(5, 48);
        Path small = Files.createDirectories(folder.resolve("small"));
        Files.move(large.resolve("video-4"), small.resolve("video-0"));
        try (Cluster cluster = new Cluster(server, folder)) {
            cluster.workerInThisProcess();
            String first = cluster.submit(large, "--fairness-key", "many");
            cluster.await(first, status -> status.done() > 0);
            Cluster.Run second = cluster.run(Cluster.quick(
                            "submit",
                            small.toString(),
                            "--out",
                            folder.resolve("out-small").toString(),
                            option,
                            value)
                    .toArray(String[]::new));
            assertThat(second.exitCode()).as(second.err()).isZero();
            cluster.await(second.lastLine(), status -> status.done() > 0);

            Cluster.FlowStep waited = cluster.flowSteps(second.lastLine(), 1).get(0);
            assertThat(cluster.flowSteps(first, 4))
                    .extracting(Cluster.FlowStep::started)
                    .filteredOn(start -> start.isAfter(waited.scheduled()) && start.isBefore(waited.started()))
                    .hasSizeLessThanOrEqualTo(2);

            // The workers of later tests would go on with them.
            for (String job : List.of(first, second.lastLine())) {
                cluster.run("cancel", job);
            }
            for (String job : List.of(first, second.lastLine())) {
                cluster.await(job, status -> !status.open());
            }
        }
    }

    @Test
    void payloadsAreEncryptedAndNoSecretIsWrittenAnywhere() throws Exception {
        Path videos = videos(1, 4);
        String oldKey =
                Base64.getEncoder().encodeToString("an old key of thirty-two bytes!!".getBytes(StandardCharsets.UTF_8));
        String newKey =
                Base64.getEncoder().encodeToString("a new key of exactly 32 bytes!!!".getBytes(StandardCharsets.UTF_8));
        String apiKey = "secret-of-the-api-7f3a";
        String awsKey = "secret-of-the-store-91bc";
        try (Cluster cluster = new Cluster(server, folder)) {
            cluster.with("FLOWCUT_PAYLOAD_KEYS", "old:" + oldKey)
                    .with("TEMPORAL_GRPC_META_AUTHORIZATION", "Bearer " + apiKey)
                    .with("AWS_SECRET_ACCESS_KEY", awsKey);
            String job = cluster.submit(videos);
            String[] again = Cluster.quick(
                            "submit", videos.toString(), "--out", cluster.out().toString(), "--name", "t")
                    .toArray(String[]::new);
            assertThat(cluster.with("FLOWCUT_PAYLOAD_KEYS", "new:" + newKey)
                            .run(again)
                            .err())
                    .contains("is encrypted with a key that is not in");
            // Rotation: what was encrypted with the old key is read, what comes is encrypted with the new one.
            cluster.with("FLOWCUT_PAYLOAD_KEYS", "new:" + newKey + ",old:" + oldKey);
            cluster.worker();
            Cluster.Run result = cluster.result(job);
            assertThat(result.exitCode()).as(result.err()).isZero();

            WorkflowClient plain = server.client();
            StringBuilder events = new StringBuilder();
            for (String id : List.of(job, WorkflowIds.video(job, "video-0"))) {
                for (HistoryEvent event : plain.fetchHistory(id).getEvents()) {
                    events.append(new String(event.toByteArray(), StandardCharsets.ISO_8859_1));
                }
            }
            for (String id : List.of(job, WorkflowIds.video(job, "video-0"))) {
                events.append(metadataQuery(plain, id));
            }
            String histories = events.toString();
            assertThat(histories)
                    .doesNotContain("Label 1 video", "Label the video", "optical flow", "Labelling", "Progress");
            assertThat(histories)
                    .contains("binary/encrypted", "encryption-key-id\022\003old", "encryption-key-id\022\003new");
            // Requests and results name the folder of the output.
            assertThat(histories).doesNotContain(cluster.out().toString());
            String everything = cluster.everything() + histories + result.out() + result.err();
            for (String secret : List.of(oldKey, newKey, apiKey, awsKey)) {
                assertThat(everything.contains(secret)).as(secret).isFalse();
                assertThat(everything.contains(encoded(secret))).as(secret).isFalse();
            }
        }
    }

    /** The answer to the query by which Temporal's UI reads the current details, as the service passes it on. */
    private static String metadataQuery(WorkflowClient client, String id) {
        QueryWorkflowRequest query = QueryWorkflowRequest.newBuilder()
                .setNamespace(client.getOptions().getNamespace())
                .setExecution(WorkflowExecution.newBuilder().setWorkflowId(id))
                .setQuery(WorkflowQuery.newBuilder().setQueryType(WorkflowClient.QUERY_TYPE_WORKFLOW_METADATA))
                .build();
        return client.getWorkflowServiceStubs()
                .blockingStub()
                .queryWorkflow(query)
                .getQueryResult()
                .getPayloads(0)
                .getData()
                .toStringUtf8();
    }

    private static String details(WorkflowClient client, String id) throws Exception {
        return JSON.readTree(metadataQuery(client, id)).path("currentDetails").asText();
    }

    @Test
    void temporalsOwnToolsShowWhatAJobDoesAndHowFarItIs() throws Exception {
        WorkflowClient client = server.client();
        Path videos = videos(1, 40);
        Files.writeString(videos.resolve("broken.mp4"), "no video");
        try (Cluster cluster = new Cluster(server, folder)) {
            cluster.workerInThisProcess("--queues", "cpu");
            Cluster.Run submitted = cluster.run(Cluster.quick(
                            "submit", videos.toString(), "--out", cluster.out().toString(), "--name", "*my* [clips](x)")
                    .toArray(String[]::new));
            String job = submitted.lastLine();
            String video = WorkflowIds.video(job, "video-0");
            cluster.await(job, status -> status.done() > 0 && status.videos().failed() == 1);

            assertThat(details(client, video))
                    .containsPattern("Progress: \\d+ of 40 frames \\(\\d+%\\)")
                    .containsPattern("Time left: about \\d+ (s|min), as of 20");
            assertThat(details(client, job))
                    .startsWith("Labelling `*my* [clips](x)`")
                    .contains(
                            "Progress: 0 of 1 video (0%)",
                            "In progress: `video-0`", "Failed: 1 video; the last one, `broken`");
            assertThat(client.newUntypedWorkflowStub(job).describe().getStaticSummary())
                    .isEqualTo("Label 2 videos as `*my* [clips](x)`");
            assertThat(client.newUntypedWorkflowStub(video).describe().getStaticSummary())
                    .isEqualTo("Label the video `video-0`");

            assertThat(cluster.result(job).exitCode()).isEqualTo(3);
            assertThat(details(client, job))
                    .contains("State: done", "1 of 1 video (100%)")
                    .doesNotContain("Time left");
            assertThat(client.fetchHistory(video).getEvents())
                    .filteredOn(HistoryEvent::hasActivityTaskScheduledEventAttributes)
                    .map(event -> event.getUserMetadata().getSummary().getData().toStringUtf8())
                    .contains("\"Estimate optical flow, frames 8 to 15\"", "\"Match masks into tracks\"")
                    .doesNotContain("");
        }
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aSubmissionThatLearnsClaimsNoNumberOfVideosAndHasAResult() throws Exception {
        try (Cluster cluster = new Cluster(server, folder)) {
            cluster.workerInThisProcess();
            Path clips = folder.resolve("clips");
            cluster.run("generate", "--clips", "1", "--frames", "4", "--size", "96x64", "--out", clips.toString());
            Cluster.Run run = cluster.run(
                    "submit",
                    clips.resolve("frames").toString(),
                    "--out",
                    cluster.out().toString(),
                    "--learn-from",
                    clips.resolve("annotations.json").toString(),
                    "--set=training.steps=2",
                    "--set=training.batch=1",
                    "--json");
            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(lastLine(run).fieldNames()).toIterable().containsExactly("job", "state", "output");

            Cluster.Run result = cluster.run("result", lastLine(run).get("job").asText());
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.out()).contains("learned from", "labelled 1 video");
        }
    }

    @Test
    void aServerThatIsTooOldForAutoscalingIsNamed() {
        assertThat(RemoteService.backlogWarning("1.27.2")).get().asString().contains("1.27.2", "KEDA");
        assertThat(List.of("1.28.0", "1.100.1", ""))
                .allMatch(version -> RemoteService.backlogWarning(version).isEmpty());
    }

    @Test
    void aServiceThatIsNotThereIsNamedInOneLine() {
        try (Cluster cluster = new Cluster(server, folder)) {
            Cluster.Run run = cluster.run("status", "--temporal", "127.0.0.1:1");
            assertThat(run.exitCode()).isEqualTo(1);
            assertThat(run.err().strip().lines()).hasSize(1);
            assertThat(run.err()).contains("127.0.0.1:1");
            Cluster.Run namespace =
                    cluster.with("TEMPORAL_NAMESPACE", "nobodys").run("status");
            assertThat(namespace.err()).contains("no namespace nobodys");
        }
    }
}
