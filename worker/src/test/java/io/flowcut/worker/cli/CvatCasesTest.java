package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.testing.TestData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files from CVAT that FlowCut misread. All were made on the labels that the release of format 2 wrote of the video cam. */
@Tag("slow")
class CvatCasesTest extends CommandTest {
    @BeforeEach
    void copy() throws IOException {
        unpackRelease("a956d5a");
    }

    /** Imports a file; returns the tracks of cam. */
    private List<JsonNode> imported(String file, String... more) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("import", TestData.path("cases/" + file).toString(), "--into", path("labels")));
        command.addAll(List.of(more));
        succeed(command.toArray(String[]::new));
        return json("labels/annotations.json")
                .get("annotations")
                .valueStream()
                .filter(track -> track.get("video_id").asInt() == 1)
                .toList();
    }

    private static List<Integer> checkedAreas(List<JsonNode> tracks) {
        return tracks.stream()
                .filter(track -> track.has("checked"))
                .map(track -> track.at("/areas/0").asInt())
                .toList();
    }

    @Test
    void twoTracksOfOneGroupAreOneObject() throws IOException {
        assertThat(checkedAreas(imported("cvat-group/grouped.zip"))).containsExactly(1200, 0, 0);
    }

    @Test
    void theHigherLayerIsInFront() throws IOException {
        assertThat(checkedAreas(imported("cvat-z-order/layers.zip"))).containsExactly(200, 2400);
        int[] labels = ImageIO.read(folder.resolve("labels/masks/cam/00000.png").toFile())
                .getRaster()
                .getPixels(0, 0, 320, 178, (int[]) null);
        assertThat(Arrays.stream(labels).filter(label -> label == 4)).hasSize(200);
        assertThat(Arrays.stream(labels).filter(label -> label == 5)).hasSize(2400);
    }

    @Test
    void deletedFramesChangeNothing() throws IOException {
        assertThat(imported("cvat-deleted-frames/deleted.zip"))
                .hasSize(3)
                .allMatch(track -> track.at("/areas/15").asInt() > 0 && !track.has("checked"));
        assertThat(out.toString()).endsWith("cam: nothing was changed\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"all.zip", "zebras.zip"})
    void newClassesAreNumberedByTheLabelListWhicheverOfThemABatchUses(String file) throws IOException {
        List<JsonNode> tracks = imported("class-order/" + file, "--classes");

        assertThat(tracks).anyMatch(track -> track.get("category_id").asInt() == 3);

        succeed("export", path("labels"), "--format", "yolo", "--classes", "--out", path("yolo"));
        assertThat(folder.resolve("yolo/data.yaml"))
                .content()
                .endsWith(
                        "  0: 'object'\n  1: 'crate'\n  2: 'zebra'\n  3: 'no'\n  4: '7'\n  5: 'ant: big'\n  6: 'unused'\n");
        // What nobody named is an object still.
        assertThat(json("labels/annotations.json").get("annotations"))
                .filteredOn(track -> !track.has("checked"))
                .isNotEmpty()
                .allMatch(track -> track.get("category_id").asInt() == 1);
    }

    @Test
    void copiesOfAVideoAreOnOneSideOfTheSplit() throws IOException {
        Path video = folder.resolve("videos/day2/cam.mp4");
        Files.copy(video, video.resolveSibling("cam (1).mp4"));
        // The same frames in other bytes: an empty box at the end of the file.
        Path padded = Files.copy(video, video.resolveSibling("padded.mp4"));
        Files.write(padded, new byte[] {0, 0, 0, 8, 'f', 'r', 'e', 'e'}, StandardOpenOption.APPEND);
        succeed("label", path("videos"), "--out", path("labels"), "--set", "features.model=motion");
        succeed("export", path("labels"), "--format", "yolo", "--out", path("yolo"));
        List<List<String>> sides = Stream.of("train", "val")
                .map(side -> Stream.of(
                                folder.resolve("yolo/images/" + side).toFile().list())
                        .filter(name -> name.endsWith("_00000.jpg"))
                        .sorted()
                        .toList())
                .toList();
        assertThat(sides)
                .containsExactlyInAnyOrder(
                        List.of("cam-2_00000.jpg"), List.of("cam_00000.jpg", "cam__1__00000.jpg", "padded_00000.jpg"));
    }
}
