package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.TestData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ExportCommandTest extends CommandTest {
    private void generate(int clips, String size) {
        String[] command = {
            "generate", "--clips", "" + clips, "--seed", "5", "--frames", "6", "--size", size, "--out", path("labels")
        };
        assertThat(run(command)).as(err.toString()).isZero();
    }

    private int export(String format, String to) {
        return run("export", path("labels"), "--format", format, "--out", path(to));
    }

    @Test
    void oneVideoIsAFileAndSeveralAreAFolderAndNothingEarlierIsMixedIn() throws IOException {
        generate(2, "96x64");
        assertThat(export("cvat", "all.zip")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("there are 2 videos; name a folder");
        assertThat(export("mp4", "videos")).as(err.toString()).isZero();
        assertThat(folder.resolve("videos/seed5-00001.mp4")).isNotEmptyFile();
        assertThat(export("yolo", "yolo")).as(err.toString()).isZero();
        assertThat(out.toString()).contains("mean IoU with the masks 0.9");
        Files.writeString(folder.resolve("yolo/notes.txt"), "the user's");
        assertThat(export("yolo", "yolo")).as(err.toString()).isZero();
        assertThat(folder.resolve("yolo/notes.txt")).hasContent("the user's");
        String[] one = {"export", path("labels"), "--video", "seed5-00001", "--format", "yolo", "--out", path("one")};
        assertThat(run(one)).as(err.toString()).isZero();
        assertThat(folder.resolve("one/data.yaml")).content().contains("val: images/val\n");
        assertThat(err.toString()).contains("too short to be split by time", "images/val has no frames");
        Files.move(folder.resolve("labels/frames"), folder.resolve("elsewhere"));
        assertThat(export("labelstudio", "tasks")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("labels/frames/seed5-00000: no such file or folder");
    }

    @Test
    void theHelpDescribesEveryFormat() {
        assertThat(run("export", "--help")).isZero();
        assertThat(ExportFormat.values())
                .allSatisfy(format -> assertThat(out.toString()).containsPattern("\\s" + format + ":\\s"));
    }

    @Test
    void yoloRefusesFramesOfTwoVideosThatWouldShareAName() throws IOException {
        byte[] labels = new byte[32 * 32];
        Arrays.fill(labels, 64, 256, (byte) 1);
        for (String frame : List.of("a/b_1", "a_b/1")) {
            labels[0]++;
            byte[] png = PalettePng.encode(new LabelMap(32, 32, labels));
            OutputFolder.of(folder).write("labels/Annotations/" + frame + ".png", png);
            OutputFolder.of(folder).write("labels/JPEGImages/" + frame + ".png", png);
        }
        assertThat(export("yolo", "yolo")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("a_b: another frame is called a_b_1 as well");
        assertThat(folder.resolve("yolo")).doesNotExist();
    }

    /** Datumaro, supervision, traccuracy, Label Studio's SDK, pandas, DuckDB and movement, in the versions of .ci/readers.txt. */
    @Test
    @Tag("slow")
    void theToolsThatFormatsAreForReadThem() throws Exception {
        String python = System.getenv("FLOWCUT_READERS_PYTHON");
        if (python == null && "1".equals(System.getenv("FLOWCUT_REQUIRE_SERVICES"))) {
            throw new IllegalStateException("FLOWCUT_READERS_PYTHON is not set");
        }
        Assumptions.assumeTrue(python != null, "skipped: FLOWCUT_READERS_PYTHON names no Python with Datumaro");
        generate(3, "320x240");
        for (String format : List.of("cvat", "yolo", "coco", "labelstudio", "ctc", "tiff", "table")) {
            assertThat(export(format, "exports/" + format)).as(err.toString()).isZero();
        }
        assertThat(run(
                        "export",
                        TestData.golden("tiff/cells").toString(),
                        "--format",
                        "ctc",
                        "--out",
                        path("exports/cells")))
                .isZero();
        Path script = folder.resolve("readers.py");
        try (var source = ExportCommandTest.class.getResourceAsStream("readers.py")) {
            Files.write(script, source.readAllBytes());
        }
        Process process = new ProcessBuilder(python, script.toString(), path("labels"), path("exports"))
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        assertThat(printed).endsWith("every tool reads the labels as they are\n");
    }

    @Test
    void exportingAgainRemovesTheEarlierMasksOfAVideoAndNamesWhatElseIsThere() throws IOException {
        for (String mask : List.of("long/pen/0", "long/pen/1", "long/tank/0", "short/pen/0", "again/pen/own")) {
            write(mask + ".png", 2, 1, 0);
        }
        succeed("export", path("long"), "--format=davis", "--out", path("again"), "--replace");
        succeed("export", path("short"), "--format=davis", "--out", path("again"), "--replace");
        assertThat(folder.resolve("again/pen").toFile().list()).containsExactlyInAnyOrder("0.png", "own.png");
        assertThat(err.toString()).contains("not part of this export: pen/own.png, tank/");
    }
}
