package io.flowcut.mlflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A real {@code mlflow server} on sqlite and a free port. The program is MLFLOW_BIN, or mlflow on the PATH; without one
 * the calling test is skipped, or fails when FLOWCUT_REQUIRE_SERVICES=1.
 */
public final class RealMlflow implements AutoCloseable {
    /** What MLflow's server reads HTTP with: the first where nothing else is installed, the second where it is. */
    public enum Http {
        H11,
        HTTPTOOLS;

        /** Makes {@code mlflow server} use it. */
        public String option() {
            return "--uvicorn-opts=--http " + name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Duration START = Duration.ofMinutes(5);
    private static final ObjectMapper JSON = new ObjectMapper();

    private static RealMlflow shared;

    private final Process process;
    private final String uri;

    private RealMlflow(Process process, String uri) {
        this.process = process;
        this.uri = uri;
    }

    /** Its address. */
    public String uri() {
        return uri;
    }

    /** Python of the environment that the program is installed in, with MLflow's own client. */
    public Path python() throws IOException {
        return program().orElseThrow().toRealPath().resolveSibling("python");
    }

    /** One server for all tests of this process that give their experiments and models names of their own. It ends with the process. */
    public static synchronized RealMlflow shared() throws IOException, InterruptedException {
        if (shared == null) {
            shared = start(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "mlflow"));
            Runtime.getRuntime().addShutdownHook(new Thread(shared::close));
        }
        return shared;
    }

    /** Starts a server whose state is in this folder. */
    public static RealMlflow start(Path folder) throws IOException, InterruptedException {
        return start(folder, Map.of());
    }

    /**
     * Starts a server with further variables and options.
     *
     * @param environment variables for the server
     * @param options of {@code mlflow server}, which replace those of other servers here
     */
    public static RealMlflow start(Path folder, Map<String, String> environment, String... options)
            throws IOException, InterruptedException {
        Optional<Path> program = program();
        if (program.isEmpty()) {
            if ("1".equals(System.getenv("FLOWCUT_REQUIRE_SERVICES"))) {
                throw new IllegalStateException("FLOWCUT_REQUIRE_SERVICES=1 and no mlflow (set MLFLOW_BIN)");
            }
            Assumptions.abort("skipped: no mlflow program (set MLFLOW_BIN)");
        }
        int port;
        try (ServerSocket socket = new ServerSocket(0)) {
            port = socket.getLocalPort();
        }
        List<String> command = new ArrayList<>(List.of(
                program.orElseThrow().toString(),
                "server",
                "--host=127.0.0.1",
                "--port=" + port,
                "--workers=1",
                "--backend-store-uri=sqlite:///" + folder.resolve("mlflow.db"),
                "--artifacts-destination=" + folder.resolve("artifacts")));
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("server.log").toFile());
        builder.environment().putAll(Map.of("MLFLOW_DISABLE_TELEMETRY", "true", "DO_NOT_TRACK", "true"));
        // Processes for jobs, which nothing here gives it, would take longer to start than the server.
        builder.environment().put("MLFLOW_SERVER_ENABLE_JOB_EXECUTION", "false");
        builder.environment().putAll(environment);
        RealMlflow server = new RealMlflow(builder.start(), "http://127.0.0.1:" + port);
        server.awaitHealthy(folder.resolve("server.log"));
        return server;
    }

    /** Reads over plain REST, not by the code under test. */
    public JsonNode get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(uri + path)));
    }

    /** Asks, or changes, over plain REST. */
    public JsonNode post(String path, String content, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(uri + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(content));
        return send(headers.length == 0 ? request : request.headers(headers));
    }

    /** A new connection each time: the server closes one that was idle for five seconds, also while a request is on its way. */
    private static HttpClient http() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http().send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(response.statusCode() + ": " + response.body());
        }
        return JSON.readTree(response.body());
    }

    /** The runs of an experiment, the first that began first. */
    public JsonNode runs(String experiment, String... headers) throws IOException, InterruptedException {
        JsonNode found = post(
                "/api/2.0/mlflow/experiments/search",
                "{\"max_results\":1,\"filter\":\"name = '" + experiment + "'\"}",
                headers);
        String id = found.at("/experiments/0/experiment_id").asText();
        return id.isEmpty()
                ? JSON.createArrayNode()
                : post(
                                "/api/2.0/mlflow/runs/search",
                                "{\"experiment_ids\":[\"" + id + "\"],\"order_by\":[\"attributes.start_time ASC\"]}",
                                headers)
                        .path("runs");
    }

    private static Optional<Path> program() {
        String named = System.getenv("MLFLOW_BIN");
        if (named != null) {
            return Optional.of(Path.of(named));
        }
        return Stream.of(System.getenv("PATH").split(":"))
                .map(folder -> Path.of(folder, "mlflow"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private void awaitHealthy(Path log) throws IOException, InterruptedException {
        HttpRequest health = HttpRequest.newBuilder(URI.create(uri + "/health")).build();
        Instant deadline = Instant.now().plus(START);
        while (Instant.now().isBefore(deadline) && process.isAlive()) {
            try {
                if (http().send(health, HttpResponse.BodyHandlers.discarding()).statusCode() == 200) {
                    return;
                }
            } catch (IOException e) {
                // Not listening yet: the loop is the wait.
            }
            Thread.sleep(250);
        }
        close();
        throw new IllegalStateException("mlflow server did not start:\n" + Files.readString(log));
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
        try {
            process.waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
