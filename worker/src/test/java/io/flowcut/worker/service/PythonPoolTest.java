package io.flowcut.worker.service;

import static io.flowcut.activities.testing.PythonModelFiles.noted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.WorkflowIds;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelResult;
import io.temporal.api.enums.v1.TaskQueueType;
import io.temporal.api.taskqueue.v1.TaskQueue;
import io.temporal.api.workflow.v1.PendingActivityInfo;
import io.temporal.api.workflowservice.v1.DescribeTaskQueueRequest;
import io.temporal.client.WorkflowClient;
import io.temporal.client.WorkflowOptions;
import io.temporal.client.WorkflowStub;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Temporal service on which only some workers have Python and a model. */
@Tag("slow")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class PythonPoolTest {
    @TempDir
    Path folder;

    private Path journal;
    private Path model;
    private String python;

    @BeforeEach
    void findPython() {
        python = "--set=models.python=" + PythonModelFiles.python();
        journal = folder.resolve("journal");
        model = folder.resolve("model.py");
    }

    /** By default, a process of this cluster has neither models nor Python. */
    private Cluster cluster(RealTemporal server) {
        return new Cluster(server, folder)
                .with("FLOWCUT_MODELS_CACHE", folder.resolve("no-models").toString())
                .with("FLOWCUT_MODELS_PYTHON", "no-such-python");
    }

    private String poolCache() {
        return "--set=models.cache=" + folder.resolve("pool-models");
    }

    private void addToPool(Cluster cluster) {
        Cluster.Run added = cluster.run("models", "add", model.toString(), "--name", "forklifts", python, poolCache());
        assertThat(added.exitCode()).as(added.err()).isZero();
    }

    private static JsonNode summary(Path out) throws IOException {
        return Json.COMPACT.readTree(out.resolve("run.json").toFile());
    }

    @Test
    void aJobWaitsForThePoolThatHasItsModelAndOutlivesAKilledWorkerWhoseModelDoesNot() throws Exception {
        Path videos = Cluster.videos(folder, 1, 16);
        // PyDLL keeps the interpreter's lock, so the model could not end by itself.
        String hang = "if not is_test_image and first_time('hang here'): ctypes.PyDLL(None).sleep(600)";
        Files.writeString(model, PythonModelFiles.square(journal, hang));
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = cluster(server)) {
            addToPool(cluster);
            cluster.workerInThisProcess("--queues", "cpu,gpu");
            String job = cluster.submit(videos, "--detector", model.toString(), "--classes", "forklift", python);
            String digest = Sha256.of(model);
            Cluster.eventually(
                    () -> assertThat(cluster.run("status", job, "--json").out())
                            .contains("waits for a worker with the model model.py (SHA-256 " + digest + ")"));

            ProgramProcess doomed = cluster.worker("--queues", "gpu", python, poolCache());
            Cluster.eventually(() -> assertThat(noted(journal, "hang")).isNotEmpty());
            List<String> loads = noted(journal, "load");
            String hanging = loads.getLast();
            assertThat(PythonModelFiles.runs(hanging)).isTrue();
            doomed.kill();
            Cluster.eventually(() -> assertThat(PythonModelFiles.runs(hanging)).isFalse());
            cluster.worker("--queues", "gpu", python, poolCache());

            Cluster.Run result = cluster.result(job);

            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(noted(journal, "load")).hasSize(loads.size() + 1);
            assertThat(summary(cluster.out()).at("/counts/tracks").asInt()).isOne();
            assertThat(summary(cluster.out()).at("/models/0/sha256").asText()).isEqualTo(digest);
        }
    }

    /** What KEDA asks for. */
    private static long backlog(WorkflowClient client) {
        DescribeTaskQueueRequest question = DescribeTaskQueueRequest.newBuilder()
                .setNamespace("default")
                .setTaskQueue(TaskQueue.newBuilder().setName(TaskQueues.GPU))
                .setTaskQueueType(TaskQueueType.TASK_QUEUE_TYPE_ACTIVITY)
                .setReportStats(true)
                .build();
        return client.getWorkflowServiceStubs()
                .blockingStub()
                .describeTaskQueue(question)
                .getStats()
                .getApproximateBacklogCount();
    }

    @Test
    @Tag("extended")
    void stepsThatAWorkerRefusesWaitInTheirQueueAndAddNothingToTheHistory() throws Exception {
        Path videos = Cluster.videos(folder, 1, 64);
        Files.writeString(model, PythonModelFiles.square(journal, "pass"));
        try (RealTemporal server = RealTemporal.start(folder, "limit.historyCount.error=400");
                Cluster cluster = cluster(server)) {
            WorkflowClient client = server.client();
            addToPool(cluster);
            cluster.workerInThisProcess("--queues", "cpu");
            cluster.workerInThisProcess("--queues", "gpu", "--set=worker.slots=4");
            String job = cluster.submit(
                    videos,
                    "--detector",
                    model.toString(),
                    "--classes",
                    "forklift",
                    python,
                    "--set=chunk.parallelism=8");
            String video = WorkflowIds.video(job, "video-0");
            cluster.await(job, status -> status.stage().equals("waiting"));
            Supplier<List<PendingActivityInfo>> steps = () -> client.newUntypedWorkflowStub(video)
                    .describe()
                    .getRawDescription()
                    .getPendingActivitiesList();
            Cluster.eventually(() -> assertThat(steps.get()).hasSize(8).allMatch(PendingActivityInfo::hasLastFailure));
            int events = cluster.history(video).size();
            int attempts = steps.get().stream()
                    .mapToInt(PendingActivityInfo::getAttempt)
                    .sum();

            List<Long> backlogs = new ArrayList<>();
            for (int look = 0; look < 15; look++) {
                Thread.sleep(3000);
                backlogs.add(backlog(client));
            }

            assertThat(backlogs).filteredOn(waiting -> waiting > 0).hasSizeGreaterThan(10);
            assertThat(steps.get().stream()
                            .mapToInt(PendingActivityInfo::getAttempt)
                            .sum())
                    .isGreaterThan(attempts);
            assertThat(cluster.history(video)).hasSize(events);
            cluster.workerInThisProcess("--queues", "gpu", python, poolCache());
            Cluster.Run result = cluster.result(job);
            assertThat(result.exitCode()).as(result.err()).isZero();
        }
    }

    private LabelResult request(RealTemporal server, Path videos, String out, Map<String, Object> settings) {
        WorkflowStub job = server.client()
                .newUntypedWorkflowStub(
                        "LabelVideos",
                        WorkflowOptions.newBuilder()
                                .setWorkflowId(UUID.randomUUID().toString())
                                .setTaskQueue(TaskQueues.CPU)
                                .build());
        job.start(
                new LabelRequest(List.of(videos.toString()), folder.resolve(out).toString()).with(settings));
        return job.getResult(LabelResult.class);
    }

    @Test
    void aRequestGetsAModelThatAWorkerHasAddedAndNoOtherCode() throws Exception {
        Path videos = Cluster.videos(folder, 1, 12);
        Path weights = Files.writeString(folder.resolve("weights"), "forklift");
        String reading = "note('weights ' + Path('" + weights + "').read_text())"
                // It shows its masks only in the video. No worker has the SAM that boxes would need.
                + "\n        if is_test_image: return [dict(xyxy=[], confidence=[], class_id=[], mask=None)]";
        Files.writeString(model, PythonModelFiles.square(journal, reading) + "CLASSES = ['forklift']");
        Path otherJournal = folder.resolve("other-journal");
        Path other = Files.createDirectory(folder.resolve("other"));
        Files.writeString(other.resolve("model.py"), PythonModelFiles.square(otherJournal, "pass") + "note('run')");
        String otherDigest = Sha256.of(other.resolve("model.py"));
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = cluster(server)) {
            addToPool(cluster);
            String card = Files.readString(folder.resolve("pool-models/forklifts/card.json"));
            Files.writeString(other.resolve("card.json"), card.replace(Sha256.of(model), otherDigest));
            cluster.workerInThisProcess("--queues", "cpu", python);
            cluster.workerInThisProcess("--queues", "gpu", python, poolCache());

            request(server, videos, "named", Map.of("detector.model", "forklifts"));

            assertThat(summary(folder.resolve("named")).get("labelledBy").asText())
                    .startsWith("detector forklifts (SHA-256 " + Sha256.of(model) + "; Python 3.");
            assertThat(summary(folder.resolve("named"))
                            .at("/classes/tracks/forklift")
                            .asInt())
                    .isOne();
            for (Path path : List.of(other, other.resolve("model.py"))) {
                assertThatThrownBy(() -> request(server, videos, "refused", Map.of("detector.model", path.toString())))
                        .hasStackTraceContaining("a worker runs no code that a request names");
            }
            Map<String, Object> pinned = Map.of("detector.model", other.toString(), "detector.sha256", otherDigest);
            assertThatThrownBy(() -> request(server, videos, "refused", pinned))
                    .hasStackTraceContaining("no worker has started with a model in Python that has " + otherDigest);
            assertThat(otherJournal).doesNotExist();

            Files.writeString(weights, "retrained");
            request(server, videos, "retrained", Map.of("detector.model", "forklifts"));

            assertThat(noted(journal, "weights")).contains("retrained");
        }
    }
}
