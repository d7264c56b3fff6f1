package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.testing.TestData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What the release of format 2 wrote in /srv/flowcut is opened and continued elsewhere. Its videos day2/cam.mp4 and day3/cam.mp4 have the ids
 * cam and cam-2, and a crate of 600 pixels was drawn into the second.
 */
@Tag("slow")
class SameNameTest extends CommandTest {
    @BeforeEach
    void copy() throws IOException {
        TestData.copy(TestData.path("cases/same-name"), folder);
        unpackRelease("a956d5a");
    }

    private void label(String out) {
        succeed("label", path("videos"), "--out", path(out), "--replace", "--set", "features.model=motion");
    }

    private void move(String from, String to) throws IOException {
        Files.createDirectories(folder.resolve(to).getParent());
        Files.move(folder.resolve(from), folder.resolve(to));
    }

    private static String place(JsonNode video) {
        return video.get("uri").asText().replaceFirst(".*/videos/", "");
    }

    private Map<String, String> ids(String out) throws IOException {
        Map<String, String> ids = new TreeMap<>();
        json(out + "/run.json")
                .get("videos")
                .forEach(video -> ids.put(place(video), video.get("videoId").asText()));
        return ids;
    }

    /** Each checked track as its video and area, which its palette PNG must show too. */
    private List<String> checked(String out) throws IOException {
        List<String> checked = new ArrayList<>();
        for (JsonNode track : json(out + "/annotations.json").get("annotations")) {
            if (track.path("checked").asBoolean()) {
                JsonNode video = json(out + "/run.json")
                        .get("videos")
                        .get(track.get("video_id").asInt() - 1);
                Path png = folder.resolve(out + "/masks/" + video.get("videoId").asText() + "/00000.png");
                int[] labels = ImageIO.read(png.toFile()).getRaster().getPixels(0, 0, 320, 178, (int[]) null);
                assertThat(Arrays.stream(labels)
                                .filter(label -> label == track.get("track_id").asInt()))
                        .hasSize(track.at("/areas/0").asInt());
                checked.add(place(video) + " " + track.at("/areas/0"));
            }
        }
        return checked;
    }

    private String warnings(String out) throws IOException {
        return json(out + "/run.json").get("warnings").toString();
    }

    @Test
    void idsAndCorrectionsStayWithTheirVideosWhateverComesAndGoes() throws IOException {
        move("later/cam.mp4", "videos/day1/cam.mp4");
        label("labels");
        assertThat(ids("labels"))
                .isEqualTo(Map.of("day1/cam.mp4", "day1_cam", "day2/cam.mp4", "cam", "day3/cam.mp4", "cam-2"));
        assertThat(checked("labels")).containsExactly("day3/cam.mp4 600");
        assertThat(json("labels/annotations.json").get("categories").findValuesAsText("name"))
                .containsExactly("object", "crate");
        assertThat(warnings("labels")).doesNotContain("checked/");

        // The camera wrote over the corrected video.
        move("videos/day3/cam.mp4", "kept/cam.mp4");
        move("videos/day2/cam.mp4", "videos/day3/cam.mp4");
        label("labels");
        assertThat(ids("labels")).isEqualTo(Map.of("day1/cam.mp4", "day1_cam", "day3/cam.mp4", "cam"));
        assertThat(checked("labels")).isEmpty();
        assertThat(warnings("labels")).contains("checked/cam-2.json: the corrections are kept but not applied");

        move("kept/cam.mp4", "videos/gate.mp4");
        label("labels");
        assertThat(checked("labels")).containsExactly("gate.mp4 600");
        assertThat(warnings("labels")).doesNotContain("checked/");
    }

    @Test
    void aFileFromCvatFindsItsVideoByItsTracksAndLeavesOtherCorrectionsAlone() throws IOException {
        succeed("import", path("day2.zip"), "--into", path("labels"));
        assertThat(out.toString()).endsWith("cam: 0 tracks corrected, 1 added, 0 deleted\n");
        succeed("import", path("day3.zip"), "--into", path("labels"));
        assertThat(out.toString()).endsWith("cam-2: nothing was changed\n");
        assertThat(checked("labels")).containsExactly("day2/cam.mp4 100", "day3/cam.mp4 600");
    }

    @Test
    void aFileFromCvatIsRefusedWhereOnlyTheNameOfAVideoIsRight() throws IOException {
        succeed("label", path("videos/day2"), "--out", path("day2"), "--set", "features.model=motion");
        assertThat(run("import", path("day3.zip"), "--into", path("day2"))).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("has none of the polygons that export writes of cam");
        assertThat(folder.resolve("day2/checked")).doesNotExist();
    }

    @Test
    void aCorrectionOfUnknownOriginIsNotAppliedByItsFileNameAlone() throws IOException {
        move("labels/checked/cam-2.json", "fresh/checked/cam.json");
        for (int run = 0; run < 2; run++) {
            succeed("label", path("videos/day2"), "--out", path("fresh"), "--set", "features.model=motion");
            assertThat(checked("fresh")).isEmpty();
            assertThat(warnings("fresh")).contains("checked/cam.json").contains("it is unknown which video");
        }
        assertThat(json("fresh/checked/cam.json").get("tracks")).hasSize(1);
    }

    @Test
    void theLabelsAreExportedAndTheDatasetIsAssembledWithItsObjects() throws IOException {
        succeed("export", path("labels"), "--format", "yolo", "--classes", "--out", path("yolo"));
        assertThat(folder.resolve("yolo/data.yaml")).content().endsWith("  0: 'object'\n  1: 'crate'\n");
        succeed("export", path("labels"), "--format", "cvat", "--classes", "--out", path("cvat"));
        succeed("import", path("cvat/cam-2.zip"), "--into", path("labels"), "--classes");
        assertThat(out.toString()).endsWith("cam-2: nothing was changed\n");

        var before = trainingObjects("dataset");
        String share = json("dataset/dataset.json").findValue("valShare").asText();
        succeed("dataset", "assemble", path("labels"), "--out", path("dataset"), "--set", "assembly.valShare=" + share);
        assertThat(trainingObjects("dataset")).isNotEmpty().isEqualTo(before);
    }

    /** PyTorch takes its time. */
    @Test
    void theDatasetIsTrainedOn() throws IOException {
        succeed(
                "train",
                "--data",
                path("dataset"),
                "--out",
                path("trained"),
                "--set=training.steps=2",
                "--set=training.batch=1",
                "--set=network.height=96",
                "--set=network.width=160");
        assertThat(json("trained/model/model.json").get("step").asInt()).isEqualTo(2);
    }
}
