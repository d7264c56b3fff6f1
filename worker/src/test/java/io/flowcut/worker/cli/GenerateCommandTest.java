package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.evaluation.TrackEvaluation;
import io.flowcut.worker.demo.DemoClip;
import io.flowcut.worker.demo.GeneratedVideos;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GenerateCommandTest extends CommandTest {
    private int generate(String name, int seed) {
        return run(
                "generate",
                "--clips",
                "3",
                "--seed",
                "" + seed,
                "--frames",
                "5",
                "--size",
                "96x64",
                "--name",
                "clips",
                "--out",
                path(name));
    }

    @Test
    @Tag("slow")
    void truthIsALabelOutputThatScoresFullyAgainstItselfAndCanBeAssembled() throws IOException {
        assertThat(generate("a", 7)).as(err.toString()).isZero();
        assertThat(folder.resolve("a/frames/seed7-00002/00004.png")).exists();
        assertThat(folder.resolve("a/masks/seed7-00002/00004.png")).exists();
        String annotations = path("a/annotations.json");
        assertThat(run("evaluate", "ytvis", "--gt", annotations, "--pred", annotations, "--json", path("ap.json")))
                .as(err.toString())
                .isZero();
        assertThat(Files.readString(folder.resolve("ap.json"))).contains("\"AP50\" : 1.0");
        assertThat(generate("b", 8)).isZero();
        assertThat(run(
                        "dataset",
                        "assemble",
                        path("a"),
                        path("b"),
                        "--out",
                        path("set"),
                        "--set",
                        "assembly.valShare=0.3"))
                .as(err.toString())
                .isZero();
        JsonNode card = new ObjectMapper()
                .readTree(folder.resolve("set/statistics.json").toFile());
        assertThat(card.path("train").path("segments").asInt()).isPositive();
        assertThat(card.path("val").path("segments").asInt()).isPositive();
        assertThat(Files.readString(folder.resolve("set/train.json"))).contains("\"labelled_by\":\"truth\"");
    }

    @Test
    void theSameSeedGivesTheSameBytesAndAnotherSeedDoesNotOverwriteThem() throws IOException {
        assertThat(generate("a", 7)).isZero();
        assertThat(generate("again", 7)).isZero();
        assertThat(folder.resolve("again/annotations.json"))
                .hasSameBinaryContentAs(folder.resolve("a/annotations.json"));
        assertThat(folder.resolve("again/frames/seed7-00001/00003.png"))
                .hasSameBinaryContentAs(folder.resolve("a/frames/seed7-00001/00003.png"));
        String before = Files.readString(folder.resolve("a/run.json"));
        assertThat(generate("a", 8)).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("--replace");
        assertThat(folder.resolve("a/run.json")).hasContent(before);
    }

    @Test
    @Tag("slow")
    void miceAreTrackedByBackgroundSubtractionAsTheTutorialsSay() throws IOException {
        assertThat(run(
                        "generate",
                        "--kind=mice",
                        "--clips=1",
                        "--objects=2",
                        "--frames=40",
                        "--size=216x120",
                        "--out",
                        path("mice")))
                .as(err.toString())
                .isZero();
        assertThat(run("label", path("mice/frames"), "--out", path("labels")))
                .as(err.toString())
                .isZero();
        JsonNode summary =
                new ObjectMapper().readTree(folder.resolve("labels/run.json").toFile());
        assertThat(summary.at("/videos/0/fixedCamera")).isNotEmpty();
        var score = TrackEvaluation.of(
                folder.resolve("mice/masks/mice1-00000"), folder.resolve("labels/masks/mice1-00000"));
        assertThat(score.meanJ()).isGreaterThan(0.75);
    }

    @Test
    void seedsShareNoClipAndObjectsStayInTheirRange() {
        DemoClip.Options like = new DemoClip.Options(0, 4, 1, 64, 64);
        GeneratedVideos.Clips clips = new GeneratedVideos.Clips(3, 50, 1, 4, like, GeneratedVideos.Kind.SHAPES);
        GeneratedVideos.Clips other = new GeneratedVideos.Clips(4, 50, 1, 4, like, GeneratedVideos.Kind.SHAPES);
        assertThat(clips.clip(49).seed()).isLessThan(other.clip(0).seed());
        int[] counts = new int[6];
        for (int k = 0; k < 50; k++) {
            counts[clips.clip(k).objects()]++;
        }
        assertThat(counts[0] + counts[5]).isZero();
        assertThat(counts[1]).isPositive();
        assertThat(counts[4]).isPositive();
    }

    @Test
    void whatCannotBeUnderstoodIsRefusedInOneLine() {
        assertThat(run("generate", "--clips", "2", "--objects", "3-1", "--out", path("x")))
                .isEqualTo(ExitCode.USAGE);
        assertThat(run("generate", "--clips", "2", "--size", "tiny", "--out", path("x")))
                .isEqualTo(ExitCode.USAGE);
        assertThat(run("generate", "--clips", "0", "--out", path("x"))).isEqualTo(ExitCode.USAGE);
        assertThat(run("generate", "--clips", "2", "--out", "s3://bucket/x")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString().strip())
                .hasLineCount(4)
                .contains("objects: 1 is not allowed; allowed: 3 to 20")
                .contains("tiny is not a size")
                .contains("clips: 0 is not allowed");
        assertThat(folder.resolve("x")).doesNotExist();
    }
}
