package io.flowcut.activities.models.hub;

import static io.flowcut.activities.models.hub.FakeHub.COMMIT;
import static io.flowcut.activities.models.hub.FakeHub.MODEL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HuggingFaceHubTest {
    private static final String WEIGHTS = "model.safetensors";
    private static final List<String> FILES = List.of("config.json", WEIGHTS, "pytorch_model.bin");
    private static final String TOKEN = "hf_secret";

    @TempDir
    Path folder;

    private final Map<String, String> environment = new HashMap<>();
    private final byte[] weights = new byte[300_000];
    private FakeHub server;

    @BeforeEach
    void start() throws IOException {
        new Random(1).nextBytes(weights);
        server = new FakeHub();
        server.put(WEIGHTS, weights);
        environment.putAll(Map.of("HF_HOME", folder.toString(), "HF_ENDPOINT", server.endpoint(), "HF_TOKEN", TOKEN));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private Snapshot fetch(String revision) {
        return fetch(revision, Progress.NONE);
    }

    private Snapshot fetch(String revision, Progress progress) {
        return new HuggingFaceHub(HubOptions.of(environment)).fetch(MODEL, revision, FILES, progress);
    }

    private Path model() {
        return folder.resolve("hub/models--someone--small-model");
    }

    private Path partial() {
        return model().resolve("blobs").resolve(Sha256.of(weights) + ".flowcut.incomplete");
    }

    private void assertFails(String revision, ErrorType type, String... parts) {
        assertThatThrownBy(() -> fetch(revision))
                .isInstanceOf(FlowCutException.class)
                .hasMessageStartingWith("model " + MODEL + ": ")
                .hasMessageContainingAll(parts)
                .hasMessageNotContainingAny(TOKEN, "signature", "\n")
                .extracting(e -> ((FlowCutException) e).type())
                .isEqualTo(type);
    }

    @Test
    void filesLieInTheCacheAsTheToolsOfTheHubKeepThem() throws IOException {
        List<Long> progress = new ArrayList<>();
        Snapshot snapshot = fetch("main", (file, done, size) -> {
            if (file.equals(WEIGHTS)) {
                assertThat(size).isEqualTo(weights.length);
                progress.add(done);
            }
        });
        assertThat(snapshot.commit()).isEqualTo(COMMIT);
        assertThat(snapshot.licence()).isEqualTo("apache-2.0");
        assertThat(snapshot.files().keySet()).containsExactly("config.json", WEIGHTS);
        assertThat(snapshot.file(WEIGHTS)).hasBinaryContent(weights);
        assertThatThrownBy(() -> snapshot.file("pytorch_model.bin"))
                .hasMessage("model " + MODEL + ": has no pytorch_model.bin");
        assertThat(progress).isSorted().endsWith((long) weights.length);

        Path link = model().resolve("snapshots").resolve(COMMIT).resolve(WEIGHTS);
        assertThat(snapshot.file(WEIGHTS)).isEqualTo(link);
        assertThat(Files.readSymbolicLink(link)).isEqualTo(Path.of("../../blobs", Sha256.of(weights)));
        assertThat(model().resolve("refs/main")).hasContent(COMMIT);
        assertThat(model().resolve(".no_exist").resolve(COMMIT).resolve("pytorch_model.bin"))
                .isEmptyFile();
        try (Stream<Path> left = Files.list(model().resolve("blobs"))) {
            assertThat(left.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrderElementsOf(server.etags.values());
        }
    }

    @Test
    void theTokenGoesToTheHubAlone() {
        fetch("main");
        assertThat(server.asked("?signature")).isEqualTo(1);
        assertThat(server.requests)
                .allMatch(request -> request.contains("?signature") != request.endsWith(" with " + TOKEN));
    }

    @Test
    void whatIsInTheCacheIsNotAskedForAgain() {
        fetch("main");
        server.requests.clear();
        assertThat(fetch("main").files()).hasSize(2);
        assertThat(server.requests).hasSize(1).allMatch(request -> request.contains("/revision/main"));
        assertThat(fetch(COMMIT).licence()).isEqualTo("apache-2.0");
        assertThat(server.requests).hasSize(1);
    }

    @Test
    void aCommitAndAPullRequestAreRevisionsToo() {
        assertThat(fetch(COMMIT).files()).hasSize(2);
        assertThat(model().resolve("refs")).doesNotExist();
        assertThat(fetch("refs/pr/1").commit()).isEqualTo(COMMIT);
        assertThat(server.requests).anyMatch(request -> request.contains("/revision/refs%2Fpr%2F1"));
        assertThat(model().resolve("refs/refs/pr/1")).hasContent(COMMIT);
    }

    @Test
    void aCutConnectionIsTakenUpWhereItBroke() {
        server.on("GET " + WEIGHTS, exchange -> {
            server.restore("GET " + WEIGHTS);
            server.cut(WEIGHTS, 100_000).handle(exchange);
        });
        assertThat(fetch("main").file(WEIGHTS)).hasBinaryContent(weights);
        assertThat(server.asked("GET /" + WEIGHTS + "?signature=secret from 100000"))
                .isEqualTo(1);
        assertThat(partial()).doesNotExist();
    }

    @Test
    void whatAnEarlierAttemptBroughtIsNotLoadedAgain() throws IOException {
        assertThatThrownBy(() -> fetch("main", (file, done, size) -> {
                    if (done >= 100_000) {
                        throw new IllegalStateException("cancelled");
                    }
                }))
                .hasMessage("cancelled");
        long before = Files.size(partial());
        assertThat(before).isBetween(100_000L, 200_000L);
        assertThat(fetch("main").file(WEIGHTS)).hasBinaryContent(weights);
        assertThat(server.asked("?signature=secret from " + before)).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void aDownloadThatBringsNothingMoreEndsAndKeepsWhatItHas() {
        server.on("GET " + WEIGHTS, exchange -> {
            server.on("GET " + WEIGHTS, server.cut(WEIGHTS, 0));
            server.cut(WEIGHTS, 100_000).handle(exchange);
        });
        assertFails("main", ErrorType.STORAGE, WEIGHTS, " bytes, and the next attempt resumes there");
        // What the connection held when it was cut may be lost.
        assertThat(partial().toFile().length()).isBetween(1L, 100_000L);
    }

    @Test
    void aSilentServerIsLeftAndAskedAgain() {
        environment.put("HF_HUB_DOWNLOAD_TIMEOUT", "1");
        server.on("GET " + WEIGHTS, exchange -> {
            server.restore("GET " + WEIGHTS);
            server.cut(WEIGHTS, 100_000).handle(exchange);
            try {
                Thread.sleep(20_000);
            } catch (InterruptedException e) {
                // The test is over.
            }
        });
        assertThat(fetch("main").file(WEIGHTS)).hasBinaryContent(weights);
        assertThat(server.asked("GET /" + WEIGHTS)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {WEIGHTS, "config.json"})
    void whatDoesNotMatchItsDigestIsThrownAway(String file) throws IOException {
        server.files.get(file)[5]++;
        assertFails("main", ErrorType.STORAGE, file, "damaged");
        assertThat(model().resolve("blobs").resolve(server.etags.get(file))).doesNotExist();
        assertThat(model().resolve("snapshots").resolve(COMMIT).resolve(file)).doesNotExist();
        server.files.get(file)[5]--;
        assertThat(fetch("main").file(file)).hasBinaryContent(server.files.get(file));
    }

    @Test
    void twoAtOnceDownloadOnce() {
        List<CompletableFuture<Snapshot>> both = IntStream.range(0, 2)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> fetch("main"), Thread.ofPlatform()::start))
                .toList();
        assertThat(both).allSatisfy(one -> assertThat(one.join().file(WEIGHTS)).hasBinaryContent(weights));
        assertThat(server.asked("?signature")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"HF_HUB_OFFLINE", "TRANSFORMERS_OFFLINE"})
    void offlineTheCacheIsAllThereIs(String variable) {
        fetch("main");
        server.requests.clear();
        environment.put(variable, "1");
        assertThat(fetch("main").file(WEIGHTS)).hasBinaryContent(weights);
        assertThat(fetch(COMMIT).licence()).isEqualTo("apache-2.0");
        assertThatThrownBy(() -> fetch("main").file("pytorch_model.bin"))
                .hasMessageEndingWith("is not in the cache, and " + variable + " allows no download");
        assertFails(
                "v2", ErrorType.MISSING_MODEL, "revision v2 is not in the cache " + folder.resolve("hub"), variable);
        assertThat(new HuggingFaceHub(HubOptions.of(environment))
                        .fetch(MODEL, COMMIT, List.of("vocabulary.txt"), Progress.NONE)
                        .files())
                .isEmpty();
        assertThat(server.requests).isEmpty();
    }

    @Test
    void withoutNetworkWhatIsWholeIsUsed() {
        server.busy("GET main", 503, "Retry-After", "0", 100);
        assertFails("main", ErrorType.STORAGE, server.endpoint(), "status 503", "has only part of revision main");
        server.restore("GET main");
        fetch("main");
        server.close();
        assertThat(fetch("main").file(WEIGHTS)).hasBinaryContent(weights);
        assertFails("v2", ErrorType.STORAGE, server.endpoint() + " cannot be reached");
    }

    @ParameterizedTest
    @CsvSource({
        "401, HF_TOKEN",
        "403, /someone/small-model",
        "404, 'no such model, or no revision main of it'",
        "418, status 418"
    })
    void aRefusalSaysWhatToDo(int status, String advice) {
        server.status("GET main", status);
        assertFails("main", ErrorType.MISSING_MODEL, server.endpoint(), advice);
    }

    @ParameterizedTest
    @ValueSource(strings = {"../../x", "/etc/x", "a//b", "a/..", "C:x", "a\\b", "", ".", "a\nb"})
    void namesThatLeadOutOfTheCacheAreRefused(String name) {
        assertThatThrownBy(() -> new HuggingFaceHub(HubOptions.of(environment))
                        .fetch(MODEL, "main", List.of(name), Progress.NONE))
                .isInstanceOf(FlowCutException.class);
        assertThatThrownBy(() -> fetch(name)).isInstanceOf(FlowCutException.class);
        assertThat(server.requests).isEmpty();
    }

    @Test
    void anEtagThatIsAPathIsRefused() {
        server.etags.put("config.json", "../../../x");
        assertFails("main", ErrorType.STORAGE, "no digest of config.json");
    }

    @Test
    void aProxyOfTheEnvironmentIsAsked() {
        environment.put("HF_ENDPOINT", "http://hub.invalid");
        environment.put("http_proxy", server.endpoint());
        environment.put("HF_TOKEN", "");
        new HuggingFaceHub(HubOptions.of(environment)).fetch(MODEL, "main", List.of("config.json"), Progress.NONE);
        assertThat(server.requests).allMatch(request -> request.contains(" http://hub.invalid/"));
    }

    @ParameterizedTest
    @CsvSource({
        "GET main, Retry-After, 1",
        "HEAD config.json, RateLimit, '\"resolvers\";r=0;t=0'",
        "GET model.safetensors, Retry-After, 1"
    })
    @Tag("slow")
    void aRateLimitIsWaitedOut(String request, String header, String value) {
        server.busy(request, 429, header, value, 1);
        long start = System.nanoTime();

        assertThat(fetch("main").file(WEIGHTS)).hasBinaryContent(weights);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @CsvSource({
        "Retry-After, 7200, 7200",
        "RateLimit, '\"api\";r=0;t=7199', 7200",
        "Retry-After, 'Fri, 01 Jan 2100 00:00:00 GMT', ''"
    })
    void aWaitOfHoursIsReportedInstead(String header, String value, String seconds) {
        server.busy("GET main", 429, header, value, 1);

        assertFails("main", ErrorType.STORAGE, "status 429 and asks to wait " + seconds);
    }

    @Test
    void aRateLimitThatDoesNotEndIsGivenUpAndOneThatTheCacheAnswersIsNotWaitedFor() {
        server.busy("GET " + WEIGHTS, 429, "Retry-After", "0", 6);
        assertFails("main", ErrorType.STORAGE, "status 429");
        fetch("main");

        server.busy("GET main", 429, "Retry-After", "600", 1);
        assertThat(fetch("main").file(WEIGHTS)).hasBinaryContent(weights);
    }

    @Test
    void offlineNoProxyMatters() {
        fetch("main");
        environment.putAll(Map.of("ALL_PROXY", "socks4://me:secret@proxy.invalid", "HF_HUB_OFFLINE", "1"));

        assertThat(fetch("main").file(WEIGHTS)).hasBinaryContent(weights);
    }

    @ParameterizedTest
    @CsvSource({"http, GET http://hub.invalid/", "https, CONNECT hub.invalid:443"})
    void aProxyGetsItsPasswordWithTheFirstRequest(String scheme, String request) throws IOException {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<List<String>> received =
                    CompletableFuture.supplyAsync(() -> refuseOneRequest(proxy), Thread.ofPlatform()::start);
            environment.put("HF_ENDPOINT", scheme + "://hub.invalid");
            environment.put(scheme + "_proxy", "http://me:p%40ss@127.0.0.1:" + proxy.getLocalPort());

            assertThatThrownBy(() -> fetch("main"))
                    .hasMessageContaining("proxy")
                    .hasMessageNotContainingAny("p@ss", "p%40ss");
            assertThat(received.join().get(0)).startsWith(request);
            assertThat(received.join()).contains("Proxy-Authorization: Basic bWU6cEBzcw==");
        }
    }

    private static List<String> refuseOneRequest(ServerSocket proxy) {
        try (Socket client = proxy.accept()) {
            List<String> head = new BufferedReader(
                            new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            client.getOutputStream()
                    .write("HTTP/1.1 407 No\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return head;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void namesOfModelsHaveAnOwner() {
        assertThat(List.of("facebook/dinov2-small", "a/b_c.d")).allMatch(HuggingFaceHub::isName);
        assertThat(List.of("dinov2", "a/b/c", "../b", "a/b..c", "a/b--c", "./b", "a/", "/b", "a/b c", "a/b\n"))
                .noneMatch(HuggingFaceHub::isName);
    }
}
