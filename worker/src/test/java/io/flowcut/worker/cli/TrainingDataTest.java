package io.flowcut.worker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which frames of a single recording a model is trained and validated on. */
@Tag("slow")
class TrainingDataTest extends CommandTest {
    private static final int WIDTH = 96;
    private static final int HEIGHT = 64;

    /** A fixed camera, before which a square circles from frame 0 on. */
    private static RgbImage scene(int frame) {
        byte[] levels = new byte[WIDTH * HEIGHT];
        SplittableRandom ground = new SplittableRandom(1);
        for (int i = 0; i < levels.length; i++) {
            levels[i] = (byte) ground.nextInt(160, 190);
        }
        if (frame >= 0) {
            Box square =
                    new Box((int) (42 + 36 * Math.sin(frame / 9.0)), (int) (26 + 22 * Math.cos(frame / 13.0)), 12, 12);
            Rle.ofBox(square, WIDTH, HEIGHT).paint(levels, (byte) 20);
        }
        return RgbImage.ofGrey(new Plane(WIDTH, HEIGHT, levels));
    }

    private void label(String name, int first, int frames, String... more) throws Exception {
        TestVideo.h264("mp4", WIDTH, HEIGHT)
                .showing(frame -> scene(first + frame))
                .write(folder.resolve(name), frames);
        succeed(Stream.concat(
                        Stream.of("label", path(name), "--out", path("out"), "--set=fixed.camera=always"),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    private void export(String source, String format, String target) {
        succeed("export", path(source), "--format", format, "--out", path(target));
    }

    /** The frames of the recording that the images in a folder show. */
    private List<Integer> images(String below) throws IOException {
        return images(below, "");
    }

    private List<Integer> images(String below, String prefix) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(below))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .map(file -> folder.relativize(file).toString())
                    .filter(name -> name.endsWith(".jpg"))
                    .map(TrainingDataTest::frame)
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /** The frames of the recording that a YouTube-VIS file lists. */
    private List<Integer> listed(String file) throws IOException {
        return json(file).findValues("file_names").stream()
                .flatMap(names -> names.valueStream())
                .map(name -> frame(name.asText()))
                .distinct()
                .sorted()
                .toList();
    }

    private static int frame(String file) {
        return Integer.parseInt(file.replaceAll(".*(\\d{5})\\.jpg", "$1")) + (file.contains("excerpt") ? 20 : 0);
    }

    private static List<Integer> range(int first, int end) {
        return IntStream.range(first, end).boxed().toList();
    }

    @Test
    void aRecordingAndAnExcerptThatWasAppendedAreSplitAtOneMomentWithAGap() throws Exception {
        label("whole.mp4", 0, 40);
        label("excerpt.mp4", 20, 18, "--append");

        export("out", "yolo", "yolo");
        export("out", "ytvis-frames", "vis");
        assertThat(images("yolo/images/train"))
                .isEqualTo(range(0, 28))
                .isEqualTo(images("vis/train"))
                .isEqualTo(listed("vis/train/instances.json"));
        assertThat(images("yolo/images/val"))
                .isEqualTo(range(32, 40))
                .isEqualTo(images("vis/valid"))
                .isEqualTo(listed("vis/valid/instances.json"));

        succeed("dataset", "assemble", path("out"), "--out", path("set"));
        export("set", "coco", "coco");
        assertThat(listed("set/train.json")).isEqualTo(range(0, 32)).isEqualTo(images("coco/images/train"));
        assertThat(listed("set/val.json")).isEqualTo(range(36, 40)).isEqualTo(images("coco/images/val"));

        succeed("dataset", "assemble", path("out"), "--out", path("all"), "--set=assembly.valShare=0");
        export("all", "yolo", "later");
        assertThat(images("later/images/val")).isEqualTo(range(32, 40));
    }

    @Test
    void aFurtherRoundDoesNotLearnFromTheValidationFramesOfItsVideo() throws Exception {
        label("whole.mp4", 0, 30);
        succeed("dataset", "assemble", path("out"), "--out", path("set"), "--confirm");
        succeed("train", "--data", path("set"), "--out", path("confirmed"), "--preset=scene", "--set=training.steps=2");
        succeed("dataset", "assemble", path("out"), "--out", path("plain"));
        succeed(
                "train",
                "--data",
                path("plain"),
                "--out",
                path("model"),
                "--preset=scene",
                "--set=training.steps=40",
                "--rounds=2",
                "--set=rounds.minConfidence=0");

        assertThat(json("model/training.json").at("/rounds/0/last/segments").asInt())
                .isPositive();
        assertThat(listed("model/rounds/2/train.json")).isNotEmpty().isSubsetOf(range(0, 24));
    }

    private void markAsComplete(int video, int first, int end) throws IOException {
        ObjectNode run = (ObjectNode) json("out/run.json");
        ((ObjectNode) run.at("/videos/" + video))
                .putArray("complete")
                .addObject()
                .put("first", first)
                .put("end", end);
        Files.writeString(folder.resolve("out/run.json"), run.toString());
    }

    @Test
    void aDatasetKeepsSomeCompleteFramesWithoutObjectsAsBackground() throws Exception {
        label("empty.mp4", -40, 32);
        markAsComplete(0, 0, 32);
        assertThat(run("dataset", "assemble", path("out"), "--out", path("set")))
                .isNotZero();
        assertThat(err.toString()).contains("no segment with an object");

        label("whole.mp4", -6, 18, "--append");
        markAsComplete(0, 0, 32);
        markAsComplete(1, 4, 8);
        succeed("dataset", "assemble", path("out"), "--out", path("set"), "--set=assembly.valShare=0");
        export("set", "coco", "coco");
        assertThat(images("coco/images/train", "empty_"))
                .isEqualTo(IntStream.range(0, 16).mapToObj(i -> 2 * i + 1).toList());
        assertThat(images("coco/images/train", "whole_")).isEqualTo(range(4, 18));
        assertThat(json("set/statistics.json").at("/train/background").asInt()).isOne();
        succeed("train", "--data", path("set"), "--out", path("model"), "--preset=scene", "--set=training.steps=2");
    }

    @Test
    void emptyFramesAreBackgroundOnlyIfADetectorOrAPersonSaysSo() throws Exception {
        label("whole.mp4", -6, 18);
        for (String format : List.of("yolo", "yolo-boxes", "ytvis-frames", "coco")) {
            export("out", format, format);
            assertThat(images(format)).as(format).isEqualTo(range(6, 18));
        }
        assertThat(err.toString()).contains("6 frames in which nothing was found");
        export("out", "coco", "coco.json");
        assertThat(json("coco.json").get("images")).hasSize(12);

        markAsComplete(0, 4, 8);
        export("out", "yolo", "complete");
        assertThat(images("complete")).isEqualTo(range(4, 18));

        ObjectNode run = (ObjectNode) json("out/run.json");
        Files.writeString(
                folder.resolve("out/run.json"), run.put("labelledBy", "prompts").toString());
        export("out", "yolo", "prompted");
        assertThat(images("prompted")).isEqualTo(range(0, 18));
    }
}
