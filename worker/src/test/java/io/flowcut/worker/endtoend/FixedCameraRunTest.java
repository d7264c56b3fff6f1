package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Background subtraction through whole runs. */
@Tag("slow")
class FixedCameraRunTest {
    private static final int WIDTH = 192;
    private static final int HEIGHT = 128;
    private static final int FRAMES = 30;

    @TempDir
    Path folder;

    /** Two dark squares, one in the upper half and one in the lower. */
    private static Rle square(int number, int frame) {
        return Rle.full(16, 16).placed(number == 0 ? 10 + 5 * frame : 166 - 5 * frame, 20 + 64 * number, WIDTH, HEIGHT);
    }

    private static RgbImage still(int frame) {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        Arrays.fill(pixels, (byte) 220);
        for (int number = 0; number < 2; number++) {
            square(number, frame).forEachPixel(i -> Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) 40));
        }
        return new RgbImage(WIDTH, HEIGHT, pixels);
    }

    private static RgbImage panning(int frame) {
        return TestImages.moving(WIDTH, HEIGHT, frame, 3, 1);
    }

    private Outputs.Run label(int frames, IntFunction<RgbImage> images, String... options) throws IOException {
        Path clip = Files.createDirectories(folder.resolve("clip"));
        for (int frame = 0; frame < frames; frame++) {
            TestImages.write(images.apply(frame), clip.resolve(FrameSource.numbered(frame) + ".png"));
        }
        return Outputs.run(Stream.concat(
                        Stream.of(
                                "label",
                                clip.toString(),
                                "--out",
                                folder.resolve("out").toString(),
                                "--set",
                                "storage.uri=" + folder.resolve("store"),
                                "--set",
                                "storage.scratch=" + folder.resolve("scratch")),
                        Stream.of(options))
                .toList());
    }

    private JsonNode run() throws IOException {
        return Json.COMPACT.readTree(folder.resolve("out/run.json").toFile());
    }

    private Map<Integer, Rle> masks(int frame) {
        return PalettePng.read(folder.resolve("out/masks/clip/" + FrameSource.numbered(frame) + ".png"))
                .objects();
    }

    private void assertEachSquareIsOneTrack() {
        for (int number = 0; number < 2; number++) {
            Rle first = square(number, 0);
            int id = Collections.max(
                    masks(0).keySet(),
                    Comparator.comparingDouble(one -> masks(0).get(one).iou(first)));
            for (int frame = 0; frame < FRAMES; frame++) {
                assertThat(masks(frame)).hasSize(2);
                assertThat(masks(frame).get(id).iou(square(number, frame))).isGreaterThan(0.95);
            }
        }
    }

    @Test
    void aFixedCameraIsRecognisedAndNeedsNoFlowOrNetwork() throws IOException {
        Outputs.Run first = label(FRAMES, FixedCameraRunTest::still);

        assertThat(first.out()).contains("60 masks in 2 tracks").doesNotContain("warning");
        assertEachSquareIsOneTrack();
        assertThat(run().at("/videos/0/fixedCamera")).hasToString("[{\"first\":0,\"end\":30}]");
        assertThat(run().get("steps").findValuesAsText("step"))
                .contains("background")
                .doesNotContain("flow", "tokens", "crf");
        assertThat(run().get("models")).isEmpty();
        assertThat(run().at("/videos/0/plan/proposers")).hasToString("[{\"name\":\"fixed\",\"everyShot\":true}]");
        assertThat(run().at("/videos/0/plan/stages").findValuesAsText("name"))
                .containsExactly("probe", "objects", "background", "matching");
    }

    @Test
    void eachShotGetsTheMethodThatSuitsIt() throws IOException {
        label(FRAMES + 10, frame -> frame < FRAMES ? still(frame) : panning(frame));

        assertThat(run().at("/videos/0/shots")).hasToString("[0,30]");
        assertThat(run().at("/videos/0/plan/proposers").findValuesAsText("name"))
                .containsExactly("fixed", "crowd", "motion");
        assertThat(run().at("/videos/0/plan/proposers/0/shots")).isEqualTo(run().at("/videos/0/fixedCamera"));
        assertThat(run().at("/videos/0/fixedCamera")).hasToString("[{\"first\":0,\"end\":30}]");
        assertEachSquareIsOneTrack();
    }

    @Test
    void aSettingKeepsAFixedCameraWithMotion() throws IOException {
        label(10, FixedCameraRunTest::still, "--set", "fixed.camera=never");

        assertThat(run().at("/videos/0/fixedCamera")).isEmpty();
        assertThat(run().get("steps").findValuesAsText("step")).contains("flow").doesNotContain("background");
    }

    @Test
    void theCountHoldsForEachRegion() throws IOException {
        Outputs.Run counted = label(
                FRAMES, FixedCameraRunTest::still, "--count", "1", "--region", "4,8,188,50", "--region", "4,70,188,50");

        assertThat(counted.out()).contains("60 masks in 2 tracks");
        assertEachSquareIsOneTrack();
    }

    @Test
    void forcedOnAMovingCameraItSaysWhatToTry() throws IOException {
        assertThat(label(12, FixedCameraRunTest::panning, "--set", "fixed.camera=always")
                        .out())
                .contains("warning: clip: background subtraction finds no objects in front of a static background");
    }

    @Test
    void masksThatExplainLittleOfTheChangeAreReported() throws IOException {
        assertThat(label(FRAMES, FixedCameraRunTest::still, "--set", "matching.minTrackScore=1")
                        .out())
                .contains(
                        "the masks cover only 0% of what changes in the image. If objects are missing, try --set fixed.camera=never");
        assertThat(run().at("/videos/0/doubts").findValuesAsText("cause"))
                .containsExactly("noTracks", "unexplainedChange");
        assertThat(run().at("/doubts/mostDoubtful/0/doubts")).isEqualTo(run().at("/videos/0/doubts"));
        assertThat(run().at("/videos/0/warnings").toString()).contains("the masks cover only 0%");
        assertThat(run().get("warnings").toString()).contains("clip: the masks cover only 0%");
    }

    @Test
    void aCountIsRefusedWhereNothingCouldFindTheIndividuals() throws IOException {
        assertThat(label(2, FixedCameraRunTest::still, "--count", "2", "--set", "fixed.camera=never")
                        .err())
                .contains("fixed.count: without a detector or a trained model");
    }
}
