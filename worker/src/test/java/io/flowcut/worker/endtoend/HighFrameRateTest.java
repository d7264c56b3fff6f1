package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HighFrameRateTest {
    private static final int FRAMES = 64;
    private static final int WIDTH = 208;
    private static final int HEIGHT = 96;

    @TempDir
    Path folder;

    private static Box square(int frame) {
        return new Box(24 + 2 * frame, 28, 36, 36);
    }

    @Test
    void motionWorksOnKeyFramesAndEveryFrameGetsAMaskWhereItsObjectIs() throws IOException {
        JsonNode run = label("--set=features.model=motion", "--region=8,4,200,88");

        assertThat(run.at("/gpu/frames").asInt()).isBetween(FRAMES / 2 - 2, FRAMES / 2 + 2);
        JsonNode masks = json("annotations.json").at("/annotations/0/segmentations");
        assertThat(masks).hasSize(FRAMES).doesNotHaveDuplicates();
        for (int frame = 0; frame < FRAMES; frame++) {
            assertThat(FootageRunTest.mask(masks.get(frame)).iou(Rle.ofBox(square(frame), WIDTH, HEIGHT)))
                    .as("frame %d", frame)
                    .isGreaterThan(0.8);
        }
    }

    @Test
    void backgroundSubtractionStillSeesEveryFrame() throws IOException {
        assertThat(label().get("steps")).anySatisfy(step -> {
            assertThat(step.get("step").asText()).isEqualTo("background");
            assertThat(step.get("computed").asInt()).isEqualTo(FRAMES);
        });
    }

    private JsonNode label(String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "label", video().toString(), "--out", folder.resolve("out").toString()));
        arguments.add("--set=storage.scratch=" + folder.resolve("scratch"));
        arguments.addAll(List.of(options));
        Outputs.Run run = Outputs.run(arguments);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return json("run.json");
    }

    /** A light square with a texture, which moves over a dark one at 50 frames a second. */
    private Path video() throws IOException {
        int[] texture = new Random(0).ints(WIDTH * HEIGHT, 0, 70).toArray();
        ByteArrayOutputStream video = new ByteArrayOutputStream();
        video.writeBytes(
                ("YUV4MPEG2 W" + WIDTH + " H" + HEIGHT + " F50:1 Ip Cmono\n").getBytes(StandardCharsets.US_ASCII));
        for (int frame = 0; frame < FRAMES; frame++) {
            video.writeBytes("FRAME\n".getBytes(StandardCharsets.US_ASCII));
            for (int y = 0; y < HEIGHT; y++) {
                for (int x = 0; x < WIDTH; x++) {
                    boolean inside = square(frame).meets(new Box(x, y, 1, 1));
                    video.write((inside ? 170 : 30) + texture[y / 4 * WIDTH + (inside ? x - 2 * frame : x) / 4]);
                }
            }
        }
        return Files.write(folder.resolve("fast.y4m"), video.toByteArray());
    }

    private JsonNode json(String file) throws IOException {
        return Json.COMPACT.readTree(folder.resolve("out").resolve(file).toFile());
    }
}
