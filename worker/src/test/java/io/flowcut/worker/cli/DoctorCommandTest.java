package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ai.onnx.proto.OnnxMl.ModelProto;
import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.models.Benchmark;
import io.flowcut.activities.models.Benchmark.Result;
import io.flowcut.activities.models.InstanceMasks;
import io.flowcut.activities.models.layers.OnnxGraph;
import io.flowcut.activities.models.runtime.ComputeDevice;
import io.flowcut.activities.models.runtime.CudaGraph;
import io.flowcut.activities.models.runtime.CudaGraphs;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.runtime.Tf32;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.TinyModels;
import io.flowcut.workflows.config.PipelineConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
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
                .containsPattern("ok +OnnxRuntime +1.26.0, runs on cpu")
                .containsPattern("ok +PyTorch +2.7.1, runs on cpu")
                .containsPattern("ok +Temporal +not configured");
        JsonNode result = Json.COMPACT.readTree(
                out.toString().lines().reduce((first, last) -> last).orElseThrow());
        assertThat(result.path("ok").asBoolean()).isTrue();
        assertThat(result.path("checks").findValuesAsText("name")).contains("GPUs", "storage", "MLflow");
    }

    /** A network for features with an operator that CUDA lacks. */
    private String cacheWithANetwork() throws IOException {
        Path model = Files.createDirectories(folder.resolve("cache/mine"));
        OnnxGraph graph = new OnnxGraph("mine");
        long[] patch = {8, 8};
        graph.output(
                "tokens",
                graph.floatInput("image", "b", 3, "h", "w")
                        .apply("Atan")
                        .apply("MaxPool", Map.of("kernel_shape", patch, "strides", patch)),
                "b",
                3,
                "rows",
                "columns");
        graph.write(model.resolve("model.onnx"));
        Files.writeString(model.resolve("card.json"), """
                {"name": "mine", "kind": "features", "file": "model.onnx", "patch": 8, "dimension": 3, "sha256": "%s"}""".formatted(Sha256.of(model.resolve("model.onnx"))));
        return "models.cache=" + model.getParent();
    }

    @Test
    void eachEngineRunsAKernelAndNodesThatStayOnTheCpuAreNamed() throws IOException {
        assertThat(run("doctor", "--set", cacheWithANetwork(), "--set", "models.device=cpu"))
                .isZero();

        assertThat(out.toString())
                .containsPattern("ok +OnnxRuntime .*passes a test kernel")
                .containsPattern("ok +PyTorch .*passes a test kernel")
                .containsPattern("ok +CUDA operators .*stay on the CPU: mine: 1 Atan \\(opset 20, float\\)")
                .doesNotContain("frames/s");
    }

    @Test
    @Tag("slow")
    @Tag("extended")
    void theBenchmarkMeasuresEveryNetworkAndGoesOnAfterOneThatFails() throws IOException {
        String cache = cacheWithANetwork();
        TinyModels.addSam(folder.resolve("cache"));
        Path broken = Files.createDirectories(folder.resolve("cache/broken"));
        Files.copy(folder.resolve("cache/mine/card.json"), broken.resolve("card.json"));
        Files.writeString(broken.resolve("model.onnx"), "no model");

        assertThat(run("doctor", "--benchmark", "--set", cache, "--set", "models.device=cpu"))
                .isEqualTo(1);

        assertThat(out.toString())
                .containsPattern("FAILED +broken .*model.onnx")
                .containsPattern("ok +sam .*Tracking: cpu: ")
                .contains("not tested: flow");
        for (String name : List.of(
                "flowcut-objectness",
                "flowcut-fusion",
                "flowcut-instances",
                "mine",
                "sam",
                "train dinov2",
                "train scene",
                "train r50")) {
            assertThat(out.toString()).containsPattern("ok +" + name + " +cpu: [0-9.]+ frames/s, [0-9]+ MiB; no GPU");
        }
    }

    @Test
    void aGpuWhoseOutputsDifferFromThoseOfTheCpuFailsTheBenchmark() {
        Result cpu = new Result(ComputeDevice.CPU, new float[] {3, 4}, InstanceMasks.NONE, 2, 5 << 20, Double.NaN);
        Function<float[], String> line = output -> NetworkChecks.compare(
                new Result(new ComputeDevice(0), output, InstanceMasks.NONE, 50, 9 << 20, 0.8), cpu);

        assertThat(line.apply(new float[] {3, 4.05f}))
                .isEqualTo("agreement 99.00%; gpu:0: 50.00 frames/s, 9 MiB, 80% busy; cpu: 2.00 frames/s, 5 MiB");
        for (float[] wrong : new float[][] {{4, 3}, {3, Float.NaN}, {3, 4, 0}}) {
            assertThatThrownBy(() -> line.apply(wrong)).hasMessageStartingWith("the outputs differ");
        }
    }

    @Test
    @Tag("slow")
    void aGpuThatRoundsTheProductsOfMasksFailsTheBenchmarkAndOneWithTheRewrittenGraphPasses() throws IOException {
        ModelProto stored = ModelProto.parseFrom(ShippedModel.INSTANCES.read());
        Benchmark benchmark =
                new Benchmark(PipelineConfig.DEFAULT.flow(), PipelineConfig.DEFAULT.features(), gpu -> Double.NaN);
        Function<ModelProto, Result> run = model -> {
            try (Network<Graph> head = CudaGraphs.load(model)) {
                return benchmark.runHead(head, Runtimes.CPU);
            }
        };
        Result cpu = run.apply(stored);

        assertThatThrownBy(() -> NetworkChecks.compare(run.apply(Tf32.withFewerBits(stored, 19)), cpu))
                .hasMessageStartingWith("the masks differ");
        assertThat(NetworkChecks.compare(run.apply(Tf32.emulated(CudaGraph.of(stored))), cpu))
                .containsPattern("mask IoU (0.99|1.00)");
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
    @Tag("extended")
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
