package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.formats.benchmark.DatasetFinder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EvaluateCommandTest extends CommandTest {
    private int evaluate() {
        return run(
                "evaluate",
                "tracks",
                "--gt",
                folder.resolve("gt").toString(),
                "--pred",
                folder.resolve("pred").toString(),
                "--json");
    }

    @Test
    void metricsMatchValuesComputedByHand() throws IOException {
        // Object 1: IoU 2/2 and 1/2 with track 7; object 2: 0/1 with track 9 in the first frame, 1/1 in the second.
        write("gt/00000.png", 4, 1, 1, 2, 0);
        write("gt/00001.png", 4, 1, 1, 2, 0);
        write("pred/00000.png", 4, 7, 7, 0, 9);
        write("pred/00001.png", 4, 7, 0, 9, 0);
        write("pred/00002.png", 4, 7, 7, 7, 7);
        assertThat(evaluate()).isZero();
        String[] lines = out.toString().strip().split("\n");
        JsonNode result = new ObjectMapper().readTree(lines[lines.length - 1]);
        assertThat(result.get("frames").asInt()).isEqualTo(2);
        assertThat(result.at("/perObject/1").asDouble()).isEqualTo(0.75, within(1e-12));
        assertThat(result.at("/perObject/2").asDouble()).isEqualTo(0.5, within(1e-12));
        assertThat(result.get("trackOfObject").toString()).isEqualTo("{\"1\":7,\"2\":9}");
        assertThat(result.get("meanJ").asDouble()).isEqualTo(0.625, within(1e-12));
        // Against both objects together: track 7 has 2/3 and 1/3, all tracks 2/4 and 2/3.
        assertThat(result.get("bestTrackIou").asDouble()).isEqualTo(0.5, within(1e-12));
        assertThat(result.get("allTracksIou").asDouble()).isEqualTo((0.5 + 2 / 3.0) / 2, within(1e-12));
    }

    /** Truth in some frames only, several objects, and places that do not count, below Annotations or not. */
    @Test
    void manyClipsAreScoredByOneCommand() throws IOException {
        write("gt/Annotations/a/00000.png", 4, 1, 1, 2, 0);
        write("gt/Annotations/a/00007.png", 4, 1, 1, 0, 0);
        write("gt/Ignore/a/00007.png", 4, 0, 1, 0, 0);
        write("gt/Annotations/b/00001.png", 4, 0, 0, 1, 1);
        write("gt/Annotations/c/00001.png", 4, 0, 0, 1, 1);
        write("pred/a/00000.png", 4, 1, 1, 0, 0);
        write("pred/a/00007.png", 4, 1, 0, 0, 0);
        write("pred/b/00001.png", 4, 2, 1, 1, 1);
        assertThat(evaluate()).isZero();
        String[] lines = out.toString().strip().split("\n");
        assertThat(lines).anyMatch(line -> line.matches("all clips +3 +3 +0.750 +0.722"));
        JsonNode result = new ObjectMapper().readTree(lines[lines.length - 1]);
        assertThat(result.get("clipsScored").asInt()).isEqualTo(2);
        // Clip a: 2/3 and 1; its objects have 1 and, never found, 0 and 1. Clip b: 2/3.
        assertThat(result.at("/clips/a/firstTrackIou").asDouble()).isEqualTo((2 / 3.0 + 1) / 2, within(1e-12));
        assertThat(result.at("/clips/a/meanJ").asDouble()).isEqualTo(0.75, within(1e-12));
        assertThat(result.get("firstTrackIou").asDouble()).isEqualTo((5 / 6.0 + 2 / 3.0) / 2, within(1e-12));
        assertThat(result.get("meanJ").asDouble()).isEqualTo((1 + 0.5 + 2 / 3.0) / 3, within(1e-12));
    }

    @Test
    void truthOfAnotherSizeIsBroughtToThatOfTheTracks() throws IOException {
        write("gt/a.png", 2, 1, 0);
        write("pred/a.png", 4, 5, 5, 0, 0);
        assertThat(evaluate()).isZero();
        assertThat(out.toString()).contains("\"meanJ\":1.0");
    }

    @Test
    void foldersThatDoNotFitAreRefusedInOneLine() throws IOException {
        write("gt/a.png", 2, 1, 0);
        write("pred/b.png", 2, 1, 0);
        assertThat(evaluate()).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString().strip()).hasLineCount(1).contains("gt").contains("no file is named as a frame");
    }

    @Test
    void tracksOfUnequalSizeAreRefused() throws IOException {
        write("gt/a.png", 2, 1, 0);
        write("gt/b.png", 2, 1, 0);
        write("pred/a.png", 2, 1, 0);
        write("pred/b.png", 1, 1);
        assertThat(evaluate()).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("b.png").contains("1x1");
    }

    @Test
    void tracksAreCountedAndRankedByTheScoresBesideTheirMasks() throws IOException {
        write("gt/a/00000.png", 6, 1, 1, 1, 2, 0, 0);
        write("out/masks/a/00000.png", 6, 1, 1, 0, 0, 2, 0);
        Files.writeString(folder.resolve("out/annotations.json"), """
        {"videos": [{"id": 1, "width": 6, "height": 1, "length": 1, "file_names": ["a/00000.jpg"]}],
         "categories": [{"id": 1, "name": "object"}],
         "annotations": [
          {"id": 1, "track_id": 1, "video_id": 1, "category_id": 1, "score": 0.5, "segmentations": [{"size": [1, 6], "counts": [0, 2, 4]}]},
          {"id": 2, "track_id": 2, "video_id": 1, "category_id": 1, "score": 0.9, "segmentations": [{"size": [1, 6], "counts": [4, 1, 1]}]}]}
        """);
        assertThat(new ClipScores(DatasetFinder.clips(folder.resolve("gt")), folder.resolve("out/masks")).metrics())
                .doesNotContainKey("trackAp");
        Files.writeString(folder.resolve("out/run.json"), "{}");
        Map<String, Double> metrics = new HashMap<>();
        new ClipScores(DatasetFinder.clips(folder.resolve("gt")), folder.resolve("out/masks"))
                .metrics()
                .forEach((name, value) -> metrics.put(name, value.doubleValue()));
        assertThat(metrics)
                .containsAllEntriesOf(Map.of(
                        "tracks",
                        2.0,
                        "rightTracks",
                        1.0,
                        "strayTracks",
                        1.0,
                        "unionIou",
                        0.4,
                        "multiObjectJ",
                        1 / 3.0));
        // One of two objects, at the second rank, with an IoU of 2/3 that passes four of ten thresholds.
        assertThat(metrics.get("trackAp")).isEqualTo(0.5 * 0.5 * 0.4, within(1e-12));
    }
}
