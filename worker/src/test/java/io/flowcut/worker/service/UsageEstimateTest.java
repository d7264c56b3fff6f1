package io.flowcut.worker.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.worker.service.MeteredJobs.Counted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds the estimates of {@code flowcut plan} to the counts of real jobs. Where it fails, the constants of {@code JobUsage} are out of date. */
@Tag("slow")
@Tag("extended")
class UsageEstimateTest {
    /** Two parts of background subtraction. */
    private static final int FRAMES = 250;

    @TempDir
    static Path folder;

    private static final String MODEL = """
            import numpy as np
            CLASSES = ["square"]
            def find(image):
                y, x = np.nonzero(mask := image[..., 0] < 130)
                return dict(xyxy=[(x.min(), y.min(), x.max() + 1, y.max() + 1)], mask=[mask], class_id=[0], confidence=[0.9]) if len(x) else dict(xyxy=[], mask=[], class_id=[], confidence=[])
            def load(device, classes):
                return lambda images: [find(image) for image in images]
            """;

    private static MeteredJobs jobs;

    @BeforeAll
    static void start() throws Exception {
        jobs = new MeteredJobs(folder);
        jobs.startWorker(
                modelCache(),
                "--set=models.python=" + System.getenv().getOrDefault("FLOWCUT_REFERENCE_PYTHON", "python3"));
    }

    private static String modelCache() {
        return "--set=models.cache=" + folder.resolve("models");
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

    @ParameterizedTest
    @CsvSource({"3, 100", "1, 3200"})
    void aDetectorWithMasksHasLongChunks(int clips, int frames) throws Exception {
        Path model = Files.writeString(folder.resolve("model.py"), MODEL);
        String python = "--set=models.python=" + PythonModelFiles.python();
        succeed("models", "add", model.toString(), "--name", "squares" + clips + frames, python, modelCache());
        String name = "detector-" + clips + "-" + frames;
        Counted counted =
                jobs.run(name, clips, frames, List.of("--layout", "packed", "--detector", model.toString(), python));
        JsonNode estimate = estimate(jobs.output(name), clips, frames);
        assertCounts(estimate, counted);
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
