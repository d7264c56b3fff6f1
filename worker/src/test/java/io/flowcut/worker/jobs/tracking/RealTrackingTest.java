package io.flowcut.worker.jobs.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.OutputNames;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.TestData;
import io.flowcut.mlflow.RealMlflow;
import io.flowcut.mlflow.Tracking;
import io.flowcut.worker.config.StorageConfig;
import io.flowcut.worker.experiments.JobRun;
import io.flowcut.worker.experiments.RunTracking;
import io.flowcut.worker.experiments.RunTrackingTest;
import io.flowcut.worker.jobs.status.JobStatus;
import io.flowcut.worker.jobs.temporal.JobEnd;
import io.flowcut.worker.output.JobKind;
import io.flowcut.worker.report.OutputSummary;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.tracking.TrackedJob;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
            new JobStatus.Videos(2, 4, 1, List.of(), List.of()),
            null,
            "",
            null);

    private JobRun begin(RunTracking tracking, String inputs) {
        JobRun run = tracking.of(DiskFiles.FAST, Location.of(out), JobRun.LABELLING, Optional.empty());
        run.begun("my videos", System.currentTimeMillis(), inputs);
        return run;
    }

    private TrackedJob.Run show(RunTracking tracking, long askedMillis) {
        TrackedJob job = TrackedJob.of("job", "", Location.of(out).uri(), 0);
        return new RunUpdater(null, DiskFiles.FAST, tracking)
                .show(job, JobKind.LABELLING, AT_WORK, askedMillis)
                .orElseThrow();
    }

    private void finish(RunTracking tracking) throws Exception {
        for (String file : List.of("run.json", "report.html", "labels.png")) {
            Files.writeString(out.resolve(file), file);
        }
        OutputSummary summary = Settings.with(
                RunTrackingTest.SUMMARY, Map.of("startedAt", Instant.now().toString()));
        assertThat(RunTrackingTest.finish(tracking, out, summary)).isEmpty();
    }

    private static void stop(JobRun run) {
        run.ended(0, JobEnd.stopped(Instant.now(), "").event(), "by the test");
        run.deliver(() -> {});
    }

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
        JobRun job = begin(tracking, "a");
        show(tracking, System.currentTimeMillis());

        assertThat(status("completed")).isEqualTo("RUNNING");
        assertThat(metrics("completed"))
                .isEqualTo(Map.of(
                        "frames",
                        10.0,
                        "videos",
                        1.0,
                        "skippedVideos",
                        1.0,
                        "gpuQueueSeconds",
                        1.5,
                        "framesComputed",
                        16.0,
                        "framesComputedTwice",
                        4.0,
                        "cost",
                        1.5,
                        "expectedCost",
                        6.0));

        finish(tracking);
        job.priced(3.5);
        job.deliver(() -> {});

        assertThat(server.runs("completed")).hasSize(1);
        assertThat(status("completed")).isEqualTo("FINISHED");
        JsonNode info = server.runs("completed").at("/0/info");
        assertThat(info.get("run_name").asText()).isEqualTo("label my videos");
        assertThat(job.page().orElseThrow())
                .contains("/runs/" + info.get("run_id").asText());
        assertThat(metrics("completed")).contains(Map.entry("gpuQueueSeconds", 3.5), Map.entry("cost", 3.5));
        JsonNode artifacts = server.get(
                "/api/2.0/mlflow/artifacts/list?run_id=" + info.get("run_id").asText());
        assertThat(artifacts.get("files"))
                .extracting(file -> file.get("path").asText() + " " + file.get("file_size"))
                .containsExactlyInAnyOrder("run.json 8", "report.html 11", "labels.png 10");
    }

    @Test
    void aLiveCountThatArrivesAfterTheFinalOneChangesNothing() throws Exception {
        RunTracking tracking = tracking("late");
        JobRun job = begin(tracking, "a");
        long asked = System.currentTimeMillis();
        TrackedJob.Run run = show(tracking, asked);
        finish(tracking);
        String finished = server.runs("late").toString();
        // An observer has found the run open, and its requests come after those of the end. Its clock is fast, too.
        server.post(
                "/api/2.0/mlflow/runs/update",
                "{\"status\":\"RUNNING\",\"run_id\":" + server.runs("late").at("/0/info/run_id") + "}");
        job.running(
                new JobRun.Progress("running", "1 of 4 videos", Map.of("videos", 1), asked + 30_000), Optional.of(run));
        assertThat(server.runs("late").toString()).contains("**Running:** 1 of 4");

        job.restoreEnd(run);

        assertThat(metrics("late")).containsEntry("videos", 2.0);
        assertThat(status("late")).isEqualTo("FINISHED");
        assertThat(List.of(finished, server.runs("late").toString()))
                .allSatisfy(state -> assertThat(state).contains("**Done** in").doesNotContain("**Running"));
    }

    @Test
    void aCopyOfTheFolderFromBeforeTheEndLeavesTheFinishedRunAsItIs(@TempDir Path copy) throws Exception {
        RunTracking tracking = tracking("copied");
        begin(tracking, "a");
        Path outbox = Files.createDirectories(copy.resolve(OutputNames.TRACKING));
        for (Path file : FileTree.files(out.resolve(OutputNames.TRACKING))) {
            Files.copy(file, outbox.resolve(file.getFileName()));
        }
        finish(tracking);
        JsonNode finished = server.runs("copied");

        stop(tracking.of(DiskFiles.FAST, Location.of(copy), JobRun.LABELLING, Optional.empty()));

        assertThat(server.runs("copied")).isEqualTo(finished);
    }

    @Test
    void aStoppedJobEndsItsRunWhichOnlyTheSameInputsResume() throws Exception {
        RunTracking tracking = tracking("left");
        stop(begin(tracking, "a"));
        assertThat(status("left")).isEqualTo("KILLED");
        assertThat(server.runs("left").toString()).contains("by the test");

        JobRun resumed = begin(tracking, "a");
        assertThat(server.runs("left").findValuesAsText("status")).containsExactly("RUNNING");
        assertThat(server.runs("left").toString()).doesNotContain("by the test");

        stop(resumed);
        begin(tracking, "b");
        assertThat(server.runs("left").findValuesAsText("status")).containsExactly("KILLED", "RUNNING");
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
