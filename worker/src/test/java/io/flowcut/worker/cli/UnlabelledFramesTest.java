package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.objects.Rle;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A folder of frames without timestamps, of which only some frames are labelled. */
@Tag("slow")
class UnlabelledFramesTest extends CommandTest {
    private static final String ASSUMED = "25 frames per second is assumed";

    @BeforeEach
    void generate() {
        succeed("generate", "--clips=1", "--seed=5", "--frames=6", "--size=96x64", "--out", path("clip"));
    }

    private void label(String option) {
        succeed("label", path("clip/frames"), "--out", path("out"), "--set=features.model=motion", option);
    }

    private void export(String format, String target) {
        err.getBuffer().setLength(0);
        succeed("export", path("out"), "--format", format, "--out", path(target));
    }

    @Test
    void noExportShowsAnUnlabelledFrameAsBackgroundInSilence() throws IOException {
        label("--fps=12.5");
        assertThat(out.toString()).contains(ASSUMED);

        export("tiff", "a.tif");
        assertThat(new MaskFolder(folder.resolve("a.tif")).names()).containsExactly("00000", "00002", "00004");
        assertThat(err.toString()).contains("ImageDescription");

        export("mots", "mots.txt");
        String ignored = " 10000 10 64 96 " + Rle.full(96, 64).compressed();
        assertThat(Files.readAllLines(folder.resolve("mots.txt")))
                .filteredOn(line -> line.matches("[246] .*"))
                .containsExactly("2" + ignored, "4" + ignored, "6" + ignored);

        for (String format : List.of("mot", "cvat", "ytvis")) {
            export(format, format);
            assertThat(err.toString()).as(format).contains("3 frames were never labelled");
        }
        export("mp4", "a.mp4");
        assertThat(err.toString()).contains(ASSUMED);
    }

    @Test
    void aRangeInSecondsNamesTheAssumedRateAndARangeInFramesDoesNot() {
        label("--start=2f");
        assertThat(out.toString()).doesNotContain(ASSUMED);

        succeed("label", path("clip/frames"), "--out", path("other"), "--set=features.model=motion", "--start=0.08");
        assertThat(out.toString()).contains("warning: seed5-00000: the frames have no timestamps, so " + ASSUMED);
    }

    @Test
    void aSelectionGivesTheClipsOfFramesWithoutTimestampsInFrames() throws IOException {
        Files.move(folder.resolve("clip/frames/seed5-00000"), folder.resolve("a;=2+2;"));

        succeed("select", path("a;=2+2;"), "--clips=1", "--out", path("chosen"));

        assertThat(out.toString()).contains(ASSUMED);
        assertThat(Files.readAllLines(folder.resolve("chosen/clips.csv")).get(1))
                .as("a spreadsheet finds no formula in the path")
                .contains("/a%3B=2+2%3B/,0f,6f,");

        out.getBuffer().setLength(0);
        succeed("label", path("chosen/clips.csv"), "--out", path("out"), "--set=features.model=motion");
        assertThat(out.toString()).contains("6 frames").doesNotContain(ASSUMED);
    }
}
