package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Iterables;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.video.Box;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.bytedeco.javacv.FFmpegFrameGrabber;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What network recorders, dash cameras and camera traps write, from the inputs to the exports. No network takes part. */
@Tag("slow")
class RecordersTest extends CommandTest {
    private static final int WIDTH = 96;
    private static final int HEIGHT = 64;

    /** A dark square before a fixed camera. */
    private static RgbImage square(int left, int top) {
        byte[] levels = new byte[WIDTH * HEIGHT];
        SplittableRandom ground = new SplittableRandom(1);
        for (int i = 0; i < levels.length; i++) {
            levels[i] = (byte) ground.nextInt(160, 190);
        }
        Rle.ofBox(new Box(left, top, 12, 12), WIDTH, HEIGHT).paint(levels, (byte) 20);
        return RgbImage.ofGrey(new Plane(WIDTH, HEIGHT, levels));
    }

    private static RgbImage circling(int frame) {
        return square((int) (42 + 36 * Math.sin(frame / 9.0)), (int) (26 + 22 * Math.cos(frame / 13.0)));
    }

    private Path file(String name) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return folder.resolve(name);
    }

    private void label(String input, String... more) {
        succeed(Stream.concat(
                        Stream.of("label", path(input), "--out", path("out"), "--set", "fixed.camera=always"),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private void export(String format, String target) {
        succeed("export", path("out"), "--format", format, "--out", path(target));
    }

    private static List<String> leftOut(JsonNode list) {
        List<String> all = new ArrayList<>();
        list.forEach(group ->
                group.get("names").forEach(name -> all.add(group.get("reason").asText() + " " + name.asText())));
        return all;
    }

    private void writeEvent() throws IOException {
        for (int frame = 0; frame < 10; frame++) {
            TestImages.write(circling(frame), file("in/event/frames/%02d-capture.png".formatted(frame)));
        }
        TestImages.write(circling(4), file("in/event/frames/04-analyse.png"));
        TestImages.write(circling(5), file("in/event/frames/snapshot.png"));
    }

    @Test
    void thePlanAndRunJsonListWhatIsLeftOutAndExportsNameTheFramesAsTheyAre() throws Exception {
        writeEvent();
        Files.copy(TestData.path("cases/recorders/two-cameras.mp4"), file("in/dash.mp4"));
        Files.writeString(file("in/#recycle/old.mp4"), "");
        List<String> expected =
                List.of("otherSeries 04-analyse.png", "otherSeries snapshot.png", "system #recycle", "otherStream 1");

        succeed("plan", path("in"), "--json");
        String printed = Iterables.getLast(out.toString().lines().toList());
        assertThat(leftOut(new ObjectMapper().readTree(printed).at("/inputs/leftOut")))
                .containsExactlyInAnyOrderElementsOf(expected);

        label("in");
        JsonNode run = json("out/run.json");
        assertThat(leftOut(run.get("leftOut"))).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(run.at("/videos/1/frames").asInt()).isEqualTo(10);
        assertThat(run.get("warningDetails"))
                .filteredOn(warning -> warning.get("kind").asText().equals("leftOut"))
                .singleElement()
                .asString()
                .contains("snapshot.png", "stream 1 of", "-map 0:NUMBER");

        export("coco", "all.json");
        assertThat(json("all.json").get("images").findValuesAsText("file_name"))
                .contains("frames/00-capture.png", "dash/00000.jpg");
        export("ytvis", "ytvis.json");
        assertThat(json("ytvis.json").at("/videos/1/file_names/0").asText()).isEqualTo("event/00-capture.png");
        export("mot-gt", "mot");
        assertThat(folder.resolve("mot/event/seqinfo.ini")).content().contains("imExt=.png");
        export("coco", "images");
        assertThat(imagesOfTheEvent()).hasSize(10);
    }

    private List<Path> imagesOfTheEvent() throws IOException {
        return FileTree.files(folder.resolve("images/images")).stream()
                .filter(file -> file.getFileName().toString().startsWith("event_"))
                .toList();
    }

    @Test
    void aFolderThatWasLabelledWithItsStillsKeepsThemInItsOutput() throws Exception {
        writeEvent();
        // A list takes all images of a folder, as earlier releases did.
        Files.writeString(file("in/list.txt"), "event/frames\n");
        label("in/list.txt");
        String digest = json("out/run.json").at("/videos/0/digest").asText();

        label("in/event", "--append");

        JsonNode video = json("out/run.json").at("/videos/0");
        assertThat(video.get("digest").asText()).isEqualTo(digest);
        assertThat(video.get("warnings").toString()).contains("another series: 04-analyse.png, snapshot.png");
        export("coco", "images");
        assertThat(imagesOfTheEvent()).hasSize(12);
    }

    @Test
    void theFragmentsOfARecordingAreRefusedWithTheWayToJoinThem() throws Exception {
        TestData.copy(TestData.path("cases/recorders/fragments"), folder.resolve("in"));
        Files.copy(folder.resolve("in/index0.m4s"), file("renamed/0.mp4"));

        for (String input : List.of("in", "in/index0.m4s", "renamed")) {
            err.getBuffer().setLength(0);
            assertThat(run("label", path(input), "--out", path("out-" + input.length())))
                    .isNotZero();
            assertThat(err.toString().strip().lines().toList())
                    .last()
                    .asString()
                    .contains("fragments", "join them");
        }
    }

    /** A JPEG file whose EXIF data have nothing but the time at which it was taken. */
    private void writePhotograph(String name, RgbImage image, String taken) throws IOException {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        ImageIO.write(image.buffered(), "jpeg", encoded);
        byte[] jpeg = encoded.toByteArray();
        ByteBuffer all = ByteBuffer.allocate(jpeg.length + 74).put(jpeg, 0, 2);
        all.putShort((short) 0xffe1)
                .putShort((short) 72)
                .put("Exif\0\0MM\0*".getBytes(StandardCharsets.US_ASCII))
                .putInt(8);
        // Each directory has one entry: its tag, type, count and offset. The first leads to the second.
        all.putShort((short) 1)
                .putShort((short) 0x8769)
                .putShort((short) 4)
                .putInt(1)
                .putInt(26)
                .putInt(0);
        all.putShort((short) 1)
                .putShort((short) 0x9003)
                .putShort((short) 2)
                .putInt(20)
                .putInt(44)
                .putInt(0);
        all.put((taken + "\0").getBytes(StandardCharsets.US_ASCII)).put(jpeg, 2, jpeg.length - 2);
        Files.write(file(name), all.array());
    }

    @Test
    void eachBurstOfACameraTrapIsAShotWithTheTimesOfItsPhotographs() throws Exception {
        for (int i = 0; i < 18; i++) {
            writePhotograph(
                    "in/IMG_%04d.JPG".formatted(i),
                    square(10 + 9 * (i % 3) + i, 25),
                    "2024:05:0%d 10:00:0%d".formatted(1 + i / 3, i % 3));
        }

        label("in");

        JsonNode video = json("out/run.json").at("/videos/0");
        assertThat(video.get("shots")).hasToString("[0,3,6,9,12,15]");
        assertThat(video.get("doubts")).isEmpty();
        export("table", "tables");
        List<List<String>> rows = Files.readAllLines(folder.resolve("tables/tracks.csv")).stream()
                .map(line -> List.of(line.split(",", -1)))
                .toList();
        int start = rows.get(0).indexOf("start_time");
        int duration = rows.get(0).indexOf("duration");
        assertThat(rows.subList(1, rows.size()))
                .allMatch(row -> row.get(duration).equals("3.0"))
                .map(row -> Double.parseDouble(row.get(start)) / 86_400)
                .containsExactlyInAnyOrder(0.0, 1.0, 2.0, 3.0, 4.0, 5.0);
    }

    @Test
    void exportsHaveTheFrameRateOfTheRecordingWithoutItsPause() throws Exception {
        long[] times = IntStream.range(0, 16)
                .mapToLong(frame -> 100_000L * frame + (frame < 8 ? 0 : 30_000_000))
                .toArray();
        TestVideo.motionJpeg("matroska", WIDTH, HEIGHT)
                .showing(RecordersTest::circling)
                .at(times)
                .write(file("v.mkv"), times.length);
        label("v.mkv");

        export("mp4", "v.mp4");
        try (FFmpegFrameGrabber grabber = new FFmpegFrameGrabber(path("v.mp4"))) {
            grabber.start();
            assertThat(grabber.getFrameRate()).isEqualTo(10);
        }
        export("labelstudio", "studio");
        assertThat(folder.resolve("studio/video.xml")).content().contains("frameRate=\"10.0\"");
        Files.delete(folder.resolve("v.mkv"));
        export("mot-gt", "mot");
        assertThat(folder.resolve("mot/v/seqinfo.ini")).content().contains("frameRate=10\n");
    }

    @Test
    void theFilesOfALoopRecorderAreSplitByTimeAsOneRecording() throws Exception {
        for (int part = 0; part < 3; part++) {
            int first = 10 * part;
            TestVideo.h264("mp4", WIDTH, HEIGHT)
                    .showing(frame -> circling(first + frame))
                    .perSecond(10)
                    .write(file("in/00" + part + "F.mp4"), 15);
        }
        label("in");
        succeed("dataset", "assemble", path("out"), "--out", path("new"));
        assertThat(json("new/val.json").findValuesAsText("source_video")).containsOnly("002F-val");
        assertThat(out.toString()).contains("parts of one recording: its end is kept for validation");
    }
}
