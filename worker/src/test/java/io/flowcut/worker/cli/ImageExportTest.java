package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.formats.export.ExportFormat;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Polygons;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.decode.Codecs;
import io.flowcut.activities.video.decode.DecodedFrame;
import io.flowcut.activities.video.decode.FrameConverter;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.activities.video.decode.VideoDecoder;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Exports with images, of a video in which a helmet lies on a person, and whose red level tells the frame. */
class ImageExportTest extends CommandTest {
    private static final int WIDTH = 97;
    private static final int HEIGHT = 65;
    private static final int FRAMES = 30;
    private static final Rle PERSON = Rle.ofBox(new Box(40, 20, 40, 40), WIDTH, HEIGHT);
    private static final Rle HELMET = Rle.ofBox(new Box(50, 14, 20, 20), WIDTH, HEIGHT);

    @BeforeEach
    void writeDataset() throws IOException {
        List<String> names =
                IntStream.range(0, FRAMES).mapToObj("v/%05d.png"::formatted).toList();
        Files.createDirectories(folder.resolve("set/JPEGImages/v"));
        for (int frame = 0; frame < FRAMES; frame++) {
            byte[] pixels = new byte[3 * WIDTH * HEIGHT];
            for (int i = 0; i < pixels.length; i += 3) {
                pixels[i] = (byte) red(frame);
                pixels[i + 1] = 100;
                pixels[i + 2] = 30;
            }
            TestImages.write(new RgbImage(WIDTH, HEIGHT, pixels), folder.resolve("set/JPEGImages/" + names.get(frame)));
        }
        Map<String, Object> labels = Map.of(
                "videos",
                        List.of(Map.of(
                                "id", 1, "width", WIDTH, "height", HEIGHT, "length", FRAMES, "file_names", names)),
                "categories", List.of(Map.of("id", 1, "name", "person"), Map.of("id", 2, "name", "helmet")),
                "annotations", List.of(track(1, PERSON), track(2, HELMET)));
        Files.writeString(folder.resolve("set/annotations.json"), Json.text(labels));
    }

    private static int red(int frame) {
        return 10 + 8 * frame;
    }

    private static Map<String, Object> track(int id, Rle mask) {
        return Map.of("id", id, "video_id", 1, "category_id", id, "segmentations", Collections.nCopies(FRAMES, mask));
    }

    private void export(String format, String... more) {
        succeed(Stream.concat(
                        Stream.of("export", path("set"), "--format", format, "--out", path(format)), Stream.of(more))
                .toArray(String[]::new));
    }

    /** The frames that the images below a folder show. */
    private List<Integer> shown(String below) throws IOException {
        try (var files = Files.walk(folder.resolve(below))) {
            return files.filter(file -> file.toString().matches(".*\\.(jpg|png)"))
                    .map(file -> frameOf(TestImages.read(file)))
                    .sorted()
                    .toList();
        }
    }

    /** The frames that a video shows, to the nearest multiple of a step, since H.264 changes the levels of so small a video by a frame or so. */
    private List<Integer> played(String file, int step) {
        List<Integer> frames = new ArrayList<>();
        try (VideoDecoder decoder =
                        new VideoDecoder(new VideoBytes.OnDisk(folder.resolve(file)), file, new Codecs(Set.of()), 1);
                FrameConverter converter = new FrameConverter()) {
            while (decoder.next()) {
                try (DecodedFrame frame = DecodedFrame.of(decoder)) {
                    int shown = frameOf(frame.image(converter, decoder.size(), false, file));
                    frames.add(step * Math.round((float) shown / step));
                }
            }
        }
        return frames;
    }

    private static int frameOf(RgbImage image) {
        assertThat(image.pixels()[1] & 0xff).isCloseTo(100, within(12));
        assertThat(image.pixels()[2] & 0xff).isCloseTo(30, within(12));
        return Math.round(((image.pixels()[0] & 0xff) - red(0)) / 8f);
    }

    private static List<Integer> range(int first, int end) {
        return IntStream.range(first, end).boxed().toList();
    }

    @Test
    void yoloHasTheFramesBetweenTheSplitsInAFolderThatIsNotListed() throws IOException {
        export("yolo");

        assertThat(shown("yolo/images/train")).isEqualTo(range(0, 21));
        assertThat(shown("yolo/images/gap")).isEqualTo(range(21, 24));
        assertThat(shown("yolo/images/val")).isEqualTo(range(24, FRAMES));
        assertThat(Files.readAllLines(folder.resolve("yolo/labels/gap/v_00021.txt")))
                .hasSize(2);
        assertThat(folder.resolve("yolo/data.yaml")).content().doesNotContain("gap");
    }

    private List<String> inCoco(String split, String key) throws IOException {
        return json("coco/annotations/instances_" + split + ".json").findValuesAsText(key);
    }

    @Test
    void cocoIsSplitLikeYoloAndNamesEachImageAfterItsVideo() throws IOException {
        export("coco");

        assertThat(shown("coco/images/train")).isEqualTo(range(0, 21));
        assertThat(shown("coco/images/gap")).isEqualTo(range(21, 24));
        assertThat(shown("coco/images/val")).isEqualTo(range(24, FRAMES));
        assertThat(inCoco("val", "file_name"))
                .startsWith("v_00024.png")
                .containsExactlyInAnyOrder(
                        folder.resolve("coco/images/val").toFile().list());
    }

    @Test
    void yoloAndCocoKeepOverlappingMasksWhole() throws IOException {
        export("yolo");
        export("coco");

        List<Rle> polygons = new ArrayList<>();
        for (String line : Files.readAllLines(folder.resolve("yolo/labels/train/v_00000.txt"))) {
            String[] words = line.split(" ", -1);
            double[] corners = IntStream.range(1, words.length)
                    .mapToDouble(i -> Double.parseDouble(words[i]) * (i % 2 == 1 ? WIDTH : HEIGHT))
                    .toArray();
            polygons.add(Polygons.rasterize(List.of(corners), WIDTH, HEIGHT));
        }
        assertThat(polygons.get(0).iou(PERSON)).isGreaterThan(0.95);
        assertThat(polygons.get(1).iou(HELMET)).isGreaterThan(0.9);
        assertThat(Iterables.concat(inCoco("train", "counts"), inCoco("gap", "counts"), inCoco("val", "counts")))
                .hasSize(2 * FRAMES)
                .containsOnly(PERSON.compressed(), HELMET.compressed());
    }

    @Test
    void everyFormatWithFramesCanKeepEveryNthOfThem() throws IOException {
        List<Integer> kept = List.of(0, 7, 14, 21, 28);
        for (String format : List.of("yolo", "yolo-boxes", "coco", "ytvis-frames", "labelstudio")) {
            export(format, "--every", "7");
            assertThat(shown(format)).as(format).isEqualTo(kept);
        }
        Stream.of("mp4", "davis", "mot").forEach(format -> export(format, "--every", "7"));

        assertThat(played("mp4/v.mp4", 7)).isEqualTo(kept);
        assertThat(played("labelstudio/videos/v.mp4", 7)).isEqualTo(kept);
        assertThat(json("labelstudio/images.json")).hasSize(5);
        assertThat(json("labelstudio/video.json").findValue("sequence").findValuesAsText("frame"))
                .containsExactly("1", "2", "3", "4", "5");
        List<String> annotated = new ArrayList<>();
        for (Path file : FileTree.files(folder.resolve("coco/annotations"))) {
            JsonNode coco = json(folder.relativize(file).toString());
            assertThat(coco.findValuesAsText("image_id"))
                    .hasSameElementsAs(coco.get("images").findValuesAsText("id"));
            annotated.addAll(coco.findValuesAsText("image_id"));
        }
        assertThat(annotated).hasSize(10);
        assertThat(folder.resolve("davis/v").toFile().list()).hasSize(5);
        assertThat(Files.readAllLines(folder.resolve("mot/v.txt"))).hasSize(10);
    }

    @Test
    @Tag("slow")
    void anOptionIsRefusedOrChangesWhatAFormatWrites() throws IOException {
        for (ExportFormat format : ExportFormat.values()) {
            List<Integer> plain = written(format, "--replace");
            for (String option : List.of("--every=7", "--no-classes", "--scale=2mm", "--split=val")) {
                err.getBuffer().setLength(0);
                List<Integer> changed = written(format, option);
                assertThat(changed).as("%s %s", format, option).isNotEqualTo(plain);
                if (changed.isEmpty()) {
                    assertThat(err.toString().strip()).hasLineCount(1).contains("has no effect");
                }
            }
        }
    }

    /** The hashes of the names and contents of the files; none if the export is refused. */
    private List<Integer> written(ExportFormat format, String option) throws IOException {
        Path place = Files.createTempDirectory(folder, "export");
        List<Integer> hashes = new ArrayList<>();
        if (run("export", path("set"), "--format=" + format, "--out=" + place.resolve("out"), option) == 0) {
            for (Path file : FileTree.files(place)) {
                if (!file.toString().contains(".flowcut")) {
                    hashes.add(place.relativize(file).hashCode() + Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        Collections.sort(hashes);
        return hashes;
    }

    @Test
    void aDamagedFrameLeavesTheEarlierExportAsItWas() throws IOException {
        export("coco");
        Files.writeString(folder.resolve("set/JPEGImages/v/00017.png"), "no image");

        assertThat(run("export", path("set"), "--format", "coco", "--out", path("coco")))
                .isEqualTo(ExitCode.FAILED);

        assertThat(err.toString()).contains("00017.png");
        assertThat(shown("coco")).isEqualTo(range(0, FRAMES));
    }

    @Test
    @Tag("slow")
    void aFolderWithFramesIsWrittenToS3AndReplacesTheEarlierOneThere() throws Exception {
        try (S3Server server = new S3Server(folder.resolve("s3"))) {
            environment = Map.of("FLOWCUT_STORAGE_ENDPOINT", server.endpoint(), "FLOWCUT_STORAGE_PATH_STYLE", "true");
            for (String format : List.of("yolo", "labelstudio", "mp4")) {
                for (String every : List.of("3", "10")) {
                    succeed(
                            "export",
                            path("set"),
                            "--format",
                            format,
                            "--every",
                            every,
                            "--out",
                            "s3://" + S3Server.BUCKET + "/" + format);
                }
                assertThat(server.keys(format)).noneMatch(key -> key.contains(".flowcut/export/"));
            }

            assertThat(shown(server.file("yolo").toString())).containsExactly(0, 10, 20);
            assertThat(server.file("yolo/data.yaml")).content().contains("helmet");
            assertThat(played(server.file("labelstudio/videos/v.mp4").toString(), 10))
                    .containsExactly(0, 10, 20);
            assertThat(played(server.file("mp4/v.mp4").toString(), 10)).containsExactly(0, 10, 20);
        }
    }
}
