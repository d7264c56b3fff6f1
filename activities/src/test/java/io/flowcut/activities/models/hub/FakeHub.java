package io.flowcut.activities.models.hub;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.flowcut.activities.base.storage.Sha256;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Answers like the hub for one model, whose large files lie in a store at another port; can be made to misbehave. */
final class FakeHub implements AutoCloseable {
    static final String MODEL = "someone/small-model";
    static final String COMMIT = "0123456789abcdef0123456789abcdef01234567";

    /** Files from this size on are large. */
    static final int LARGE = 1000;

    /** One request: "GET /path", with " from N" where a part is asked for, and " with TOKEN". */
    final List<String> requests = new CopyOnWriteArrayList<>();

    final Map<String, byte[]> files = new ConcurrentHashMap<>();
    final Map<String, String> etags = new ConcurrentHashMap<>();
    private final Map<String, HttpHandler> others = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer hub;
    private final HttpServer store;

    FakeHub() throws IOException {
        hub = listen(this::answer);
        store = listen(this::content);
        put("README.md", "---\nlicense: apache-2.0\n---\n# Small\n".getBytes(StandardCharsets.UTF_8));
        put("config.json", "{\"hidden_size\": 384}".getBytes(StandardCharsets.UTF_8));
    }

    private HttpServer listen(HttpHandler handler) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(text(exchange));
                others.getOrDefault(exchange.getRequestMethod() + " " + name(exchange), handler)
                        .handle(exchange);
            }
        });
        server.setExecutor(threads);
        server.start();
        return server;
    }

    private static String text(HttpExchange exchange) {
        String range = Optional.ofNullable(exchange.getRequestHeaders().getFirst("Range"))
                .map(text -> text.replace("bytes=", " from ").replace("-", ""))
                .orElse("");
        String token = Optional.ofNullable(exchange.getRequestHeaders().getFirst("Authorization"))
                .map(text -> text.replace("Bearer ", " with "))
                .orElse("");
        return exchange.getRequestMethod() + " " + exchange.getRequestURI() + range + token;
    }

    private static String name(HttpExchange exchange) {
        String path = exchange.getRequestURI().getPath();
        return path.substring(path.lastIndexOf('/') + 1);
    }

    String endpoint() {
        return "http://127.0.0.1:" + hub.getAddress().getPort();
    }

    /** How often something was asked for; {@code part} is a part of it. */
    long asked(String part) {
        return requests.stream().filter(request -> request.contains(part)).count();
    }

    void put(String file, byte[] content) {
        files.put(file, content);
        etags.put(file, content.length < LARGE ? git(content) : Sha256.of(content));
    }

    /** Answers requests whose path ends so in another way; {@code what} is such as "GET main". */
    void on(String what, HttpHandler handler) {
        others.put(what, handler);
    }

    /** Answers them as the hub again. */
    void restore(String what) {
        others.remove(what);
    }

    void status(String what, int status) {
        on(what, exchange -> exchange.sendResponseHeaders(status, -1));
    }

    /** Answers that the hub is busy, with a header, so many times. */
    void busy(String what, int status, String header, String value, int times) {
        AtomicInteger left = new AtomicInteger(times);
        on(what, exchange -> {
            if (left.decrementAndGet() == 0) {
                restore(what);
            }
            exchange.getResponseHeaders().set(header, value);
            exchange.sendResponseHeaders(status, -1);
        });
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (path.startsWith("/api/models/" + MODEL + "/revision/")) {
            if (!List.of("main", COMMIT, "refs/pr/1").contains(path.split("/revision/")[1])) {
                exchange.sendResponseHeaders(404, -1);
                return;
            }
            String siblings = files.keySet().stream()
                    .map(file -> "{\"rfilename\": \"" + file + "\"}")
                    .collect(Collectors.joining(", "));
            String json = "{\"sha\": \"" + COMMIT + "\", \"cardData\": {\"license\": \"apache-2.0\"}, \"siblings\": ["
                    + siblings + "]}";
            send(exchange, json.getBytes(StandardCharsets.UTF_8), 0);
            return;
        }
        String file = path.replace("/" + MODEL + "/resolve/" + COMMIT + "/", "");
        if (!files.containsKey(file)) {
            exchange.sendResponseHeaders(404, -1);
            return;
        }
        byte[] content = files.get(file);
        if (content.length < LARGE) {
            exchange.getResponseHeaders().set("ETag", "\"" + etags.get(file) + "\"");
            content(exchange);
            return;
        }
        exchange.getResponseHeaders().set("X-Linked-Etag", "\"" + etags.get(file) + "\"");
        exchange.getResponseHeaders().set("X-Linked-Size", Integer.toString(content.length));
        exchange.getResponseHeaders()
                .set("Location", "http://127.0.0.1:" + store.getAddress().getPort() + "/" + file + "?signature=secret");
        exchange.sendResponseHeaders(302, -1);
    }

    private void content(HttpExchange exchange) throws IOException {
        byte[] content = files.get(name(exchange));
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", Integer.toString(content.length));
            exchange.sendResponseHeaders(200, -1);
            return;
        }
        String range = exchange.getRequestHeaders().getFirst("Range");
        send(exchange, content, range == null ? 0 : Integer.parseInt(range.replaceAll("[^0-9]", "")));
    }

    private static void send(HttpExchange exchange, byte[] content, int from) throws IOException {
        exchange.sendResponseHeaders(from > 0 ? 206 : 200, content.length - from);
        exchange.getResponseBody().write(content, from, content.length - from);
    }

    /** Promises a whole file, sends its first bytes and ends the connection. */
    HttpHandler cut(String file, int after) {
        return exchange -> {
            exchange.sendResponseHeaders(200, files.get(file).length);
            exchange.getResponseBody().write(Arrays.copyOf(files.get(file), after));
            exchange.getResponseBody().flush();
        };
    }

    /** Git's name of a blob. */
    static String git(byte[] content) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            digest.update(("blob " + content.length + "\0").getBytes(StandardCharsets.US_ASCII));
            return HexFormat.of().formatHex(digest.digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        hub.stop(0);
        store.stop(0);
        threads.shutdownNow();
    }
}
