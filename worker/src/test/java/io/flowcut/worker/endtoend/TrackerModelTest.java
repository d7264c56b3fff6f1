package io.flowcut.worker.endtoend;

import static io.flowcut.activities.testing.PythonModelFiles.noted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.testing.PythonModelFiles;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A model with load_tracker, on a clip of 40 frames with a cut before frame 28. */
@Tag("slow")
class TrackerModelTest {
    private static final int FRAMES = 40;
    private static final int CUT = 28;

    /**
     * Follows a person, whose mask jumps in frame 6 and is missing in frames 9 and 10, and a helmet with low scores. It
     * numbers them in another order in each window, and notes the frames that it gets.
     */
    private static final String MODEL = """
            import os, numpy as np
            CLASSES = ["person", "helmet"]
            def load_tracker(device, classes):
                def track(frames):
                    frames = list(frames)
                    numbers = [int(frame[0, 0, 0]) for frame in frames]
                    if len(frames) > 1:
                        with open("JOURNAL", "a") as journal:
                            print("window", numbers[0], numbers[-1], numbers == list(range(numbers[0], numbers[-1] + 1)), file=journal)
                        if numbers[0] == 13 and not os.path.exists("JOURNAL.crashed"):
                            open("JOURNAL.crashed", "w").close()
                            os.abort()
                    for number, frame in zip(numbers, frames):
                        person = (frame[..., 2] > 200) & (frame[..., :2].max(2) < 50) & (number not in (9, 10))
                        person = np.roll(person, 46 * (number >= 6), axis=1)
                        helmet = person & (np.arange(len(frame)) < 30)[:, None]
                        count = 2 * int(person.any())
                        yield dict(xyxy=[[0, 0, 128, 96]] * count, mask=[person, helmet][:count], class_id=[0, 1][:count],
                                   confidence=[1 if number == 2 else 0.75, 0.01 if number % 4 else 0.6][:count],
                                   tracker_id=[7, 3][::1 - 2 * (numbers[0] % 8 > 0)][:count])
                return track
            """;

    @TempDir
    Path folder;

    private Path journal;

    @BeforeEach
    void film() throws IOException {
        journal = folder.resolve("journal");
        Files.writeString(folder.resolve("model.py"), MODEL.replace("JOURNAL", journal.toString()));
        Path clip = Files.createDirectory(folder.resolve("clip"));
        for (int frame = 0; frame < FRAMES; frame++) {
            BufferedImage image = new BufferedImage(128, 96, BufferedImage.TYPE_INT_RGB);
            Graphics2D canvas = image.createGraphics();
            for (int stripe = 0; stripe < 8; stripe++) {
                canvas.setColor(frame < CUT ? new Color(100 + 10 * stripe, 120, 120) : new Color(250, 30 * stripe, 20));
                canvas.fillRect(frame < CUT ? 16 * stripe : 0, frame < CUT ? 0 : 12 * stripe, 128, 96);
            }
            canvas.setColor(Color.BLUE);
            canvas.fillRect(4 + frame, 20, 16, 40);
            image.setRGB(0, 0, frame << 16);
            ImageIO.write(
                    image, "png", clip.resolve("%02d.png".formatted(frame)).toFile());
        }
    }

    private Outputs.Run label(String... options) {
        Stream<String> usual = Stream.of(
                "label",
                folder.resolve("clip").toString(),
                "--out=" + folder.resolve("out"),
                "--detector=" + folder.resolve("model.py"),
                "--set=chunk.frames=17",
                "--set=footage.cropBars=false",
                "--set=models.python=" + PythonModelFiles.python());
        return Outputs.run(Stream.concat(usual, Stream.of(options)).toList());
    }

    private List<JsonNode> tracks() throws IOException {
        return Json.COMPACT
                .readTree(folder.resolve("out/annotations.json").toFile())
                .get("annotations")
                .valueStream()
                .toList();
    }

    private static List<Integer> frames(JsonNode track) {
        return IntStream.range(0, FRAMES)
                .filter(frame -> !track.get("segmentations").get(frame).isNull())
                .boxed()
                .toList();
    }

    @Test
    void itsTracksReachTheLabelsUnchangedAndAreJoinedAcrossWindowsButNotAcrossACut() throws IOException {
        Outputs.Run run = label();

        assertThat(run.exitCode()).as(run.err()).isZero();
        // Only the window whose process crashed is repeated.
        assertThat(noted(journal, "window"))
                .containsExactlyInAnyOrder("0 16 True", "13 27 True", "13 27 True", "28 33 True", "30 39 True");
        List<Integer> before = IntStream.range(0, CUT)
                .filter(frame -> frame != 9 && frame != 10)
                .boxed()
                .toList();
        List<Integer> after = IntStream.range(CUT, FRAMES).boxed().toList();
        assertThat(tracks())
                .extracting(track -> track.get("category_id").asInt(), TrackerModelTest::frames)
                .containsExactly(tuple(1, before), tuple(1, after), tuple(2, before), tuple(2, after));
        assertThat(tracks())
                .noneMatch(track ->
                        track.has("filled_frames") || track.path("checked").asBoolean());
        assertThat(tracks().get(0).get("mask_scores").valueStream().limit(4).map(JsonNode::asDouble))
                .containsExactly(0.75, 0.75, 0.999, 0.75);
        assertThat(tracks().get(2).at("/mask_scores/1").asDouble()).isEqualTo(0.01);
        assertThat(tracks().get(0).at("/areas/20").asInt()).isEqualTo(16 * 40);

        assertThat(label("--set=detector.minScore=0.7").exitCode()).isZero();
        assertThat(tracks())
                .extracting(track -> track.get("category_id").asInt())
                .containsExactly(1, 1);
        assertThat(noted(journal, "window")).hasSize(5);
    }

    @Test
    void aWrongResultNamesItsFrameAndASettingForSingleFramesIsRefused() throws IOException {
        assertThat(label("--set=detector.rate=5").err()).contains("detector.rate cannot be used with model.py");

        Files.writeString(
                folder.resolve("model.py"),
                Files.readString(folder.resolve("model.py")).replace("[7, 3]", "[7, 7 if number == 20 else 3]"));
        assertThat(label().err()).contains("frame 20", "model.py:4: tracker_id has one number twice");
    }
}
