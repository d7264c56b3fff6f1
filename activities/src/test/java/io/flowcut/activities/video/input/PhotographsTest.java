package io.flowcut.activities.video.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.StillImage;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PhotographsTest {
    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());

    /** Random squares, seen from some pixels to the right. */
    private Path image(String name, int scene, int width, int shift) throws IOException {
        int[] colours = new Random(scene).ints(400).toArray();
        BufferedImage image = new BufferedImage(width, 96, BufferedImage.TYPE_INT_RGB);
        for (int i = 0; i < width * 96; i++) {
            image.setRGB(i % width, i / width, colours[i / width / 12 * 40 + (i % width + shift) / 12]);
        }
        ImageIO.write(
                image,
                name.substring(name.indexOf('.') + 1),
                folder.resolve(name).toFile());
        return folder.resolve(name);
    }

    private List<VideoSource> resolve(Path input, KnownVideos known) {
        return new InputResolver(storage, FootageConfig.DEFAULT)
                .takingPhotographs(true)
                .resolve(List.of(input.toString()), known, done -> {});
    }

    @Test
    void unrelatedImagesOfAnySizeAreEachAVideoAlsoTheSecondTime() throws IOException {
        for (int i = 0; i < 4; i++) {
            image(i + ".png", i, i < 3 ? 128 : 64, 0);
        }
        KnownVideos known = new KnownVideos();
        for (int run = 0; run < 2; run++) {
            assertThat(resolve(folder, known)).extracting(VideoSource::videoId).containsExactly("0", "1", "2", "3");
        }
    }

    @Test
    void aFastPanWithACutStaysOneVideo() throws IOException {
        for (int i = 0; i < 6; i++) {
            image(i + ".png", i / 3, 128, 21 * i);
        }
        assertThat(resolve(folder, new KnownVideos())).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"one.png", "one.jpg", "one.bmp", "one.tif"})
    void aSingleImageIsReadAsADatasetReadsIt(String name) throws IOException {
        Path file = image(name, 1, 128, 0);

        VideoInfo video =
                new VideoProber(storage).probe(resolve(file, new KnownVideos()).get(0));

        try (FrameSource frames = VideoIndex.open(video, storage);
                StillImage image = new StillImage(storage, Location.of(file))) {
            assertThat(video.frames()).isOne();
            assertThat(video.warnings()).isEmpty();
            assertThat(video.digest()).isEqualTo(image.digest());
            assertThat(frames.read(0).pixels()).isEqualTo(image.read(0).pixels());
        }
    }

    @Test
    void withoutATrainedModelAnImageInAListIsSkipped() throws IOException {
        Path list = Files.writeString(
                folder.resolve("list.txt"), image("one.jpg", 1, 128, 0).toString());
        VideoSource source = new InputResolver(storage, FootageConfig.DEFAULT)
                .resolve(List.of(list.toString()), new KnownVideos(), done -> {})
                .get(0);

        assertThatThrownBy(() -> new VideoProber(storage).probe(source)).hasMessageContaining("a single image");
    }
}
