package io.flowcut.activities.propose.prompts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.testing.MakersPython;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Regions that Python's roifile wrote; rois.py says what they are. */
@Tag("slow")
class ImageJLabelsTest {
    @TempDir
    static Path folder;

    private static Prompted job;
    private static VideoSource video;

    @BeforeAll
    static void write() throws Exception {
        MakersPython.run(MakersPython.READERS, "/labels/rois.py", folder);
        job = new Prompted(folder);
        video = job.video("cells");
    }

    @AfterAll
    static void close() {
        if (job != null) {
            job.close();
        }
    }

    private static VideoSource read(String path, int slice) {
        return job.read(
                        path,
                        path.matches("cellpose|composites") ? "0" : "auto",
                        "",
                        List.of(),
                        video.with(FootageConfig.DEFAULT.inPlane(0, slice)))
                .get(0);
    }

    @Test
    void eachKindOfRegionHasItsPixelsAndTheOthersAreNamed() {
        VideoSource prompted = read("shapes", 0);
        assertThat(job.objects(prompted))
                .containsExactlyInAnyOrder(
                        "0: 0 null 10,10 20x20 POLYGONS",
                        "1: 0 null 10,10 20x20 POLYGONS",
                        "2: 0 null 0,0 15x15 POLYGONS",
                        "3: 0 null 11,11 20x20 POLYGONS",
                        "4: 0 null 40,20 20x10",
                        "5: 0 null 41,21 10x5",
                        "6: 0 null 40,20 20x10 POLYGONS",
                        "7: 0 null 40,20 20x10 POLYGONS",
                        "8: 0 null 10,10 48x32 POLYGONS",
                        "9: 0 null 11,11 1x1 POINTS",
                        "9: 0 null 31,11 1x1 POINTS");
        assertThat(job.summary.leftOut()).isEqualTo(Map.of("shapes that cover no area", 2L, "texts and images", 1L));
        try (VideoPrompts prompts = job.open(prompted)) {
            List<Long> areas = IntStream.range(0, 9)
                    .mapToObj(frame -> prompts.at(frame).get(0).pixels().area())
                    .toList();
            assertThat(areas.subList(0, 6)).containsExactly(300L, 300L, 125L, 300L, 200L, 50L);
            assertThat(areas.get(6)).isCloseTo(157, within(4L));
            assertThat(areas.get(7)).isCloseTo(179, within(4L));
            assertThat(areas.get(8)).as("a square with a hole, and an island").isEqualTo(400 - 100 + 25);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "times.zip, 0, '[2: 1, 6: 1, 8: 1]'",
        "times.zip, 1, '[2: 1, 6: 1]'",
        "slices.zip, 0, '[3: 0]'",
        "slices.zip, 4, '[0: 0]'",
        "unplaced/RoiSet.zip, 0, '[0: 0]'",
        "cellpose, 0, '[3: 0, 5: 0]'",
        "composites, 0, '[3: 0, 5: 0]'",
        "loose, 0, '[1: 0, 5: 0]'",
        "loose/0006-0020-0020.roi, 0, '[5: 0]'"
    })
    void positionsOrNamesTellFramesAndIdentities(String path, int slice, String expected) {
        assertThat(job.objects(read(path, slice)).stream()
                        .map(line -> line.replaceFirst(" null.*", ""))
                        .toList())
                .hasToString(expected);
    }

    @Test
    void aDamagedRegionIsRefusedInOneLine() {
        assertThatThrownBy(() -> read("cut.roi", 0)).hasMessageEndingWith("cut.roi: a truncated or damaged ImageJ ROI");
    }
}
