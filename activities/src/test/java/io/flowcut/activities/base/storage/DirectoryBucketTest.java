package io.flowcut.activities.base.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.testing.S3Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.apache.commons.lang3.StringUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mock of a directory bucket. As AWS documents them, it refuses Content-MD5 and start-after, and does not list its keys in order. */
class DirectoryBucketTest {
    private static final String BUCKET = "labels--use1-az4--x-s3";

    private final NavigableMap<String, String> objects = new ConcurrentSkipListMap<>();

    @Test
    void aFolderIsWrittenAndPublished(@TempDir Path folder) throws IOException {
        System.setProperty("aws.accessKeyId", S3Server.ACCESS_KEY);
        System.setProperty("aws.secretAccessKey", S3Server.SECRET);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        Location root = Location.of("s3://" + BUCKET);
        try (AnyFiles files = new AnyFiles(
                S3Server.options("", "http://127.0.0.1:" + server.getAddress().getPort(), 0, folder))) {
            for (String version : List.of("abd", "acd")) {
                OverwriteGuard.update(
                        files,
                        root,
                        "masks",
                        List.of("masks"),
                        draft -> version.chars().forEach(name -> draft.write("masks/" + (char) name, version)));
            }
        } finally {
            server.stop(0);
        }

        assertThat(objects.tailMap("masks")).isEqualTo(Map.of("masks/a", "acd", "masks/c", "acd", "masks/d", "acd"));
    }

    private void answer(HttpExchange exchange) throws IOException {
        String query = Objects.toString(exchange.getRequestURI().getQuery(), "");
        String key = keyOf(exchange.getRequestURI().getPath());
        String source = exchange.getRequestHeaders().getFirst("x-amz-copy-source");
        String content = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        boolean refused = exchange.getRequestHeaders().containsKey("Content-MD5") || query.contains("start-after");
        int status = 200;
        String body = "";
        if (refused) {
            status = 501;
            body = "<Error><Code>NotImplemented</Code></Error>";
        } else if (query.startsWith("session")) {
            body =
                    "<CreateSessionResult><Credentials><SessionToken>t</SessionToken><SecretAccessKey>s</SecretAccessKey>"
                            + "<AccessKeyId>a</AccessKeyId><Expiration>"
                            + Instant.now().plusSeconds(300) + "</Expiration></Credentials></CreateSessionResult>";
        } else if (query.contains("list-type")) {
            body = listBackwards(StringUtils.substringBetween(query + "&", "prefix=", "&"));
        } else if (source != null) {
            objects.put(key, objects.get(keyOf(source)));
            body = "<CopyObjectResult/>";
        } else if (exchange.getRequestMethod().equals("PUT")) {
            objects.put(key, content);
        } else if (exchange.getRequestMethod().equals("DELETE")) {
            objects.remove(key);
        } else if (objects.containsKey(key)) {
            body = exchange.getRequestMethod().equals("GET") ? objects.get(key) : "";
            exchange.getResponseHeaders()
                    .set("Content-Length", Integer.toString(objects.get(key).length()));
            exchange.getResponseHeaders().set("Last-Modified", "Thu, 01 Jan 1970 00:00:00 GMT");
        } else {
            status = 404;
        }
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
        try (exchange) {
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    private static String keyOf(String path) {
        return StringUtils.substringAfter(path, BUCKET + "/");
    }

    private String listBackwards(String prefix) {
        String entry =
                "<Contents><Key>%s</Key><Size>%d</Size><ETag>%s</ETag><LastModified>%s</LastModified></Contents>";
        return objects.descendingKeySet().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> entry.formatted(key, objects.get(key).length(), key, Instant.EPOCH))
                .collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"));
    }
}
