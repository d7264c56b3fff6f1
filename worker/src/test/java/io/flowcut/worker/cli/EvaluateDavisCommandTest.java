package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;

class EvaluateDavisCommandTest extends CommandTest {
    private int evaluate(String truth, String... more) {
        List<String> arguments = new ArrayList<>(List.of("evaluate", "davis"));
        arguments.addAll(List.of("--gt", folder.resolve(truth).toString()));
        arguments.addAll(List.of("--pred", folder.resolve("pred").toString()));
        arguments.addAll(List.of(more));
        return run(arguments.toArray(String[]::new));
    }

    private JsonNode figures() throws IOException {
        Path file = folder.resolve("figures.json");
        return new ObjectMapper().readTree(file.toFile());
    }

    /** Object 1 has J 1, 1/2 and 0 with label 3; a second label is there to be refused by the assignment. */
    private void threeFrames(String truth) throws IOException {
        write(truth + "/a/00000.png", 4, 1, 1, 0, 0);
        write(truth + "/a/00001.png", 4, 1, 1, 0, 0);
        write(truth + "/a/00002.png", 4, 1, 1, 0, 255);
        write("pred/a/00000.png", 4, 3, 3, 0, 0);
        write("pred/a/00001.png", 4, 3, 0, 0, 0);
        write("pred/a/00002.png", 4, 0, 0, 2, 2);
    }

    @Test
    void metricsOfAPlainFolderMatchValuesComputedByHand() throws IOException {
        threeFrames("gt");
        assertThat(evaluate("gt", "--json", folder.resolve("figures.json").toString()))
                .isZero();
        JsonNode figures = figures();
        assertThat(figures.get("J-Mean").asDouble()).isEqualTo(0.5, within(1e-12));
        assertThat(figures.at("/global/J-Recall").asDouble()).isEqualTo(1 / 3.0, within(1e-12));
        assertThat(figures.at("/sequences/a/sequence/J-Mean").asDouble()).isEqualTo(0.5, within(1e-12));
        assertThat(figures.at("/sequences/a/objects/0/predObject").asInt()).isEqualTo(3);
        assertThat(out.toString()).contains("all objects").contains("0.5000");
    }

    @Test
    void aDavisRootIsReadByItsListAndTheSemiSupervisedTaskLeavesTheEndsOut() throws IOException {
        threeFrames("root/Annotations/480p");
        write("pred/a/00001.png", 4, 1, 0, 0, 0);
        Files.createDirectories(folder.resolve("root/ImageSets/2017"));
        Files.writeString(folder.resolve("root/ImageSets/2017/val.txt"), "a\n");
        assertThat(evaluate("root", "--semi-supervised", "--json")).isZero();
        String[] lines = out.toString().strip().split("\n");
        JsonNode figures = new ObjectMapper().readTree(lines[lines.length - 1]);
        assertThat(figures.get("J-Mean").asDouble()).isEqualTo(0.5, within(1e-12));
        assertThat(figures.at("/sequences/a/framesEvaluated").asInt()).isEqualTo(1);
        assertThat(evaluate("root", "--split", "test")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString().strip()).hasLineCount(1).contains("ImageSets").contains("test.txt");
    }

    @Test
    void theBenchmarkOf2016HasOneObjectAndScoresTheFirstTrackAllTracksAndTheBest() throws IOException {
        for (String sequence : List.of("a", "b")) {
            write("root/Annotations/480p/" + sequence + "/00000.png", 4, 0, 0, 0, 0);
            write("root/Annotations/480p/" + sequence + "/00001.png", 4, 1, 1, 2, 0);
            write("root/Annotations/480p/" + sequence + "/00002.png", 4, 1, 1, 2, 2);
            write("root/Annotations/480p/" + sequence + "/00003.png", 4, 1, 1, 1, 1);
        }
        Files.createDirectories(folder.resolve("root/ImageSets/2016"));
        Files.writeString(folder.resolve("root/ImageSets/2016/train.txt"), "a\n");
        Files.writeString(folder.resolve("root/ImageSets/2016/val.txt"), "b\n");
        write("pred/a/00000.png", 4, 1, 1, 1, 1);
        write("pred/a/00001.png", 4, 1, 2, 2, 0);
        write("pred/a/00002.png", 4, 0, 2, 2, 0);
        write("pred/a/00003.png", 4, 0, 0, 0, 0);
        String sheet = folder.resolve("worst.png").toString();
        String json = folder.resolve("figures.json").toString();
        assertThat(evaluate("root", "--year", "2016", "--sheet", sheet, "--json", json))
                .isZero();
        assertThat(figures().at("/first/J-Mean").asDouble()).isEqualTo((1 / 3.0 + 0) / 2, within(1e-12));
        assertThat(figures().at("/all/J-Mean").asDouble()).isEqualTo((1 + 1 / 2.0) / 2, within(1e-12));
        assertThat(figures().at("/best/J-Mean").asDouble()).isEqualTo((2 / 3.0 + 1 / 2.0) / 2, within(1e-12));
        assertThat(figures().at("/sequences/a/bestTrack").asInt()).isEqualTo(2);
        assertThat(out.toString()).contains("best by truth").contains("1 of 2 sequences scored");
        assertThat(ImageIO.read(folder.resolve("worst.png").toFile()).getWidth())
                .isGreaterThan(600);
        assertThat(err.toString()).contains("videos of the ground truth without predictions: b");
        err.getBuffer().setLength(0);
        assertThat(evaluate("root", "--year", "2016", "--split", "val")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString().strip()).hasLineCount(1).contains("pred").contains("no folder");
        assertThat(evaluate("root", "--sheet", sheet)).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void endingsAreReadInAnyCase() throws IOException {
        for (String file : List.of("00000.PNG", "00001.PNG", "00002.png", "00003.png")) {
            write("root/Annotations/480p/a/" + file, 4, 1, 1, 0, 0);
        }
        for (String file : List.of("00000.png", "00001.Png", "00002.PNG", "00003.png")) {
            write("pred/a/" + file, 4, 1, 1, 0, 0);
        }
        Files.createDirectories(folder.resolve("root/ImageSets/2016"));
        Files.writeString(folder.resolve("root/ImageSets/2016/val.TXT"), "a\n");
        String json = path("figures.json");

        assertThat(evaluate("root", "--json", json)).as(err.toString()).isZero();
        assertThat(figures().get("J-Mean").asDouble()).isEqualTo(1);
        assertThat(evaluate("root", "--year", "2016", "--sheet", path("worst.png"), "--json", json))
                .as(err.toString())
                .isZero();
        assertThat(figures().at("/first/J-Mean").asDouble()).isEqualTo(1);
    }

    @Test
    void whatIsMissingOrDoesNotFitIsRefusedInOneLine() throws IOException {
        write("gt/a/00000.png", 2, 1, 0);
        assertThat(evaluate("gt")).isEqualTo(ExitCode.FAILED);
        write("pred/a/other.png", 2, 1, 0);
        assertThat(evaluate("gt")).isEqualTo(ExitCode.FAILED);
        write("pred/a/00000.png", 1, 1, 0);
        assertThat(evaluate("gt")).isEqualTo(ExitCode.FAILED);
        write("pred/a/00000.png", 2, 21, 0);
        assertThat(evaluate("gt")).isEqualTo(ExitCode.FAILED);
        String[] lines = err.toString().strip().split("\n");
        assertThat(lines).hasSize(4);
        assertThat(lines[0]).contains("pred/a").contains("no such folder");
        assertThat(lines[1]).contains("00000.png").contains("missing");
        assertThat(lines[2]).contains("00000.png").contains("1x2").contains("2x1");
        assertThat(lines[3]).contains("00000.png").contains("label 21").contains("20");
        assertThat(evaluate("gt", "--max-proposals", "30")).isZero();
    }
}
