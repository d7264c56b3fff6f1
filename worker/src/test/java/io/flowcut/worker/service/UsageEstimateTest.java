package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.worker.service.MeteredJobs.Counted;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the estimates of {@code flowcut plan} to the counts of real jobs. Where it fails, the constants of {@code JobUsage} are out of date. */
@Tag("slow")
@Tag("extended")
class UsageEstimateTest {
    /** Two parts of background subtraction. */
    private static final int FRAMES = 250;

    @TempDir
    static Path folder;

    private static MeteredJobs jobs;

    @BeforeAll
    static void start() throws Exception {
        jobs = new MeteredJobs(folder);
        jobs.startWorker();
    }

    @AfterAll
    static void stop() throws IOException {
        if (jobs != null) {
            jobs.close();
        }
    }

    private static String succeed(String... arguments) {
        Cluster.Run run = Cluster.run(Map.of(), List.of(arguments));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.lastLine();
    }

    private static JsonNode estimate(Path sample, int clips, int frames) throws IOException {
        return Json.COMPACT.readTree(succeed(
                "plan",
                "--measured",
                sample.toString(),
                "--frames",
                "" + clips * frames,
                "--videos",
                "" + clips,
                "--json"));
    }

    private static void assertCounts(JsonNode estimate, Counted counted) {
        assertThat(estimate.get("actionsPerSecond").asDouble()
                        * 3600
                        * estimate.get("hours").asDouble())
                .isCloseTo(estimate.get("temporalActions").asDouble(), withinPercentage(1));
        assertThat(estimate.get("s3Requests").asLong()).isCloseTo(counted.requests(), withinPercentage(20));
        assertThat(estimate.get("temporalActions").asLong()
                        - estimate.get("heartbeats").asLong()
                        - estimate.get("trackingActions").asLong())
                .isCloseTo(counted.actions(), withinPercentage(20));
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void aSampleOnADiskTellsWhatAJobInS3Takes(String layout) throws Exception {
        Path sample = folder.resolve("sample-" + layout);
        succeed(
                "label",
                jobs.clips("sample-" + layout, 1, FRAMES).toString(),
                "--out",
                sample.toString(),
                "--layout",
                layout);
        JsonNode estimate = estimate(sample, 3, FRAMES);

        Counted counted = jobs.run(layout, 3, FRAMES, List.of("--layout", layout));

        assertCounts(estimate, counted);
        assertThat(estimate.get("labelBytes").asLong()
                        + estimate.get("artifactBytes").asLong())
                .isCloseTo(counted.bytes(), withinPercentage(20));
    }

    @Test
    void chunksAreCountedForEachOfTheirStages() throws Exception {
        Counted counted = jobs.run(
                "motion",
                1,
                12,
                List.of(
                        "--layout",
                        "packed",
                        "--set",
                        "fixed.camera=never",
                        "--set",
                        "chunk.frames=2",
                        "--set",
                        "crf.iterations=1"));

        JsonNode estimate = estimate(jobs.output("motion"), 1, 12);

        assertCounts(estimate, counted);
        assertThat(estimate.has("artifactBytes")).as("bytes of a shared store").isFalse();
    }
}
