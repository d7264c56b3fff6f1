package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.video.TestVideo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlanCommandTest extends CommandTest {
    private int plan(String run) throws IOException {
        Files.writeString(folder.resolve("run.json"), run);
        return run(
                "plan",
                "--frames",
                "72000",
                "--measured",
                folder.toString(),
                "--workers",
                "4",
                "--cores",
                "8",
                "--price",
                "2",
                "--json");
    }

    private static String runJson(int reused) {
        return "{\"seconds\": 53, \"busyCores\": 1.5, \"counts\": {\"frames\": 100}, \"steps\": [{\"reused\": " + reused
                + "}, {\"step\": \"other\", \"seconds\": 3}]}";
    }

    @Test
    void timesTheFramesAndSharesThemOut() throws IOException {
        assertThat(plan(runJson(0))).as("%s", err).isZero();
        String[] lines = out.toString().strip().split("\n");
        JsonNode json = new ObjectMapper().readTree(lines[lines.length - 1]);
        assertThat(json.get("secondsPerFrame").asDouble()).isEqualTo(0.5);
        assertThat(json.get("hours").asDouble()).isEqualTo(2.5);
        assertThat(json.get("cost").asDouble()).isEqualTo(20);
        assertThat(json.get("cpuHours").asDouble()).isEqualTo(15);
        assertThat(out.toString()).contains("kept 1.5 of 8 cores busy", "as little as 0.5 hours");
        assertThat(json.has("s3Requests")).isFalse();
        assertThat(out.toString()).contains("S3 and Temporal: not known", "stored labels: not known");
    }

    @Test
    void saysThatASampleOfSecondsGivesOnlyAnUpperBound() throws IOException {
        assertThat(plan(runJson(0))).isZero();
        assertThat(err.toString()).doesNotContain("upper bound");

        assertThat(plan(runJson(0).replace("53", "8"))).isZero();
        assertThat(err.toString()).contains("took only 8 CPU-seconds", "upper bound");
    }

    private JsonNode estimate(String... arguments) throws IOException {
        assertThat(run(Stream.concat(
                                Stream.of(
                                        "plan",
                                        "--json",
                                        "--measured",
                                        folder.resolve("out").toString()),
                                Stream.of(arguments))
                        .toArray(String[]::new)))
                .as("%s", err)
                .isZero();
        return new ObjectMapper().readTree(out.toString().strip().lines().reduce("", (first, last) -> last));
    }

    @Test
    @Tag("slow")
    void aSampleOfSomeFramesOfAnExcerptIsScaledToTheFramesThatTheJobLabels() throws Exception {
        Path videos = Files.createDirectories(folder.resolve("videos"));
        TestVideo.mpeg4("mp4", 96, 64).write(videos.resolve("a.mp4"), 100);
        TestVideo.mpeg4("mp4", 96, 64).write(videos.resolve("b.mp4"), 150);
        Files.writeString(videos.resolve("broken.mp4"), "no video");
        assertThat(run(
                        "label",
                        videos.resolve("a.mp4").toString(),
                        "--fps",
                        "5",
                        "--end",
                        "1",
                        "--set=storage.scratch=" + folder.resolve("scratch"),
                        "--out",
                        folder.resolve("out").toString()))
                .as("%s", err)
                .isZero();

        JsonNode ofInputs = estimate(videos.toString());
        assertThat(err.toString()).contains("left out, since they cannot be opened: 1");
        assertThat(ofInputs.get("frames").asInt()).isEqualTo(50);
        assertThat(ofInputs.get("cpuHours").asDouble()).isPositive();
        assertThat(estimate("--frames", "250", "--videos", "2")).isEqualTo(ofInputs);
    }

    @Test
    void refusesVideosThatNoWorkerCouldLabel() throws IOException {
        Files.writeString(folder.resolve("run.json"), runJson(0));

        assertThat(run("plan", "--measured", folder.toString(), "--frames", "5000000000", "--videos", "2"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("2500000000 frames are too many for one video");
        assertThat(run("plan", "--measured", folder.toString(), "--frames", "5", "--videos", "6"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("--videos must be from 1 to --frames");
    }

    @Test
    void printsTheStepsWithTheirQueuesAndTheSettingsThatTheyGet() {
        assertThat(run("plan", "--preset", "best", "--set", "flow.stride=2"))
                .as("%s", err)
                .isZero();
        assertThat(out.toString().lines().filter(line -> !line.startsWith(" ")))
                .containsExactly(
                        "objects are proposed by motion, with fine masks",
                        "probe, on the queue flowcut-cpu",
                        "flow, on the queue flowcut-cpu",
                        "tokens, on the queue flowcut-cpu",
                        "objects, on the queue flowcut-cpu",
                        "background, on the queue flowcut-cpu",
                        "masks, on the queue flowcut-cpu",
                        "tracks, on the queue flowcut-cpu",
                        "crf, on the queue flowcut-gpu",
                        "matching, on the queue flowcut-cpu");
        assertThat(out.toString().lines())
                .contains(
                        "  for the whole video; finds the objects of crowd and motion; reads flow, tokens",
                        "  flow.stride=2",
                        "  footage.autoStride=false (adapted from true)",
                        "  crf.iterations=10",
                        "  outline.model=sam2.1-hiera-tiny");
    }

    @Test
    void aFixedCameraNeedsNeitherFlowNorAPassForMasks() throws IOException {
        assertThat(run("plan", "--set", "fixed.camera=always", "--json"))
                .as("%s", err)
                .isZero();

        JsonNode plan = new ObjectMapper()
                .readTree(out.toString().strip().lines().reduce("", (first, last) -> last))
                .get("plan");
        assertThat(plan.get("proposers").findValuesAsText("name")).containsExactly("fixed");
        assertThat(plan.get("stages").findValuesAsText("name"))
                .containsExactly("probe", "objects", "background", "matching");
    }

    @Test
    void printsTheSettingsOfEachProposerWhereTheyDiffer() {
        assertThat(run("plan", "--set", "prompts.path=boxes", "--set", "prompts.addMissing=true"))
                .as("%s", err)
                .isZero();
        assertThat(out.toString().lines()).anyMatch(line -> line.matches("  matching[.].*adapted from.*"));
        assertThat(out.toString().lines().filter(line -> line.startsWith("  matching.maxGap=")))
                .hasSize(2);
    }

    @Test
    void anEstimateNeedsAMeasuredRunAndTakesNoSettings() {
        assertThat(run("plan", "--frames", "10")).isEqualTo(2);
        assertThat(run("plan", "--frames", "10", "--measured", "out", "--preset", "best"))
                .isEqualTo(2);
        assertThat(err.toString()).contains("an estimate needs --measured with the inputs or --frames");
    }

    @Test
    void refusesRunsThatMeasuredNothing() throws IOException {
        assertThat(plan(runJson(100))).isEqualTo(1);
        assertThat(err.toString()).contains("run.json: this run reused earlier results");
        assertThat(plan("{}")).isEqualTo(1);
        assertThat(err.toString()).contains("run.json: is not the run.json of a finished labelling run");
    }

    @Test
    void promptsAddTheirStepAndOnRequestTheDefaultMethod() {
        assertThat(run("plan", "--set", "prompts.path=boxes", "--set", "prompts.addMissing=true"))
                .as("%s", err)
                .isZero();

        assertThat(out.toString().lines())
                .contains(
                        "objects are proposed by prompts and motion, with fine masks",
                        "prompts, on the queue flowcut-gpu",
                        "crf, on the queue flowcut-gpu");
    }

    @Test
    void theOptionsOfAMethodGiveThePlanOfTheirSettings() {
        assertThat(run("plan", "--set", "prompts.path=boxes", "--set", "prompts.addMissing=true"))
                .isZero();
        String bySettings = out.toString();
        out.getBuffer().setLength(0);

        assertThat(run("plan", "--prompts", "boxes", "--add-missing")).isZero();

        assertThat(out.toString()).isEqualTo(bySettings).contains("by prompts and motion");
    }
}
