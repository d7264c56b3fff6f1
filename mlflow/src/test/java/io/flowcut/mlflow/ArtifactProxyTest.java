package io.flowcut.mlflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArtifactProxyTest {
    private static final String FOLDER = "mlflow-artifacts:/1/r/artifacts";
    private static final int PART = 1000;

    @TempDir
    Path folder;

    private final Map<String, String> environment = new HashMap<>();
    private final byte[] content = new byte[2 * PART + 500];
    private FakeMlflow server;
    private FakeMlflow store;

    @BeforeEach
    void start() throws Exception {
        server = new FakeMlflow();
        store = new FakeMlflow();
        for (int i = 0; i < content.length; i++) {
            content[i] = (byte) (i * 31);
        }
        environment.put("MLFLOW_TRACKING_TOKEN", "s3cr3t");
        environment.put("MLFLOW_HTTP_REQUEST_TIMEOUT", "2");
        environment.put("MLFLOW_MULTIPART_UPLOAD_MINIMUM_FILE_SIZE", "2000");
        environment.put("MLFLOW_MULTIPART_UPLOAD_CHUNK_SIZE", Integer.toString(PART));
    }

    @AfterEach
    void stop() {
        server.close();
        store.close();
    }

    private void upload(String uri, String to, String path) throws IOException {
        Path file = Files.write(folder.resolve("state.bin"), content);
        try (ServerConnection connection = new ServerConnection(uri, environment)) {
            new ArtifactProxy(connection, environment).upload(to, path, file, () -> {});
        }
    }

    /** Offers three parts at the store. */
    private void offerParts(HttpExchange exchange) throws IOException {
        server.read(exchange);
        StringBuilder parts = new StringBuilder();
        for (int i = 1; i <= 3; i++) {
            parts.append(i == 1 ? "" : ",")
                    .append("{\"part_number\":" + i + ",\"url\":\"" + store.uri() + "/part" + i + "?signature=x\"}");
        }
        FakeMlflow.answer(exchange, 200, "{\"upload_id\":\"u\",\"credentials\":[" + parts + "]}");
    }

    private void take(HttpExchange exchange) throws IOException {
        store.read(exchange);
        exchange.getResponseHeaders()
                .set("ETag", "tag" + exchange.getRequestURI().getPath());
        FakeMlflow.answer(exchange, 200, "");
    }

    @Test
    void aLargeFileGoesInPartsStraightToTheStore() throws Exception {
        server.on("mpu/create/1/r/artifacts/checkpoints", this::offerParts);
        store.on("", this::take);
        upload(server.uri(), FOLDER, "checkpoints/state.bin");

        ByteArrayOutputStream received = new ByteArrayOutputStream();
        for (FakeMlflow.Request part : store.requests) {
            received.write(part.content());
            assertThat(part.headers()).doesNotContainKey("Authorization");
        }
        assertThat(received.toByteArray()).isEqualTo(content);
        assertThat(server.requests).hasSize(2);
        assertThat(server.requests.get(0).text()).isEqualTo("{\"path\":\"state.bin\",\"num_parts\":3}");
        assertThat(server.requests.get(1).path())
                .isEqualTo("/api/2.0/mlflow-artifacts/mpu/complete/1/r/artifacts/checkpoints");
        JsonNode complete = new ObjectMapper().readTree(server.requests.get(1).content());
        assertThat(complete.get("upload_id").asText()).isEqualTo("u");
        assertThat(complete.at("/parts/2/part_number").asInt()).isEqualTo(3);
        assertThat(complete.at("/parts/2/etag").asText()).isEqualTo("tag/part3");
    }

    @Test
    void aPartThatIsLostIsSentAgain() throws Exception {
        server.on("mpu/create/1/r/artifacts", this::offerParts);
        int[] calls = {0};
        store.on("", exchange -> {
            if (++calls[0] != 2) {
                take(exchange);
            }
        });
        upload(server.uri(), FOLDER, "state.bin");
        assertThat(store.requests).extracting(FakeMlflow.Request::path).containsExactly("/part1", "/part2", "/part3");
        assertThat(server.requests("mpu/complete/1/r/artifacts")).hasSize(1);
    }

    @Test
    void aFileGoesWholeWhereTheStoreTakesNoParts() throws Exception {
        server.on("mpu/create/1/r/artifacts", this::offerParts);
        store.on("", exchange -> FakeMlflow.answer(exchange, 403, "<Error/>"));
        upload(server.uri(), FOLDER, "state.bin");
        assertThat(server.requests("mpu/abort/1/r/artifacts").get(0).text())
                .isEqualTo("{\"path\":\"state.bin\",\"upload_id\":\"u\"}");
        assertThat(server.requests("artifacts/1/r/artifacts/state.bin").get(0).content())
                .isEqualTo(content);
    }

    @Test
    void aFileGoesWholeWhereTheServerOffersNoParts() throws Exception {
        server.on("mpu/create/1/r/artifacts", exchange -> FakeMlflow.answer(exchange, 501, "{}"));
        upload(server.uri(), FOLDER, "state.bin");
        assertThat(server.requests("artifacts/1/r/artifacts/state.bin")).hasSize(1);
    }

    @Test
    void aListedNameThatLeadsOutOfTheFolderIsNotDownloaded() {
        server.on(
                "mlflow-artifacts/artifacts",
                exchange -> FakeMlflow.answer(exchange, 200, "{\"files\":[{\"path\":\"../a\"}]}"));
        try (ServerConnection connection = new ServerConnection(server.uri(), environment)) {
            assertThatThrownBy(
                            () -> new ArtifactProxy(connection, environment).download(FOLDER, folder.resolve("model")))
                    .isInstanceOf(TrackingException.class)
                    .hasMessageContaining("name is not allowed");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void theHostThatAPlaceNamesGetsTheFile() throws Exception {
        environment.put("MLFLOW_ENABLE_PROXY_MULTIPART_UPLOAD", "false");
        upload(server.uri() + "/tracking/", "mlflow-artifacts://" + store.host() + "/1/r/artifacts", "a b/c#?.txt");
        assertThat(server.requests).isEmpty();
        assertThat(store.requests).hasSize(1);
        assertThat(store.requests.get(0).path())
                .isEqualTo("/tracking/api/2.0/mlflow-artifacts/artifacts/1/r/artifacts/a b/c#?.txt");
        assertThat(store.requests.get(0).headers().get("Authorization")).containsExactly("Bearer s3cr3t");
        assertThatThrownBy(() -> upload(server.uri(), "mlflow-artifacts://no host/1", "a"))
                .isInstanceOf(TrackingException.class)
                .hasMessageContaining("no host");
    }
}
