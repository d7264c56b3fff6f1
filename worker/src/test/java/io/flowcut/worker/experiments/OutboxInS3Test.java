package io.flowcut.worker.experiments;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.WorkFolder;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.worker.FlowCut;
import io.flowcut.worker.cli.Terminal;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.DemoClipFolder;
import io.flowcut.worker.plugin.FlowCutPlugin;
import io.flowcut.worker.service.EmbeddedService;
import io.flowcut.worker.service.StandardPipeline;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.api.LabelRequest;
import io.flowcut.workflows.api.LabelVideos;
import io.temporal.client.WorkflowOptions;
import io.temporal.worker.WorkerFactory;
import io.temporal.worker.WorkerFactoryOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs into S3 that no tracking server has heard of; their machine is gone when another one pushes them. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class OutboxInS3Test {
    private static final String BUCKET = "s3://" + S3Server.BUCKET;

    @TempDir
    static Path shared;

    private static S3Server s3;
    private static RealMlflow mlflow;

    @TempDir
    Path folder;

    @BeforeAll
    static void start() throws Exception {
        s3 = new S3Server(shared.resolve("s3"));
        mlflow = RealMlflow.start(shared);
    }

    @AfterAll
    static void stop() {
        mlflow.close();
        s3.close();
    }

    private Map<String, String> settings(String machine) {
        return Map.of(
                "storage.uri",
                BUCKET + "/store",
                "storage.endpoint",
                s3.endpoint(),
                "storage.pathStyle",
                "true",
                "storage.scratch",
                folder.resolve(machine).resolve("scratch").toString());
    }

    private String run(String machine, Map<String, String> environment, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        settings(machine).forEach((key, value) -> arguments.addAll(List.of("--set", key + "=" + value)));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = new FlowCut(
                        new Terminal(new PrintWriter(out), new PrintWriter(err), false),
                        environment,
                        new StandardPipeline(environment))
                .run(arguments.toArray(String[]::new));
        assertThat(exitCode).as(err.toString()).isZero();
        return out.toString();
    }

    private String push(String machine, String output) {
        return run(machine, Map.of(Tracking.URI_VARIABLE, mlflow.uri()), "tracking", "push", output);
    }

    /** The artifacts in a folder of the one finished run whose name begins so. */
    private static List<String> artifacts(String name, String path) throws Exception {
        List<JsonNode> runs = mlflow.runs("flowcut").findParents("run_name").stream()
                .filter(info -> info.get("run_name").asText().startsWith(name)
                        && !info.get("run_name").asText().contains(", round"))
                .toList();
        assertThat(runs).map(info -> info.get("status").asText()).containsExactly("FINISHED");
        return mlflow.get("/api/2.0/mlflow/artifacts/list?path=" + path + "&run_id="
                        + runs.get(0).get("run_id").asText())
                .findValuesAsText("path");
    }

    @Test
    void labelVideosIsPushedOnceFromAnotherMachine() throws Exception {
        DemoClipFolder clip = new DemoClipFolder(folder.resolve("clip"));
        clip.write(new DemoClip(new DemoClip.Options(1, 4, 1, 160, 64)));
        try (EmbeddedService service = new EmbeddedService()) {
            WorkerFactory pod = WorkerFactory.newInstance(
                    service.client(),
                    WorkerFactoryOptions.newBuilder()
                            .setPlugins(new FlowCutPlugin(settings("pod")))
                            .build());
            pod.start();
            service.client()
                    .newWorkflowStub(
                            LabelVideos.class,
                            WorkflowOptions.newBuilder()
                                    .setTaskQueue(TaskQueues.CPU)
                                    .build())
                    .labelVideos(new LabelRequest(List.of(clip.frames().toString()), BUCKET + "/nightly"));
            pod.shutdownNow();
        }
        WorkFolder.remove(folder.resolve("pod"));

        assertThat(push("laptop", BUCKET + "/nightly")).contains("sent 7 events of 1 runs");
        assertThat(artifacts("label nightly", ""))
                .contains("run.json", "report.html")
                .hasSize(3);
        assertThat(push("desktop", BUCKET + "/nightly/")).contains("sent 0 events");
    }

    @Test
    void anAssemblyAndATrainingThatFoundTheServerDownArePushedFromAnotherMachine() throws Exception {
        String truth = folder.resolve("truth").toString();
        new FlowCut(
                        new Terminal(new PrintWriter(new StringWriter()), new PrintWriter(new StringWriter()), false),
                        Map.of(),
                        new StandardPipeline(Map.of()))
                .run("generate", "--clips", "2", "--frames", "4", "--size", "96x64", "--out", truth);
        run("pod", Map.of(), "dataset", "assemble", truth, "--out", BUCKET + "/data", "--set", "assembly.valShare=0");
        String trained = run(
                "pod",
                Map.of(Tracking.URI_VARIABLE, "http://127.0.0.1:1"),
                "train",
                "--data",
                BUCKET + "/data",
                "--out",
                BUCKET + "/small",
                "--set",
                "training.steps=2",
                "--set",
                "training.batch=1",
                "--set",
                "network.height=64",
                "--set",
                "network.width=96");
        assertThat(trained).contains("flowcut tracking push " + BUCKET + "/small sends it later");
        WorkFolder.remove(folder.resolve("pod"));

        push("laptop", BUCKET + "/data");
        push("laptop", BUCKET + "/small");

        assertThat(artifacts("assemble data", "")).contains("dataset.json", "README.md");
        assertThat(artifacts("train small", "model")).contains("model/model.safetensors", "model/MLmodel");
        assertThat(mlflow.get("/api/2.0/mlflow/model-versions/search").findValuesAsText("name"))
                .containsExactly("flowcut");
    }

    @Test
    void whatAnEarlierReleaseLeftOnItsMachineIsFoundByTheOutputFolder() throws Exception {
        String output = BUCKET + "/earlier";
        Files.createDirectories(s3.file("earlier"));
        Files.writeString(s3.file("earlier/run.json"), "{}");
        Path left = Files.createDirectories(folder.resolve("pod/runs")
                .resolve(Sha256.of(output.getBytes(StandardCharsets.UTF_8)).substring(0, 16)));
        for (String file : List.of(OutputNames.SUMMARY, OutputNames.REPORT, OutputNames.PREVIEW)) {
            Files.writeString(left.resolve(file), "{}");
        }
        RunTrackingTest.finish(new RunTracking(Map.of()), left, RunTrackingTest.SUMMARY);

        assertThat(push("pod", output)).contains("sent 7 events");
        assertThat(artifacts("label my videos", "")).hasSize(3);
    }
}
