package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A proposer's own class, its setting and one line are all that plans, outputs, doubts and cards need. */
@Tag("slow")
class NewProposerTest {
    private static final int WIDTH = 160;
    private static final int HEIGHT = 120;
    private static final int FRAMES = 20;

    @TempDir
    Path folder;

    /** The run.json of a pan over a wall, on which a lamp hangs. */
    private JsonNode label(int brightness) throws IOException {
        Path clip = Files.createDirectories(folder.resolve("wall"));
        for (int frame = 0; frame < FRAMES; frame++) {
            byte[] rgb = new byte[3 * WIDTH * HEIGHT];
            for (int i = 0; i < rgb.length; i++) {
                int x = i / 3 % WIDTH + 2 * frame;
                int y = i / 3 / WIDTH;
                boolean lamp = Math.abs(x - 100) < 15 && Math.abs(y - 60) < 15;
                rgb[i] = (byte)
                        (lamp ? brightness : 100 + 40 * Math.sin(x / 4.0 + Math.sin(y / 9.0)) * Math.sin(y / 5.0));
            }
            TestImages.write(new RgbImage(WIDTH, HEIGHT, rgb), clip.resolve(FrameSource.numbered(frame) + ".png"));
        }
        Outputs.Run run = Outputs.label(clip, folder.resolve("out"), "--set", BrightSpots.SETTING);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return new ObjectMapper().readTree(folder.resolve("out/run.json").toFile());
    }

    @Test
    void itsObjectsAreTrackedAndTheDatasetsCardTellsWhatItLearnedFromAndWhatItLacks() throws IOException {
        JsonNode run = label(255);
        Outputs.Run assembled = Outputs.run(List.of(
                "dataset",
                "assemble",
                folder.resolve("out").toString(),
                "--out",
                folder.resolve("dataset").toString()));

        assertThat(run.get("labelledBy").asText()).isEqualTo("spots and flowcut");
        assertThat(run.at("/videos/0/plan/proposers/0/name").asText()).isEqualTo("spots");
        assertThat(run.at("/videos/0/masks").asInt()).isEqualTo(FRAMES);
        assertThat(assembled.exitCode()).as(assembled.err()).isZero();
        assertThat(folder.resolve("dataset/README.md"))
                .content()
                .contains("networks that learned from human annotation", "they show only what is white");
    }

    @Test
    void whereItFindsNothingTheWarningAndTheDoubtAreInItsWords() throws IOException {
        JsonNode run = label(100);

        assertThat(run.get("warnings").toString()).contains("the lamps are off");
        assertThat(run.at("/videos/0/doubts/0/advice").asText()).contains("try more light");
    }
}
