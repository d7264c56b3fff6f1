package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.formats.benchmark.MaskFolder;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.video.Box;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prompts through whole runs, with the real weights of SAM 2.1. */
@Tag("slow")
@Tag("extended")
class PromptsRunTest {
    private static final int FRAMES = 7;

    @TempDir
    static Path models;

    @TempDir
    Path folder;

    private Path clip;

    @BeforeAll
    static void addSam() {
        HubModelsTest.add("facebook/sam2.1-hiera-tiny", models);
    }

    /** A red and a blue disc that cross a grey ground. */
    @BeforeEach
    void generate() throws IOException {
        clip = Files.createDirectories(folder.resolve("clip/frames"));
        Path truth = Files.createDirectories(folder.resolve("clip/masks"));
        RgbImage ground = TestImages.moving(160, 120, 0, 0, 0);
        for (int frame = 0; frame < FRAMES; frame++) {
            byte[] pixels = new byte[3 * 160 * 120];
            byte[] labels = new byte[160 * 120];
            for (int i = 0; i < labels.length; i++) {
                int row = i / 160;
                int disc = Math.hypot(i % 160 - 30 - 4 * frame, row - 35) < 18
                        ? 1
                        : Math.hypot(i % 160 - 125 + 4 * frame, row - 85) < 20 ? 2 : 0;
                labels[i] = (byte) disc;
                for (int channel = 0; channel < 3; channel++) {
                    int texture =
                            ground.pixels()[3 * (i + (disc == 0 ? 0 : disc == 1 ? -4 * frame : 4 * frame))] & 0xff;
                    pixels[3 * i + channel] =
                            (byte) (texture / 3 + (disc == 0 ? 80 : channel == 2 * disc - 2 ? 165 : 10));
                }
            }
            String name = FrameSource.numbered(frame) + ".png";
            TestImages.write(new RgbImage(160, 120, pixels), clip.resolve(name));
            Files.write(truth.resolve(name), PalettePng.encode(new LabelMap(160, 120, labels)));
        }
    }

    private Outputs.Run label(Path input, String... more) {
        List<String> arguments = new ArrayList<>(List.of("--set", "models.cache=" + models));
        arguments.addAll(List.of(more));
        return Outputs.label(input, folder.resolve("out"), arguments.toArray(String[]::new));
    }

    private Map<Integer, Rle> masks(String of, int frame) {
        return PalettePng.read(folder.resolve(of).resolve(FrameSource.numbered(frame) + ".png"))
                .objects();
    }

    private JsonNode output(String file) throws IOException {
        return Json.COMPACT.readTree(folder.resolve("out").resolve(file).toFile());
    }

    private void assertFollows(String video, int track, int object) {
        for (int frame = 0; frame < FRAMES; frame++) {
            assertThat(masks("out/masks/" + video, frame)
                            .get(track)
                            .iou(masks("clip/masks", frame).get(object)))
                    .as("frame %d", frame)
                    .isGreaterThan(0.7);
        }
    }

    private String box(int frame, int id, int object) {
        Box box = masks("clip/masks", frame).get(object).box();
        return "%d,%d,%d,%d,%d,%d,1,3,1%n"
                .formatted(frame + 1, id, box.left() + 1, box.top() + 1, box.width(), box.height());
    }

    @Test
    void aChannelOfAStackKeepsTheLabelsAndParentsOfTheCellTrackingChallenge() throws IOException {
        Path truth = TestData.golden("tiff/cells/01_GT/TRA");
        Outputs.Run run = label(
                TestData.golden("tiff/imagej.tif"), "--channel", "2", "--slice", "1", "--prompts", truth.toString());

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(output("run.json").at("/videos/0/footage/frameInterval").asDouble())
                .isEqualTo(300);
        assertThat(output("annotations.json").get("annotations"))
                .extracting(track -> track.get("track_id") + "<"
                        + track.path("parent_track_id").asInt())
                .containsExactly("7<0", "300<7", "301<7");
        assertThat(masks("out/masks/imagej", 3))
                .isEqualTo(new MaskFolder(truth).read("t003").objects());
        Outputs.Run export = Outputs.run(List.of(
                "export",
                folder.resolve("out").toString(),
                "--format",
                "coco",
                "--out",
                folder.resolve("coco").toString()));
        assertThat(export.exitCode()).as(export.err()).isZero();
        assertThat(FileTree.files(folder.resolve("coco/images"))).hasSize(5);
    }

    @Test
    void aMaskOfOneFrameStaysExactAndIsFollowedBothWaysWhileTheOtherObjectIsAdded() throws IOException {
        byte[] labels = new byte[160 * 120];
        masks("clip/masks", 2).get(1).paint(labels, (byte) 9);
        Path prompt = Files.write(folder.resolve("00002.png"), PalettePng.encode(new LabelMap(160, 120, labels)));

        Outputs.Run run = label(clip, "--prompts", prompt.toString(), "--add-missing", "--region", "1,1,158,118");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.json().get("labelledBy").asText()).isEqualTo("prompts and flowcut");
        assertThat(masks("out/masks/clip", 2).get(9))
                .isEqualTo(masks("clip/masks", 2).get(1));
        assertFollows("clip", 9, 1);
        assertThat(masks("out/masks/clip", 4).values())
                .anySatisfy(mask ->
                        assertThat(mask.iou(masks("clip/masks", 4).get(2))).isGreaterThan(0.5));
        assertThat(output("annotations.json").get("annotations"))
                .filteredOn(track -> track.path("checked").asBoolean())
                .extracting(track -> track.get("track_id").asInt())
                .containsExactly(9);
        assertThat(output("annotations.json").findValue("mask_scores"))
                .extracting(score -> score.asDouble() == 1)
                .containsOnlyOnce(true)
                .startsWith(false, false, true);
    }

    @Test
    void masksThatAProgramMadeStayExactAndAreNotCheckedAlsoWhenTheyAreReadAgain() throws IOException {
        Outputs.Run run =
                label(clip, "--prompts", folder.resolve("clip/masks").toString(), "--prompts-format=predicted");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(masks("out/masks/clip", 2)).isEqualTo(masks("clip/masks", 2));
        Path own = Files.copy(folder.resolve("out/annotations.json"), folder.resolve("own.json"));
        assertThat(label(clip, "--prompts", own.toString()).exitCode()).isZero();
        for (Path file : List.of(own, folder.resolve("out/annotations.json"))) {
            assertThat(Json.COMPACT.readTree(file.toFile()).get("annotations"))
                    .isNotEmpty()
                    .noneMatch(track -> track.path("checked").asBoolean()
                            || track.get("score").asDouble() == 1);
        }
    }

    @Test
    void aMaskInsideOneOfAnotherClassLeavesThatWholeInEveryFrame() throws IOException {
        Rle disc = masks("clip/masks", 0).get(1);
        Rle part = disc.and(Rle.ofBox(new Box(0, 0, 160, 30), 160, 120));
        Map<String, Object> coco = Map.of(
                "images", List.of(Map.of("id", 1, "file_name", "00000.png", "width", 160, "height", 120)),
                "categories", List.of(Map.of("id", 1, "name", "person"), Map.of("id", 2, "name", "helmet")),
                "annotations",
                        List.of(
                                Map.of("id", 1, "image_id", 1, "category_id", 1, "segmentation", disc),
                                Map.of("id", 2, "image_id", 1, "category_id", 2, "segmentation", part)));
        Path prompts = Files.write(folder.resolve("labels.json"), Json.bytes(coco));

        Outputs.Run run = label(clip, "--prompts", prompts.toString(), "--end", "3f");

        assertThat(run.exitCode()).as(run.err()).isZero();
        List<JsonNode> tracks = output("annotations.json").findValues("segmentations");
        assertThat(tracks).hasSize(2);
        for (int frame = 0; frame < 3; frame++) {
            List<Rle> both = new ArrayList<>();
            for (JsonNode track : tracks) {
                both.add(Json.COMPACT.treeToValue(track.get(frame), Rle.class));
            }
            both.sort(Comparator.comparingLong(Rle::area));
            assertThat(both.get(0).liesMostlyIn(both.get(1)))
                    .as("frame %d", frame)
                    .isTrue();
            assertThat(frame > 0 || both.equals(List.of(part, disc)))
                    .as("the given masks are exact")
                    .isTrue();
        }
    }

    @Test
    void aManifestGivesVideosTheirOwnBoxesAndAChangeComputesOneVideoAgain() throws IOException {
        Files.writeString(folder.resolve("a.txt"), box(0, 4, 1) + box(FRAMES - 1, 4, 1));
        Files.writeString(folder.resolve("b.txt"), box(0, -1, 2) + box(FRAMES - 1, -1, 2));
        Files.writeString(folder.resolve("labels.txt"), "person\nbicycle\ncar\n");
        Path manifest = Files.writeString(folder.resolve("videos.jsonl"), """
                {"video_id": "a", "uri": "clip/frames", "prompts": "a.txt"}
                {"video_id": "b", "uri": "clip/frames", "prompts": "b.txt"}
                {"video_id": "c", "uri": "clip/frames"}
                """);

        Outputs.Run run = label(manifest);

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.json().get("labelledBy").asText()).isEqualTo("prompts and flowcut");
        assertFollows("a", 4, 1);
        assertFollows("b", 1, 2);
        assertThat(masks("out/masks/c", 3)).isNotEmpty();
        assertThat(output("annotations.json").get("categories").findValuesAsText("name"))
                .containsExactly("person", "bicycle", "car", "object");
        assertThat(output("run.json").get("prompts"))
                .extracting(read ->
                        read.get("format").asText() + " " + read.get("classes") + " " + read.get("objectsWithIdentity"))
                .containsExactly("MOTChallenge text {\"car\":2} 2", "MOTChallenge text {\"car\":2} 0");

        Files.writeString(folder.resolve("b.txt"), box(0, 5, 2) + box(FRAMES - 1, 5, 2));
        assertThat(label(manifest).exitCode()).isZero();

        assertFollows("b", 5, 2);
        assertThat(output("run.json").get("videos"))
                .filteredOn(video ->
                        video.get("steps").findValues("computed").stream().anyMatch(frames -> frames.asInt() > 0))
                .extracting(video -> video.get("videoId").asText())
                .containsExactly("b");
    }

    @Test
    void aPreviewDrawsThePromptsOnTheirFramesAndLabelsWhereTheyAre() throws Exception {
        Path video = TestVideo.h264("mp4", 160, 120).write(folder.resolve("long.mp4"), 150);
        Path boxes = Files.writeString(folder.resolve("long.txt"), "141,4,41,31,40,30,1,1,1\n");

        Outputs.Run run = label(
                video, "--prompts", boxes.toString(), "--preview", "--fps", "5", "--set", "footage.autoStride=false");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.err()).contains("long.txt: read as MOTChallenge text", "1 frame, 1 object", "prompts.png");
        // The frame is four times as large, eight pixels from the sheet's corner.
        BufferedImage sheet =
                ImageIO.read(folder.resolve("out/preview/prompts.png").toFile());
        assertThat(List.of(sheet.getRGB(8 + 160, 8 + 200), sheet.getRGB(8 + 320, 8 + 240)))
                .containsOnly(0xffffff00);
    }

    @Test
    void aPointBecomesATrackWithItsClass() throws IOException {
        Box box = masks("clip/masks", 0).get(1).box();
        Path task = Files.writeString(
                folder.resolve("task.xml"), """
                <annotations><track id="0" label="cell"><points frame="0" points="%d,%d"/></track></annotations>
                """.formatted(box.left() + box.width() / 2, box.top() + box.height() / 2));

        Outputs.Run run = label(clip, "--prompts", task.toString());

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertFollows("clip", 1, 1);
        assertThat(output("annotations.json").get("categories").findValuesAsText("name"))
                .containsExactly("cell");
    }

    @Test
    void promptsOutsideTheRangeAreRefusedInOneLine() throws IOException {
        Path boxes = Files.writeString(folder.resolve("clip.txt"), box(0, 1, 1));

        Outputs.Run run = label(clip, "--prompts", boxes.toString(), "--start", "3f", "--quiet");

        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(run.err().lines()).last().asString().contains("clip.txt", "none is in the range from 3 to 6");
    }
}
