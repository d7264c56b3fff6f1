package io.flowcut.worker.experiments;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.testing.TestData;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.run.JobStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Labelling runs as real MLflow servers of both kinds have them. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@ParameterizedClass
@EnumSource(RealMlflow.Http.class)
class RealTrackingTest {
    @TempDir
    static Path serverFolder;

    @TempDir
    Path out;

    private static RealMlflow server;

    @Parameter
    private RealMlflow.Http http;

    @BeforeParameterizedClassInvocation
    static void start(RealMlflow.Http http) throws Exception {
        server = RealMlflow.start(Files.createDirectory(serverFolder.resolve(http.name())), Map.of(), http.option());
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        server.close();
    }

    private static RunTracking tracking(String experiment) {
        return new RunTracking(Map.of(Tracking.URI_VARIABLE, server.uri(), "MLFLOW_EXPERIMENT_NAME", experiment), 3600);
    }

    private static final JobStatus AT_WORK = new JobStatus(
            "flowcut-my-videos-0123456789abcdef",
            "running",
            "chunks",
            "2026-11-24T00:00:00Z",
            5,
            "frames",
            10,
            40,
            2,
            15,
            new JobStatus.Gpu(1.5, 16, 4, 0, 0),
            null,
            null,
            "",
            null);

    private static String status(String experiment) throws Exception {
        return server.runs(experiment).at("/0/info/status").asText();
    }

    private static Map<String, Double> metrics(String experiment) throws Exception {
        Map<String, Double> metrics = new HashMap<>();
        for (JsonNode metric : server.runs(experiment).at("/0/data/metrics")) {
            metrics.put(metric.get("key").asText(), metric.get("value").asDouble());
        }
        return metrics;
    }

    @Test
    void aJobAtWorkIsSeenInTheRunThatItsEndCompletes() throws Exception {
        RunTracking tracking = tracking("completed");
        tracking.progress(AT_WORK);
        while (metrics("completed").isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
        assertThat(status("completed")).isEqualTo("RUNNING");
        assertThat(metrics("completed"))
                .isEqualTo(Map.of(
                        "frames", 10.0,
                        "gpuQueueSeconds", 1.5,
                        "framesComputed", 16.0,
                        "framesComputedTwice", 4.0,
                        "cost", 1.5,
                        "expectedCost", 6.0));

        for (String file : List.of("run.json", "report.html", "labels.png")) {
            Files.writeString(out.resolve(file), file);
        }
        assertThat(tracking.record(Location.of(out), StorageConfig.DEFAULT, RunTrackingTest.SUMMARY))
                .isEmpty();
        assertThat(server.runs("completed")).hasSize(1);
        assertThat(status("completed")).isEqualTo("FINISHED");
        JsonNode info = server.runs("completed").at("/0/info");
        assertThat(info.get("run_name").asText()).isEqualTo("label my videos");
        assertThat(tracking.page().orElseThrow())
                .contains("/runs/" + info.get("run_id").asText());
        assertThat(metrics("completed")).contains(Map.entry("gpuQueueSeconds", 3.5), Map.entry("cost", 3.5));
        JsonNode artifacts = server.get(
                "/api/2.0/mlflow/artifacts/list?run_id=" + info.get("run_id").asText());
        assertThat(artifacts.get("files"))
                .extracting(file -> file.get("path").asText() + " " + file.get("file_size"))
                .containsExactlyInAnyOrder("run.json 8", "report.html 11", "labels.png 10");
    }

    @Test
    void aJobThatIsNoLongerFollowedEndsItsRun() throws Exception {
        RunTracking tracking = tracking("left");
        tracking.progress(AT_WORK);
        tracking.stop();
        while (!status("left").equals("KILLED")) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /** Outputs of the release d3953f2, whose folders have been moved since. */
    @Test
    void whatAnOlderReleaseLeftIsPushed() throws Exception {
        TestData.unpackRelease("d3953f2", out);
        // The only file that was not kept of them.
        Files.createFile(out.resolve("labels/report.html"));
        RunTracking tracking = tracking("any");
        assertThat(tracking.push(Location.of(out.resolve("labels")), StorageConfig.DEFAULT)
                        .trouble())
                .isEmpty();
        assertThat(tracking.push(Location.of(out.resolve("dataset")), StorageConfig.DEFAULT)
                        .trouble())
                .isEmpty();
        assertThat(server.runs("flowcut"))
                .hasSize(2)
                .allSatisfy(run -> assertThat(run.at("/info/status").asText()).isEqualTo("FINISHED"));
    }
}
