package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.worker.endtoend.Outputs;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A worker in a process of its own on a real Temporal server, as a cluster sees it. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("extended")
class WorkerLifeTest {
    /** Longer than the test may take: a step that is not handed back never goes on. */
    private static final String NO_TIMEOUT = "chunk.heartbeatTimeout=600";

    @TempDir
    Path folder;

    @Test
    void aBusyWorkerThatIsToldToStopExitsWithZeroAndAnotherGoesOnAtOnce() throws Exception {
        Path videos = Cluster.videos(folder, 1, 32);
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess leaving = cluster.worker("--set", "worker.gracePeriod=0");
            String job = cluster.submit(videos, "--set", NO_TIMEOUT, "--set", "chunk.frames=32");
            cluster.awaitRunning(job, "video-0", "EstimateFlow");

            assertThat(leaving.terminate(60)).as(leaving::err).isZero();
            assertThat(leaving.err())
                    .contains("handed back EstimateFlow", "its unfinished steps go to other workers")
                    .doesNotContain("CancellationException", "Activity failure");

            ProgramProcess next = cluster.worker();
            Cluster.Run result = cluster.result(job);
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(next.terminate(60)).as(next::err).isZero();

            Path undisturbed = folder.resolve("undisturbed");
            Cluster.Run run = Cluster.run(
                    Map.of("FLOWCUT_STORAGE_SCRATCH", folder.resolve("scratch").toString()),
                    Cluster.quick("label", videos.toString(), "--out", undisturbed.toString(), "--name", "t"));
            assertThat(run.exitCode()).as(run.err()).isZero();
            assertThat(Outputs.labelDigests(cluster.out())).isEqualTo(Outputs.labelDigests(undisturbed));
        }
    }

    @Test
    void aWorkerIsReadyOnlyWhileTemporalAnswersAndInitWaitsForIt() throws Exception {
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = new Cluster(server, folder)) {
            int port = RealTemporal.freePort();
            ProgramProcess worker = cluster.worker("--set", "metrics.port=" + port);
            await(port, "/readyz", 200);

            server.kill();
            ProgramProcess init = ProgramProcess.start(
                    folder, "init", Map.of("TEMPORAL_ADDRESS", server.address()), List.of("temporal", "init"));
            assertThat(await(port, "/readyz", 503))
                    .contains("temporal: the Temporal service at " + server.address() + " does not answer");
            await(port, "/healthz", 200);

            init.awaitError("trying again");

            server.start();
            await(port, "/readyz", 200);
            assertThat(init.waitFor(60)).as(init::err).isZero();
            assertThat(worker.terminate(60)).as(worker::err).isZero();
        }
    }

    @Test
    void everyLineOfAJsonLogIsAnObjectWithItsMessageFilledIn() throws Exception {
        try (RealTemporal server = RealTemporal.start(folder);
                Cluster cluster = new Cluster(server, folder)) {
            ProgramProcess worker = cluster.worker("--set", "log.format=json");
            Cluster.Run result = cluster.result(cluster.submit(Cluster.videos(folder, 1, 4)));
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(worker.terminate(60)).as(worker::err).isZero();

            List<JsonNode> lines = jsonLines(worker.out() + worker.err());
            assertThat(lines)
                    .extracting(line -> line.get("message").asText())
                    .noneMatch(message -> message.contains("{}"))
                    .anyMatch(message -> message.startsWith("worker ready: "))
                    .contains("flowcut: worker stopped");
            assertThat(lines).anySatisfy(line -> {
                assertThat(line.path("arguments")).isNotEmpty();
                assertThat(line.get("message").asText())
                        .contains(line.get("arguments").get(0).asText());
            });

            ProgramProcess refused = cluster.beginWorker("--set", "log.format=json", "--queues", "\"none\"\\");
            assertThat(refused.waitFor(60)).isEqualTo(2);
            assertThat(jsonLines(refused.err())).singleElement().satisfies(line -> {
                assertThat(line.get("level").asText()).isEqualTo("ERROR");
                assertThat(line.get("message").asText()).contains("none");
            });
        }
    }

    /** Reads a log, whose lines must have the released fields. */
    private static List<JsonNode> jsonLines(String log) throws Exception {
        ObjectMapper strict = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        List<JsonNode> lines = new ArrayList<>();
        for (String text : log.lines().toList()) {
            JsonNode line = strict.readTree(text);
            assertThat(line.fieldNames())
                    .toIterable()
                    .as(text)
                    .contains(
                            "sequenceNumber",
                            "timestamp",
                            "nanoseconds",
                            "level",
                            "threadName",
                            "loggerName",
                            "context",
                            "mdc",
                            "message",
                            "throwable");
            lines.add(line);
        }
        return lines;
    }

    /** Waits until a probe has this status; returns its text. */
    static String await(int port, String path, int status) throws Exception {
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest probe = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .build();
        while (true) {
            HttpResponse<String> answer = http.send(probe, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() == status) {
                return answer.body();
            }
            Thread.sleep(100);
        }
    }
}
