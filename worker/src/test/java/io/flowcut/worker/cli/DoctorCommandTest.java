package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.flowcut.activities.base.storage.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DoctorCommandTest extends CommandTest {
    private static int closedPort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Test
    void aMachineWithoutServicesIsHealthy() throws IOException {
        assertThat(run("doctor", "--json", "--set", "models.device=cpu")).isZero();
        assertThat(out.toString())
                .containsPattern("ok +Java +" + Runtime.version().feature())
                .containsPattern("ok +OnnxRuntime +1.23.2, runs on cpu")
                .containsPattern("ok +PyTorch +2.7.1, runs on cpu")
                .containsPattern("ok +Temporal +not configured");
        JsonNode result = Json.COMPACT.readTree(
                out.toString().lines().reduce((first, last) -> last).orElseThrow());
        assertThat(result.path("ok").asBoolean()).isTrue();
        assertThat(result.path("checks").findValuesAsText("name")).contains("GPUs", "storage", "MLflow");
    }

    @Test
    void servicesThatAnswerAreNamedWithoutTheirPasswords() throws IOException {
        HttpServer mlflow = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        mlflow.createContext("/api/2.0/mlflow/experiments/get-by-name", exchange -> {
            byte[] body = "{\"error_code\": \"RESOURCE_DOES_NOT_EXIST\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        mlflow.start();
        try {
            String address = "127.0.0.1:" + mlflow.getAddress().getPort();
            environment = Map.of("MLFLOW_TRACKING_URI", "http://ann:hunter2@" + address);
            assertThat(run("doctor", "--set", "storage.uri=" + folder)).isZero();
            assertThat(out.toString())
                    .contains("http://" + address + " answers", folder + " answers")
                    .doesNotContain("hunter2");
        } finally {
            mlflow.stop(0);
        }
    }

    @Test
    @Tag("slow")
    void everyCheckThatFailsGetsItsLineAndNoSecret() throws IOException {
        String nobody = "127.0.0.1:" + closedPort();
        Files.writeString(folder.resolve("file"), "");
        environment = Map.of(
                "MLFLOW_TRACKING_URI",
                "http://ann:hunter2@" + nobody,
                "TEMPORAL_ADDRESS",
                nobody,
                "TEMPORAL_API_KEY",
                "hunter2");
        assertThat(run("doctor", "--set", "storage.uri=" + path("file/store"), "--set", "models.device=gpu:99"))
                .isEqualTo(1);
        assertThat(out.toString())
                .containsPattern("FAILED +PyTorch +models.device: gpu:99 is not available")
                .containsPattern("FAILED +Temporal .*" + nobody)
                .containsPattern("FAILED +storage .*file/store")
                .containsPattern("FAILED +MLflow .*" + nobody);
        assertThat(out + " " + err).doesNotContain("hunter2");
    }
}
