package io.flowcut.worker.review;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.worker.endtoend.Outputs;
import io.flowcut.workflows.video.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code label --learn-from} with real trainings, on clips of two dark squares and a red one that stands still. */
@Tag("slow")
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LearnFromTest {
    private static final int WIDTH = 128;
    private static final int HEIGHT = 96;
    private static final int FRAMES = 10;
    private static final String QUICK = "--set=training.steps=400";
    private static final List<String> SMALL =
            List.of("training.batch=8", "network.objectSize=12", "network.width=32", "network.height=32");
    private static final String TOKEN = "--set=training.steps=2";

    @TempDir
    Path folder;

    private static Rle square(int number, int frame, int shift) {
        int left = List.of(6 + 3 * frame, 100 - 3 * frame, 50).get(number) + shift;
        return Rle.ofBox(new Box(left, 8 + 30 * number, 16, 16), WIDTH, HEIGHT);
    }

    private static byte[] scene(int frame, int shift, int background) {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        Arrays.fill(pixels, (byte) background);
        for (int number = 0; number < 3; number++) {
            int from = number == 2 ? 1 : 0;
            square(number, frame, shift).forEachPixel(i -> Arrays.fill(pixels, 3 * i + from, 3 * i + 3, (byte) 30));
        }
        return pixels;
    }

    @BeforeEach
    void writeClips() throws IOException {
        for (int frame = 0; frame < 2 * FRAMES; frame++) {
            byte[] pixels = scene(frame % FRAMES, frame / FRAMES * 7, 210);
            Path clip = Files.createDirectories(folder.resolve(frame < FRAMES ? "videos/a" : "videos/b"));
            TestImages.write(
                    new RgbImage(WIDTH, HEIGHT, pixels), clip.resolve(FrameSource.numbered(frame % FRAMES) + ".png"));
        }
    }

    /** COCO's file for the first frame of the video a. The squares have the identities 7, 8 and 9. */
    private String labels(int... numbers) throws IOException {
        List<Map<String, Object>> objects = IntStream.of(numbers)
                .<Map<String, Object>>mapToObj(number -> Map.of(
                        "id",
                        number + 1,
                        "image_id",
                        1,
                        "track_id",
                        7 + number,
                        "category_id",
                        number == 2 ? 2 : 1,
                        "segmentation",
                        Map.of(
                                "size",
                                List.of(HEIGHT, WIDTH),
                                "counts",
                                square(number, 0, 0).compressed())))
                .toList();
        Path file = folder.resolve("first.json");
        Json.COMPACT.writeValue(
                file.toFile(),
                Map.of(
                        "images",
                                List.of(Map.of("id", 1, "file_name", "a/00000.png", "width", WIDTH, "height", HEIGHT)),
                        "categories", List.of(Map.of("id", 1, "name", "dark"), Map.of("id", 2, "name", "red")),
                        "annotations", objects));
        return file.toString();
    }

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    private Outputs.Run label(String input, String out, String from, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "label", path(input), "--out", out, "--learn-from", from, "--set=storage.scratch=" + path("scratch")));
        SMALL.forEach(setting -> arguments.add("--set=" + setting));
        arguments.addAll(List.of(more));
        return Outputs.run(arguments);
    }

    private String learn(String input, String out, String from, String... more) {
        Outputs.Run run = label(input, out, from, more);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private JsonNode json(String name) throws IOException {
        return Json.COMPACT.readTree(folder.resolve(name).toFile());
    }

    private Map<Integer, Rle> masks(String out, String video, int frame) {
        return PalettePng.read(folder.resolve(out + "/masks/" + video + "/" + FrameSource.numbered(frame) + ".png"))
                .objects();
    }

    @Test
    void oneFrameTeachesTheObjectsAndClassesOfAllVideosAndKeepsItsMasksAndIdentities() throws Exception {
        String printed = learn("videos", path("out"), labels(0, 1, 2), QUICK);

        assertThat(printed).contains("read as COCO", "learned from 3 masks in 1 video", "labelled 2 videos");
        for (int number = 0; number < 3; number++) {
            Rle other = square(number, FRAMES - 1, 7);
            assertThat(masks("out", "a", 0).get(7 + number)).isEqualTo(square(number, 0, 0));
            assertThat(masks("out", "a", FRAMES - 1).get(7 + number).iou(square(number, FRAMES - 1, 0)))
                    .isGreaterThan(0.6);
            assertThat(masks("out", "b", FRAMES - 1).values()).anyMatch(mask -> mask.iou(other) > 0.6);
        }
        assertThat(Reviewed.tracks(folder.resolve("out/annotations.json"), "b").values())
                .extracting(track -> track.get("category_id").asInt())
                .containsExactlyInAnyOrder(1, 1, 2);
        assertThat(json("out/learned/dataset/videos.jsonl").get("complete")).hasToString("[{\"first\":0,\"end\":1}]");

        Map<String, String> first = Outputs.labelDigests(folder.resolve("out"));
        learn("videos", path("out"), path("first.json"), QUICK);
        assertThat(Outputs.labelDigests(folder.resolve("out"))).isEqualTo(first);
        assertThat(folder.resolve("out/learned/start")).doesNotExist();

        Reviewed.succeed(
                "predict", path("videos/b"), "--model", path("out/learned/training/model"), "--out", path("predicted"));
        assertThat(masks("predicted", "b", 3)).isEqualTo(masks("out", "b", 3));

        learn("videos", path("out"), path("first.json"), QUICK, "--count=3");
        assertThat(masks("out", "a", FRAMES - 1)).containsOnlyKeys(7, 8, 9);
        for (String option : List.of("--set=prediction.model=", "--detector=")) {
            String model = option + path("out/learned/training/model");
            Reviewed.succeed("label", path("videos/b"), model, "--count=2", "--replace", "--out", path("counted"));
            assertThat(json("counted/annotations.json").get("annotations")).hasSize(2);
        }

        Path edited = Files.createDirectory(folder.resolve("edited"));
        for (int frame = 0; frame < FRAMES; frame++) {
            byte[] pixels = scene(frame, 0, frame < 6 ? 210 : 170);
            TestImages.write(new RgbImage(WIDTH, HEIGHT, pixels), edited.resolve(FrameSource.numbered(frame) + ".png"));
        }
        Reviewed.succeed(
                "predict", path("edited"), "--model", path("out/learned/training/model"), "--out", path("cut"));
        assertThat(json("cut/run.json").at("/videos/0/shots")).hasToString("[0,6]");
        assertThat(json("cut/run.json").get("steps"))
                .as("no optical flow is estimated")
                .noneMatch(step -> step.get("step").asText().equals("flow")
                        && step.get("computed").asInt() > 0);
        assertThat(masks("cut", "edited", 6).keySet())
                .isNotEmpty()
                .doesNotContainAnyElementsOf(masks("cut", "edited", 5).keySet());

        String model = "--model=" + path("out/learned/training/model");
        Reviewed.succeed("predict", path("edited"), model, "--count=3", "--out", path("cut"));
        assertThat(masks("cut", "edited", 6).keySet())
                .as("counted individuals stay through a cut")
                .isEqualTo(masks("cut", "edited", 5).keySet());
    }

    @Test
    void objectsThatAPartlyLabelledFrameLeavesOutAreFound() throws IOException {
        learn("videos/a", path("out"), labels(0), "--partial", QUICK);

        assertThat(json("out/learned/dataset/videos.jsonl").has("complete")).isFalse();
        assertThat(masks("out", "a", 0).values()).anyMatch(mask -> mask.iou(square(1, 0, 0)) > 0.6);
    }

    @Test
    void aFurtherRoundInS3StartsFromTheWeightsOfTheFirst() throws Exception {
        try (S3Server s3 = new S3Server(folder.resolve("s3"))) {
            String out = "s3://" + S3Server.BUCKET + "/labels";
            String[] settings = {TOKEN, "--set=storage.endpoint=" + s3.endpoint(), "--set=storage.pathStyle=true"};
            learn("videos/a", out, labels(0, 1), settings);
            byte[] first = Files.readAllBytes(s3.file("labels/learned/training/model/model.safetensors"));

            learn("videos/a", out, labels(0, 1, 2), settings);

            assertThat(s3.file("labels/learned/start/model.safetensors")).hasBinaryContent(first);
            assertThat(s3.file("labels/learned/training/config.json")).content().contains(out + "/learned/start");
            assertThat(s3.keys("labels/masks/")).hasSize(FRAMES);
        }
    }

    @Test
    void theCorrectionsOfAnotherOutputTeachAlsoWhereItsVideosAreNotLabelledAgain() throws Exception {
        Reviewed.succeed("label", path("videos/a"), "--out", path("seen"), "--set=fixed.camera=always");
        assertThat(label("videos/b", path("out"), path("seen")).err()).contains(path("seen") + ": has no corrections");
        try (Reviewed review = new Reviewed(path("seen"))) {
            review.edit(new Edit.Accept(), "a", 1);
            review.edit(new Edit.Delete(), "a", 2);
        }

        assertThat(learn("videos/b", path("out"), path("seen"), TOKEN, "--set=matching.minTrackFrames=2"))
                .contains("labelled 1 video");
        JsonNode taught = json("out/learned/dataset/videos.jsonl");
        assertThat(taught.get("video_id").asText()).isEqualTo("a");
        assertThat(taught.get("negatives")).hasSize(4);
        assertThat(folder.resolve("out/checked")).doesNotExist();

        // The page's Learn is given neither the other output nor a setting, and does not need that output any more.
        Files.move(folder.resolve("seen"), folder.resolve("away"));
        Files.delete(folder.resolve("out/learned/dataset/videos.jsonl"));
        try (Reviewed review = new Reviewed(path("out"), "storage.scratch=" + path("scratch"), "training.seed=3")) {
            Reviewed.json(review.post("learn", new Review.Learn(true)));
            Reviewed.await(
                    "the round",
                    () -> !review.state().at("/learning/state").asText().equals("RUNNING"));
            assertThat(review.state().at("/learning/text").asText()).startsWith("The model has labelled 1 video");
        }
        assertThat(json("out/learned/dataset/videos.jsonl")).isEqualTo(taught);
        assertThat(json("out/run.json").at("/config/matching/minTrackFrames").asInt())
                .isEqualTo(2);
        JsonNode training = json("out/learned/training/config.json");
        assertThat(List.of("/loop/steps", "/network/width", "/loop/seed"))
                .map(key -> training.at(key).asInt())
                .containsExactly(2, 32, 3);
        Files.move(folder.resolve("away"), folder.resolve("seen"));

        learn("videos", path("out"), path("seen"), TOKEN);
        assertThat(masks("out", "a", 4).get(1)).isEqualTo(masks("seen", "a", 4).get(1));
    }

    @Test
    void whatCannotBeCombinedWithLearningIsRefused() throws IOException {
        assertThat(label("videos", path("out"), labels(0), "--set=fixed.camera=always")
                        .err())
                .contains("--learn-from cannot be combined");
        assertThat(label("videos", path("out"), labels(0), "--prompts=x").err())
                .contains("cannot be combined with --prompts");
        assertThat(label("out", path("out"), labels(0)).err()).contains("name the videos");
        assertThat(label("videos", path("out"), path("missing")).err()).contains(path("missing") + ": no such");
    }
}
