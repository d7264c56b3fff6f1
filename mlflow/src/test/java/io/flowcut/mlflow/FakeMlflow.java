package io.flowcut.mlflow;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Answers like an MLflow server that has one run, and can be made to misbehave; a real one never does when asked. */
final class FakeMlflow implements AutoCloseable {
    /** What a request was. */
    record Request(String method, String path, Map<String, List<String>> headers, byte[] content) {
        String text() {
            return new String(content, StandardCharsets.UTF_8);
        }
    }

    private static final String RUN = "{\"info\":{\"run_id\":\"r\",\"experiment_id\":\"1\",\"status\":\"RUNNING\","
            + "\"artifact_uri\":\"%s\"},\"data\":{}}";

    /** Requests that were read whole, in order. */
    final List<Request> requests = new CopyOnWriteArrayList<>();

    private final Map<String, HttpHandler> others = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private String artifacts = "mlflow-artifacts:/1/r/artifacts";

    FakeMlflow() throws IOException {
        this(HttpServer.create());
    }

    /** @param server not yet bound */
    FakeMlflow(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    /** Host and port. */
    String host() {
        return "localhost:" + port();
    }

    int port() {
        return server.getAddress().getPort();
    }

    String uri() {
        return "http://" + host();
    }

    /** Makes the artifacts of the run lie elsewhere. */
    void placeArtifacts(String uri) {
        artifacts = uri;
    }

    /** Answers requests whose path ends so in another way. */
    void on(String ending, HttpHandler handler) {
        others.put(ending, handler);
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        for (Map.Entry<String, HttpHandler> other : others.entrySet()) {
            if (path.endsWith(other.getKey())) {
                other.getValue().handle(exchange);
                exchange.close();
                return;
            }
        }
        read(exchange);
        String run = String.format(RUN, artifacts);
        answer(
                exchange,
                200,
                switch (path.replaceFirst(".*/mlflow/", "")) {
                    case "experiments/get-by-name" -> "{\"experiment\":{\"experiment_id\":\"1\"}}";
                    case "runs/search" -> "{\"runs\":[" + run + "]}";
                    case "runs/get" -> "{\"run\":" + run + "}";
                    default -> "{}";
                });
    }

    /** Reads a request whole and remembers it. */
    void read(HttpExchange exchange) throws IOException {
        byte[] content = exchange.getRequestBody().readAllBytes();
        String path = exchange.getRequestURI().getPath();
        requests.add(new Request(exchange.getRequestMethod(), path, Map.copyOf(exchange.getRequestHeaders()), content));
    }

    static void answer(HttpExchange exchange, int status, String json) throws IOException {
        byte[] content = json.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, content.length);
        exchange.getResponseBody().write(content);
        exchange.close();
    }

    /** What was sent to a path that ends so. */
    List<Request> requests(String ending) {
        return requests.stream().filter(r -> r.path().endsWith(ending)).toList();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
