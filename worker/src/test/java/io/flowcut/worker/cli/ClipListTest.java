package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lists with several clips of one recording. */
@Tag("slow")
class ClipListTest extends CommandTest {
    private static final int FRAMES = 200;

    /** A square crosses each recording again and again, at a height of its own. */
    @BeforeEach
    void record() throws Exception {
        Files.createDirectories(folder.resolve("recordings"));
        Files.createDirectories(folder.resolve("chosen"));
        for (String name : List.of("cam", "gate")) {
            int top = name.equals("cam") ? 10 : 60;
            TestVideo.h264("mp4", 128, 96)
                    .showing(frame -> {
                        byte[] levels = new byte[128 * 96];
                        Arrays.fill(levels, (byte) (100 + top));
                        Rle.ofBox(new Box(frame % 25 * 4, top, 16, 16), 128, 96).paint(levels, (byte) 0);
                        return RgbImage.ofGrey(new Plane(128, 96, levels));
                    })
                    .write(folder.resolve("recordings/" + name + ".mp4"), FRAMES);
        }
    }

    private int label(String rows, String... options) throws IOException {
        Files.writeString(
                folder.resolve("chosen/clips.csv"),
                "path,start,end,reason\n" + rows.replace("@", "../recordings/").replace(" ", ",new\n") + ",new\n");
        Stream<String> usual =
                Stream.of("label", path("chosen/clips.csv"), "--out", path("out"), "--set=fixed.camera=always");
        return run(Stream.concat(usual, Stream.of(options)).toArray(String[]::new));
    }

    private List<String> ids() throws IOException {
        return json("out/run.json").get("videos").findValuesAsText("videoId");
    }

    @Test
    void clipsKeepTheirIdsWhenTheListChanges() throws IOException {
        assertThat(label("@cam.mp4,1,1.4 @cam.mp4,4,4.4 @cam.mp4,4,4.4 @gate.mp4,2,2.4"))
                .as("%s", err)
                .isZero();
        assertThat(ids()).containsExactly("cam_1-1.4", "cam_4-4.4", "gate");
        assertThat(json("out/run.json").get("duplicateRows").asInt()).isOne();

        String changed = "@gate.mp4,6,6.4 @cam.mp4,4.000,4.400 @gate.mp4,2,2.4";
        assertThat(label(changed)).isEqualTo(2);
        assertThat(err.toString()).contains("would remove the labels of 1 video", "cam_1-1.4");
        assertThat(label(changed, "--append")).as("%s", err).isZero();
        assertThat(ids()).containsExactly("cam_1-1.4", "cam_4-4.4", "gate", "gate_6-6.4");
        assertThat(json("out/run.json").at("/appended/added").asInt()).isOne();

        assertThat(label("@cam.mp4,7,7.4", "--replace")).as("%s", err).isZero();
        assertThat(ids()).containsExactly("cam_7-7.4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"files", "packed"})
    void clipsAreCorrectedExportedAndAssembledInTheFramesOfTheirRecording(String layout) throws IOException {
        String clips = "@cam.mp4,1,1.4 @cam.mp4,4,4.4 @gate.mp4,2,2.4 @gate.mp4,6,6.4";
        assertThat(label(clips, "--layout=" + layout)).as("%s", err).isZero();
        if (layout.equals("files")) {
            assertThat(json("out/annotations.json").at("/videos/1").toString())
                    .contains("\"length\":10,", "\"first_frame\":100,", "\"whole_length\":200");
        } else {
            assertThat(json("out/packed.json").at("/videos/1/framesBefore").asInt())
                    .isEqualTo(100);
        }
        succeed("export", path("out"), "--format=ytvis", "--out", path("vis.json"));
        assertThat(json("vis.json").at("/videos/1").toString())
                .contains("\"length\":10,", "[\"cam_4-4.4/00100.jpg\"", "\"first_frame\":100,", "\"whole_length\":200")
                .doesNotContain("labelled_frames");
        assertThat(json("vis.json").findValues("areas")).isNotEmpty().allMatch(areas -> areas.size() == 10);
        succeed("export", path("out"), "--format=tiff", "--out", path("stacks"));
        assertThat(new MaskFolder(folder.resolve("stacks/cam_4-4.4.tif")).names())
                .hasSize(10)
                .startsWith("00100");
        assertThat(err.toString()).doesNotContain("never labelled");
        succeed("export", path("out"), "--format=tiff", "--every=3", "--out", path("fewer"));
        MaskFolder fewer = new MaskFolder(folder.resolve("fewer/cam_4-4.4.tif"));
        assertThat(fewer.names()).containsExactly("00100", "00103", "00106", "00109");
        assertThat(fewer.read("00103").objects()).isNotEmpty();

        succeed("export", path("out"), "--format=cvat", "--video=cam_4-4.4", "--out", path("clip.zip"));
        succeed("import", path("clip.zip"), "--into", path("out"), "--approve");
        // The import has kept the entries of the recording's other clip, and a job writes all of them.
        JsonNode imported = json("out/run.json").get("digests");
        assertThat(label(clips, "--layout=" + layout)).as("%s", err).isZero();
        assertThat(json("out/run.json").get("digests")).isEqualTo(imported);
        succeed("export", path("out"), "--format=table", "--out", path("positions.csv"));
        assertThat(Files.readAllLines(folder.resolve("positions.csv")))
                .filteredOn(row -> row.contains("true"))
                .isNotEmpty()
                .allMatch(row -> row.matches("cam_4-4\\.4,10\\d,4\\.\\d+,.*"));

        // The next job reads the labels back, since the store has lost them.
        MoreFiles.deleteRecursively(folder.resolve("out/.flowcut/artifacts"), RecursiveDeleteOption.ALLOW_INSECURE);
        assertThat(label("@cam.mp4,7,7.4", "--append")).as("%s", err).isZero();
        assertThat(ids()).hasSize(5);
        succeed("export", path("out"), "--format=rle", "--video=gate_6-6.4", "--out", path("masks.jsonl"));
        assertThat(Files.readAllLines(folder.resolve("masks.jsonl")))
                .hasSize(10)
                .allMatch(line -> line.matches(".*\"frame\":15\\d,.*"));

        succeed("dataset", "assemble", path("out"), "--out", path("dataset"));
        assertThat(Files.readAllLines(folder.resolve("dataset/videos.jsonl")))
                .hasSize(2)
                .allMatch(line -> line.contains("\"clips\":true"))
                .as("named after their recordings, and not after one clip")
                .noneMatch(line -> line.matches(".*\"video_id\":\"[^\"]*_[\\d.f]+-.*"));
        succeed("export", path("dataset"), "--format=coco", "--out", path("coco"));
        Set<String> training = recordings("dataset/train.json");
        assertThat(training).hasSize(1);
        assertThat(recordings("dataset/val.json")).hasSize(1).doesNotContainAnyElementsOf(training);
        succeed("export", path("out"), "--format=yolo", "--out", path("yolo"));
        try (Stream<Path> files = Files.walk(folder.resolve("yolo/images"))) {
            assertThat(files.filter(Files::isRegularFile)
                            .map(file -> folder.resolve("yolo/images")
                                    .relativize(file)
                                    .toString()
                                    .replaceFirst("_.*", ""))
                            .distinct())
                    .hasSize(2);
        }
    }

    private Set<String> recordings(String file) throws IOException {
        return json(file).findValuesAsText("source_video").stream()
                .map(id -> id.replaceFirst("_.*", ""))
                .collect(Collectors.toSet());
    }
}
