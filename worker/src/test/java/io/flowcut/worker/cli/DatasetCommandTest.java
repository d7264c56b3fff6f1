package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.PalettePng;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DatasetCommandTest extends CommandTest {
    @BeforeEach
    void writeMasks() throws IOException {
        for (int frame = 0; frame < 3; frame++) {
            byte[] labels = new byte[40 * 30];
            for (int i = 0; i < labels.length; i++) {
                labels[i] = (byte) (i % 40 < 10 + frame ? 1 : i % 40 > 30 ? 2 : 0);
            }
            Path file = folder.resolve("masks/boat/0000" + frame + ".png");
            Files.createDirectories(file.getParent());
            Files.write(file, PalettePng.encode(new LabelMap(40, 30, labels)));
        }
    }

    @Test
    void everyFormatIsWrittenAndScoredAgainstItself() throws IOException {
        assertThat(run("export", path("masks"), "--format", "ytvis", "--out", path("vis.json")))
                .isZero();
        assertThat(run("export", path("vis.json"), "--format", "coco", "--out", path("coco.json")))
                .isZero();
        assertThat(run("export", path("vis.json"), "--format", "davis", "--out", path("back")))
                .isZero();
        assertThat(run("export", path("masks"), "--format", "rle", "--out", path("masks.jsonl")))
                .isZero();
        assertThat(folder.resolve("back/boat/00002.png"))
                .hasBinaryContent(Files.readAllBytes(folder.resolve("masks/boat/00002.png")));
        assertThat(Files.readAllLines(folder.resolve("masks.jsonl"))).hasSize(6);
        assertThat(run("evaluate", "davis", "--gt", path("masks"), "--pred", path("back")))
                .isZero();
        assertThat(run(
                        "evaluate",
                        "ytvis",
                        "--gt",
                        path("vis.json"),
                        "--pred",
                        path("vis.json"),
                        "--json",
                        path("ap.json")))
                .isZero();
        JsonNode figures = new ObjectMapper().readTree(folder.resolve("ap.json").toFile());
        assertThat(figures.get("AP").asDouble()).isEqualTo(1, within(1e-12));
        assertThat(figures.at("/useCats0/summary/AR10").asDouble()).isEqualTo(1, within(1e-12));
        assertThat(figures.get("APl").asDouble()).isEqualTo(-1);
    }

    @Test
    void malformedFilesAndWrongFormatsAreRefusedInOneLine() throws IOException {
        Files.writeString(folder.resolve("bad.json"), "{\"videos\": [{\"id\": 1, \"width\": -4}]}");
        assertThat(run("export", path("bad.json"), "--format", "coco", "--out", path("c.json")))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString().strip()).hasLineCount(1).contains("bad.json: videos[0].width: ");
        assertThat(folder.resolve("c.json")).doesNotExist();
        assertThat(run("export", path("masks"), "--format", "voc", "--out", path("c.json")))
                .isEqualTo(ExitCode.USAGE);
    }
}
