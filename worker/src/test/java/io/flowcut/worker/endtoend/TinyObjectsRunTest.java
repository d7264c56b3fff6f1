package io.flowcut.worker.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.output.PalettePng;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TinyObjectsRunTest {
    private static final int WIDTH = 640;
    private static final int HEIGHT = 360;
    private static final int FRAMES = 24;

    @TempDir
    Path folder;

    private static List<Rle> ants(int frame) {
        return IntStream.range(0, 6)
                .mapToObj(i ->
                        Rle.full(8, 5).placed(150 + 60 * i + (i % 2 == 0 ? 3 : -3) * frame, 60 + 45 * i, WIDTH, HEIGHT))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--quiet", "--start 3f --region 40,20,560,320 --set instances.movingOnly=true"})
    void eachAntGetsItsTrackAndTheFloorNone(String options) throws IOException {
        Path clip = Files.createDirectories(folder.resolve("ants"));
        byte[] floor = TestImages.moving(WIDTH, HEIGHT, 0, 0, 0).pixels();
        for (int frame = 0; frame < FRAMES; frame++) {
            byte[] dark = Rle.union(ants(frame)).decode().pixels();
            byte[] rgb = new byte[floor.length];
            for (int i = 0; i < rgb.length; i++) {
                rgb[i] = (byte) (dark[i / 3] == 0 ? 150 + (floor[i] & 0xff) / 8 : 30);
            }
            TestImages.write(new RgbImage(WIDTH, HEIGHT, rgb), clip.resolve(FrameSource.numbered(frame) + ".png"));
        }

        Outputs.Run run = Outputs.label(clip, folder.resolve("out"), options.split(" "));

        assertThat(run.exitCode()).as(run.err()).isZero();
        for (int frame = 3; frame < FRAMES; frame++) {
            Map<Integer, Rle> found = PalettePng.read(
                            folder.resolve("out/masks/ants/" + FrameSource.numbered(frame) + ".png"))
                    .objects();
            assertThat(found).containsOnlyKeys(1, 2, 3, 4, 5, 6);
            assertThat(found.values()).containsExactlyInAnyOrderElementsOf(ants(frame));
        }
    }
}
