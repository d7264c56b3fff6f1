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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class CameraChangesTest {
    private static final int WIDTH = 240;
    private static final int HEIGHT = 160;
    private static final int FRAMES = 40;

    @TempDir
    Path folder;

    private interface Scene {
        int[] colour(int frame, int x, int y);
    }

    private static double ground(double x, double y) {
        return 130 + 35 * Math.sin(x / 5.3 + 3 * Math.sin(y / 17)) * Math.sin(y / 6.9 + 2 * Math.sin(x / 23));
    }

    /** The video's entry in run.json. */
    private JsonNode label(Scene scene, String... options) throws IOException {
        Path clip = Files.createDirectories(folder.resolve("clip"));
        for (int frame = 0; frame < FRAMES; frame++) {
            byte[] rgb = new byte[3 * WIDTH * HEIGHT];
            for (int i = 0; i < rgb.length; i++) {
                rgb[i] = (byte) scene.colour(frame, i / 3 % WIDTH, i / 3 / WIDTH)[i % 3];
            }
            TestImages.write(new RgbImage(WIDTH, HEIGHT, rgb), clip.resolve(FrameSource.numbered(frame) + ".png"));
        }
        return label(clip, options);
    }

    private JsonNode label(Path clip, String... options) throws IOException {
        Outputs.Run run = Outputs.label(clip, folder.resolve("out"), options);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return new ObjectMapper()
                .readTree(folder.resolve("out/run.json").toFile())
                .at("/videos/0");
    }

    @Test
    void aVideoInWhichOnlyTheCameraMovesSaysSoAndHasNeitherDoubtsNorTrainingSegments() throws IOException {
        JsonNode video = label((frame, x, y) -> {
            // The floor is nearer at the bottom of the image.
            int level = (int) ground(x + frame * (1 + y / 80.0), y);
            return new int[] {level, level, level / 2};
        });

        assertThat(video.get("tracks").asInt()).isZero();
        assertThat(video.get("segments").asInt()).isZero();
        assertThat(video.get("doubts")).isEmpty();
        assertThat(video.get("warnings").toString()).contains("nothing moves", "--detector");
        assertThat(folder.resolve("out/run.json")).content().doesNotContain("most frames have no mask");
    }

    @Test
    void aShotThatIsTooShortToShowARigidSceneKeepsItsTracks() throws IOException {
        Path clips = folder.resolve("clips");
        Outputs.run(List.of("generate", "--clips=1", "--seed=5", "--frames=6", "--size=96x64", "--out=" + clips));

        JsonNode video = label(clips.resolve("frames/seed5-00000"));

        assertThat(video.get("tracks").asInt()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--quiet", "--count 1"})
    void oneTrackFollowsAnAnimalThroughASwitchToInfraredThatTurnsItFromRedToWhite(String options) throws IOException {
        JsonNode video = label(
                (frame, x, y) -> {
                    boolean animal = Math.hypot((x - 25 - 4.5 * frame) / 16, (y - 95) / 12.0) < 1;
                    int level = (int) ground(x, y);
                    if (frame < FRAMES / 2) {
                        return animal ? new int[] {150, 10, 10} : new int[] {level / 3, level * 2 / 3, level / 3};
                    }
                    int lit = animal ? 250 : (int) (level * (1.1 - Math.hypot(x - 120, y - 90) / 300));
                    return new int[] {lit, lit, lit};
                },
                options.split(" "));

        assertThat(video.get("shots")).hasSize(1);
        assertThat(video.get("tracks").asInt()).isOne();
        assertThat(video.get("masks").asInt()).isEqualTo(FRAMES);
    }
}
