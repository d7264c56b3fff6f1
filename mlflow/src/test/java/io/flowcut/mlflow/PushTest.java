package io.flowcut.mlflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import io.flowcut.mlflow.TrackingEvent.ArtifactLogged;
import io.flowcut.mlflow.TrackingEvent.ModelRegistered;
import io.flowcut.mlflow.TrackingEvent.RunEnded;
import io.flowcut.mlflow.TrackingEvent.RunStarted;
import io.flowcut.mlflow.TrackingEvent.Status;
import io.flowcut.mlflow.TrackingEvent.TagsSet;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import okhttp3.Credentials;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What arrives when a server does not take everything. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class PushTest {
    private static final String RUN = "run-1";
    private static final int LARGE = 8 << 20;

    @TempDir
    Path folder;

    private final Map<String, String> environment = new HashMap<>();
    private final CountDownLatch end = new CountDownLatch(1);
    private FakeMlflow server;
    private Outbox outbox;

    @BeforeEach
    void start() throws Exception {
        server = new FakeMlflow();
        environment.put("MLFLOW_TRACKING_URI", server.uri());
        environment.put("MLFLOW_HTTP_REQUEST_TIMEOUT", "2");
        outbox = new Outbox(folder.resolve(".flowcut/tracking"));
        outbox.append(RUN, new RunStarted("e", "r", 1, Map.of(), Map.of()));
    }

    @AfterEach
    void stop() {
        end.countDown();
        server.close();
    }

    private Pushed push() {
        return new Tracking(environment, new NoUploader()).push(outbox, () -> {});
    }

    private void append(String... artifacts) throws IOException {
        for (String path : artifacts) {
            Path file = folder.resolve(path);
            Files.createDirectories(file.getParent());
            Files.writeString(file, path);
            outbox.append(RUN, new ArtifactLogged(file.toString(), path));
        }
    }

    private void silent(HttpExchange exchange) throws IOException {
        try {
            end.await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    private List<TrackingEvent> waiting() {
        return outbox.pending(RUN).stream().map(Outbox.Entry::event).toList();
    }

    private boolean ended() {
        return server.requests("runs/update").stream()
                .anyMatch(request -> request.text().contains("FINISHED"));
    }

    @Test
    void aServerThatFailsLosesNothingAndLearnsNoMoreThanItNeeds() throws Exception {
        environment.put("MLFLOW_TRACKING_TOKEN", "s3cr3t");
        server.on("experiments/get-by-name", exchange -> {
            server.read(exchange);
            FakeMlflow.answer(exchange, 500, "");
        });
        assertThat(push().trouble().orElseThrow())
                .contains(server.uri())
                .contains("500")
                .doesNotContain("s3cr3t");
        assertThat(server.requests.get(0).headers().get("Authorization")).containsExactly("Bearer s3cr3t");
        assertThat(waiting()).hasSize(1);
    }

    @Test
    void callsAreMadeByMlflowsClientAndFilesByOurs() throws Exception {
        append("a.txt");
        assertThat(push().trouble()).isEmpty();
        assertThat(server.requests)
                .hasSizeGreaterThan(2)
                .allSatisfy(request -> assertThat(
                                request.headers().get("User-agent").get(0))
                        .startsWith(request.method().equals("PUT") ? "okhttp" : "mlflow-java-client"));
    }

    @Test
    void aRedirectThatMlflowsClientTakesForTheAnswerLosesNothing() throws Exception {
        outbox.append(RUN, new TagsSet(Map.of("kept", "yes")));
        try (FakeMlflow moved = new FakeMlflow()) {
            server.on("", exchange -> {
                server.read(exchange);
                exchange.getResponseHeaders().set("Location", moved.uri() + exchange.getRequestURI());
                FakeMlflow.answer(exchange, 308, "<html>moved</html>");
            });
            assertThat(push().trouble()).isEmpty();
            assertThat(moved.requests("runs/log-batch").get(0).text()).contains("kept");
        }
    }

    @Test
    void aTokenDoesNotFollowARedirectToAnotherServer() throws Exception {
        environment.put("MLFLOW_TRACKING_TOKEN", "s3cr3t");
        try (FakeMlflow login = new FakeMlflow()) {
            server.on("", exchange -> {
                server.read(exchange);
                exchange.getResponseHeaders().set("Location", login.uri() + exchange.getRequestURI());
                FakeMlflow.answer(exchange, 307, "moved");
            });
            push();
            assertThat(login.requests)
                    .isNotEmpty()
                    .noneMatch(request -> request.headers().containsKey("Authorization"));
        }
    }

    @Test
    void mlflowsClientHasThePasswordOnceTheServerHasAnswered() {
        environment.put("MLFLOW_TRACKING_USERNAME", "ann");
        environment.put("MLFLOW_TRACKING_PASSWORD", "s3cr3t");
        assertThat(push().trouble()).isEmpty();
        Map<String, List<String>> headers =
                server.requests("runs/search").get(0).headers();
        assertThat(headers.get("User-agent").get(0)).startsWith("mlflow-java-client");
        assertThat(headers.get("Authorization")).containsExactly(Credentials.basic("ann", "s3cr3t"));
    }

    @Test
    void noRequestOffersAnotherProtocolThanHttp1() throws Exception {
        append("a.txt");
        assertThat(push().trouble()).isEmpty();
        assertThat(server.requests("a.txt").get(0).text()).isEqualTo("a.txt");
        assertThat(server.requests)
                .allSatisfy(request -> assertThat(request.headers()).doesNotContainKey("Upgrade"));
    }

    @Test
    @Tag("slow")
    void aServerThatAcceptsAndSaysNothingEndsThePush() throws Exception {
        append("a.txt", "b.txt", "c.txt");
        try (ServerSocket mute = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            environment.put("MLFLOW_TRACKING_URI", "http://localhost:" + mute.getLocalPort());
            long start = System.nanoTime();
            assertThat(push().trouble().orElseThrow()).contains("silent for 2 s");
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(15));
        }
        assertThat(waiting()).hasSize(4);
    }

    @Test
    void aRefusedArtifactIsReportedAndTheRestGoesOn() throws Exception {
        append("large.bin", "report.html");
        outbox.append(RUN, new RunEnded(Status.FINISHED, 2));
        server.on("large.bin", exchange -> FakeMlflow.answer(exchange, 413, "<html>too large</html>"));
        Pushed pushed = push();
        assertThat(pushed.events()).isEqualTo(3);
        assertThat(pushed.trouble().orElseThrow()).contains("large.bin").contains("413");
        assertThat(pushed.pages()).containsOnlyKeys(RUN);
        assertThat(server.requests("report.html")).hasSize(1);
        assertThat(ended()).isTrue();

        assertThat(waiting())
                .containsExactly(new ArtifactLogged(folder.resolve("large.bin").toString(), "large.bin"));
        server.on("large.bin", exchange -> FakeMlflow.answer(exchange, 200, "{}"));
        assertThat(push()).extracting(Pushed::events, Pushed::trouble).containsExactly(1, Optional.empty());
        assertThat(waiting()).isEmpty();
    }

    @Test
    @Tag("slow")
    void anArtifactThatIsNotAnsweredIsReportedAndTheRestGoesOn() throws Exception {
        append("stuck.bin", "report.html");
        outbox.append(RUN, new RunEnded(Status.FINISHED, 2));
        server.on("stuck.bin", this::silent);
        assertThat(push().trouble().orElseThrow()).contains("stuck.bin").contains("silent for 2 s");
        assertThat(server.requests("report.html")).hasSize(1);
        assertThat(ended()).isTrue();
        assertThat(waiting()).hasSize(1);
    }

    @Test
    @Tag("slow")
    void afterTwoArtifactsWithoutAnAnswerTheOthersWait() throws Exception {
        append("a/1", "a/2", "a/3", "a/4", "a/5");
        outbox.append(RUN, new RunEnded(Status.FINISHED, 2));
        for (int i = 1; i <= 5; i++) {
            server.on("a/" + i, this::silent);
        }
        long start = System.nanoTime();
        assertThat(push().troubles()).hasSize(5);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(15));
        assertThat(ended()).isTrue();
        assertThat(waiting()).hasSize(5);
    }

    @Test
    @Tag("slow")
    void anUploadMayTakeLongerThanASilence() throws Exception {
        Path large = Files.write(folder.resolve("large.bin"), new byte[LARGE]);
        outbox.append(RUN, new ArtifactLogged(large.toString(), "large.bin"));
        server.on("large.bin", exchange -> {
            InputStream content = exchange.getRequestBody();
            int length = 0;
            for (int read = 0; read >= 0; read = content.readNBytes(LARGE / 8).length == 0 ? -1 : LARGE / 8) {
                length += read;
                pause(Duration.ofMillis(400));
            }
            FakeMlflow.answer(exchange, length == LARGE ? 200 : 400, "{}");
        });
        assertThat(push().trouble()).isEmpty();
    }

    private static void pause(Duration time) throws IOException {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @Test
    @Tag("slow")
    void anUploadThatNobodyReadsEnds() throws Exception {
        Path large = Files.write(folder.resolve("large.bin"), new byte[8 * LARGE]);
        outbox.append(RUN, new ArtifactLogged(large.toString(), "large.bin"));
        server.on("large.bin", this::silent);
        assertThat(push().trouble().orElseThrow()).contains("large.bin").contains("silent for");
    }

    @Test
    void aModelWaitsForItsFiles() throws Exception {
        append("model/weights");
        outbox.append(RUN, new ModelRegistered("m", "model", "", "val/AP50", Optional.of(0.5), "d", Map.of()));
        outbox.append(RUN, new TagsSet(Map.of("a", "b")));
        server.on("weights", exchange -> FakeMlflow.answer(exchange, 500, "{}"));
        push();
        assertThat(server.requests("model-versions/create")).isEmpty();
        assertThat(waiting())
                .extracting(event -> (Object) event.getClass())
                .containsExactly(ArtifactLogged.class, ModelRegistered.class);
        server.on("weights", exchange -> FakeMlflow.answer(exchange, 200, "{}"));
        assertThat(push().trouble()).isEmpty();
        assertThat(server.requests("model-versions/create")).hasSize(1);
    }

    @Test
    void aMissingFileIsReportedAndTheRestGoesOn() {
        outbox.append(RUN, new ArtifactLogged(folder.resolve("gone").toString(), "gone"));
        outbox.append(RUN, new RunEnded(Status.FINISHED, 2));
        assertThat(push().trouble().orElseThrow()).contains("gone: is missing");
        assertThat(ended()).isTrue();
        assertThat(waiting()).hasSize(1);
    }

    @Test
    void filesOfAnOutputFolderThatWasMovedAreFound() throws Exception {
        Files.writeString(folder.resolve("run.json"), "{}");
        outbox.append(RUN, new ArtifactLogged("/no/such/folder/run.json", "run.json"));
        assertThat(push().trouble()).isEmpty();
        assertThat(server.requests("artifacts/run.json")).hasSize(1);
    }

    @Test
    void whatEndsThePushEndsAnUploadToo() throws Exception {
        append("a.txt");
        Tracking tracking = new Tracking(environment, new NoUploader());
        int[] calls = {0};
        assertThatThrownBy(() -> tracking.push(outbox, () -> {
                    if (++calls[0] == 3) {
                        throw new IllegalStateException("stopped");
                    }
                }))
                .hasMessage("stopped");
        assertThat(server.requests("a.txt")).isEmpty();
        assertThat(waiting()).hasSize(1);
    }

    /** After two such answers MLflow's client has no connection left, and waits for one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("slow")
    void aServerWithTooManyRequestsIsAskedAgain(int refusals) throws Exception {
        environment.put("MLFLOW_HTTP_REQUEST_TIMEOUT", "4");
        int[] calls = {0};
        server.on("runs/search", exchange -> {
            server.read(exchange);
            FakeMlflow.answer(exchange, ++calls[0] <= refusals ? 429 : 200, "{}");
        });
        assertThat(push().trouble()).isEmpty();
        // One search finds no run, and another one no twin of the new run.
        assertThat(calls[0]).isEqualTo(refusals + 2);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void aServerWithoutLoggedModelsStillGetsTheVersion() {
        outbox.append(RUN, new ModelRegistered("m", "model", "", "val/AP50", Optional.of(0.5), "d", Map.of()));
        server.on("logged-models", exchange -> FakeMlflow.answer(exchange, 404, "Not Found"));

        assertThat(push().warning(trouble -> trouble)).isEmpty();
        assertThat(server.requests("model-versions/create")).hasSize(1);
    }

    private void serverHas(String... idsAndStates) {
        String runs = Stream.of(idsAndStates)
                .map(run -> "{\"info\":{\"run_id\":\"%s\",\"experiment_id\":\"1\",\"status\":\"%s\"}}"
                        .formatted((Object[]) run.split(" ")))
                .collect(Collectors.joining(","));
        server.on("runs/search", exchange -> {
            server.read(exchange);
            FakeMlflow.answer(exchange, 200, "{\"runs\":[" + runs + "]}");
        });
    }

    @Test
    void aRunThatAnotherProcessEndsWhileItIsReopenedStaysEnded() {
        serverHas("a KILLED");
        server.on("runs/update", exchange -> {
            server.read(exchange);
            if (!outbox.hasEnded(RUN)) {
                outbox.append(RUN, new RunEnded(Status.FINISHED, 2));
                outbox.markSent(RUN, outbox.all(RUN).get(1).end());
            }
            FakeMlflow.answer(exchange, 200, "{}");
        });
        assertThat(push().trouble()).isEmpty();
        assertThat(server.requests("runs/update"))
                .map(request -> request.text().contains("FINISHED"))
                .containsExactly(false, true);
    }

    @Test
    void aDuplicateThatAKilledProcessMadeIsDeletedAtTheEnd() {
        serverHas("first RUNNING", "second RUNNING");
        outbox.append(RUN, new RunEnded(Status.FINISHED, 2));
        assertThat(push().trouble()).isEmpty();
        assertThat(server.requests("runs/delete"))
                .singleElement()
                .satisfies(request -> assertThat(request.text()).contains("second"));
        assertThat(ended()).isTrue();
    }

    @Test
    void aUserWhoMayNotDeleteRunsEndsTheDuplicateAndTakesItsKey() {
        serverHas("first RUNNING", "second RUNNING");
        server.on("runs/delete", exchange -> FakeMlflow.answer(exchange, 403, "Permission denied"));
        outbox.append(RUN, new RunEnded(Status.FINISHED, 2));

        assertThat(push().trouble()).isEmpty();

        assertThat(server.requests("runs/update"))
                .map(FakeMlflow.Request::text)
                .satisfiesExactly(
                        duplicate -> assertThat(duplicate).contains("second", "KILLED"),
                        own -> assertThat(own).contains("first", "FINISHED"));
        assertThat(server.requests("runs/log-batch"))
                .anySatisfy(request -> assertThat(request.text()).contains("second", "duplicate-of-" + RUN));
    }

    @Test
    void ofTwoProcessesThatMakeARunAtOnceTheLaterOneGivesWay() {
        serverHas();
        server.on("runs/create", exchange -> {
            server.read(exchange);
            serverHas("theirs RUNNING", "ours RUNNING");
            FakeMlflow.answer(exchange, 200, "{\"run\":{\"info\":{\"run_id\":\"ours\"}}}");
        });
        assertThat(push().trouble()).isEmpty();
        assertThat(server.requests("runs/delete"))
                .singleElement()
                .satisfies(request -> assertThat(request.text()).contains("ours"));
    }
}
