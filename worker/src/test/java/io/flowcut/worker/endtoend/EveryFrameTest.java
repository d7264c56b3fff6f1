package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.PythonModelFiles;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.TestVideo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A detector with masks, which sees every frame and is the only step that decodes it. */
@Tag("slow")
class EveryFrameTest {
    private static final int FRAMES = 40;

    @TempDir
    Path folder;

    private JsonNode label(Path video) throws IOException {
        Path model = Files.writeString(
                folder.resolve("model.py"), PythonModelFiles.square(folder.resolve("journal"), "pass"));
        Outputs.Run run = Outputs.run(List.of(
                "label",
                video.toString(),
                "--out=" + folder.resolve("out"),
                "--detector=" + model,
                "--classes=box",
                "--set=models.python=" + PythonModelFiles.python()));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return Json.COMPACT.readTree(folder.resolve("out/run.json").toFile()).at("/videos/0");
    }

    /** Patches of random colours, which are other ones from the middle of the video on. */
    private static RgbImage frame(int number) {
        byte[] patches = new byte[3 * 6 * 4];
        new Random(2 * number / FRAMES).nextBytes(patches);
        return new RgbImage(6, 4, patches).resized(96, 64);
    }

    @Test
    void cutsAreFoundWithoutFlowAndRepeatedFramesAreSeenToo() throws Exception {
        Path video = folder.resolve("clip.mp4");
        TestVideo.mpeg4("mp4", 96, 64).showing(EveryFrameTest::frame).write(video, FRAMES);

        JsonNode labelled = label(video);

        assertThat(labelled.at("/plan/stages").findValuesAsText("name")).doesNotContain("flow", "tokens", "crf");
        assertThat(labelled.get("shots")).hasToString("[0,20]");
        assertThat(labelled.get("masks").asInt()).isEqualTo(FRAMES);
        assertThat(labelled.get("tracks").asInt()).isEqualTo(2);
        assertThat(PythonModelFiles.noted(folder.resolve("journal"), "batch")).contains("16", "8");
    }

    @Test
    void anOnnxModelWithMasksSeesTheIdleFramesThatKeyFramesSkip() throws Exception {
        TestData.unpackRelease("efefd03e", folder);
        Path video = folder.resolve("pause.avi");
        Random noise = new Random(0);
        byte[] wall = TestImages.moving(320, 176, 0, 0, 0).pixels();
        TestVideo.motionJpeg("avi", 320, 176)
                .showing(number -> {
                    byte[] pixels = new byte[wall.length];
                    int left = 8 * Math.min(number, 5);
                    for (int p = 0; p < pixels.length / 3; p++) {
                        boolean inSquare = p / 320 < 24 && p % 320 >= left && p % 320 < left + 24;
                        double level = (inSquare ? 220 : 20 + (wall[3 * p] & 0xff) / 2.0) + 3 * noise.nextGaussian();
                        Arrays.fill(pixels, 3 * p, 3 * p + 3, (byte) level);
                    }
                    return new RgbImage(320, 176, pixels);
                })
                .write(video, 70);

        assertThat(idleFrames(video, "--set=detector.rate=5")).isPositive();
        assertThat(idleFrames(video, "--set=detector.rate=-1")).isZero();
    }

    private int idleFrames(Path video, String rate) throws IOException {
        Path out = Files.createTempDirectory(folder, "out");
        Outputs.Run run = Outputs.run(
                List.of("label", video.toString(), "--out=" + out, "--detector=" + folder.resolve("model"), rate));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return Json.COMPACT
                .readTree(out.resolve("run.json").toFile())
                .at("/videos/0/footage/idleFrames")
                .asInt();
    }

    @Test
    void aVideoWithAPacketThatCannotBeDecodedIsLabelledWithAWarning() throws Exception {
        Path video = CameraClips.write(folder.resolve("clip.mp4"), 0, FRAMES);
        byte[] bytes = Files.readAllBytes(video);
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        // Every frame of MPEG-4 begins with this code, and one without it is lost.
        int start = text.indexOf("\0\0\1\u00b6", text.indexOf("moov") / 2);
        Arrays.fill(bytes, start, start + 4, (byte) 0xff);
        Files.write(video, bytes);

        JsonNode labelled = label(video);

        assertThat(labelled.get("frames").asInt()).isEqualTo(FRAMES - 1);
        assertThat(labelled.get("masks").asInt()).isEqualTo(FRAMES - 1);
        assertThat(labelled.get("warnings").toString()).contains("could not be decoded");
    }
}
