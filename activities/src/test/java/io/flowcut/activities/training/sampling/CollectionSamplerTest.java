package io.flowcut.activities.training.sampling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.training.sampling.CollectionSample.Nearest;
import io.flowcut.activities.training.sampling.CollectionSample.Part;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CollectionSamplerTest {

    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());

    /** @param level the brightness of each frame */
    private VideoSource video(String id, int frames, IntUnaryOperator level) throws Exception {
        Path file = TestVideo.h264("mp4", 64, 64)
                .showing(t -> {
                    byte[] pixels = new byte[3 * 64 * 64];
                    Arrays.fill(pixels, (byte) level.applyAsInt(t));
                    return new RgbImage(64, 64, pixels);
                })
                .write(folder.resolve(id + ".mp4"), frames);
        return new VideoSource(id, file.toUri().toString(), Optional.empty());
    }

    private CollectionSampler sampler(List<VideoSource> videos, int count) {
        return new CollectionSampler(storage, videos, count, done -> {});
    }

    @Test
    void theUsualSceneComesFirstAndTheNextRoundTakesTheVideosThatWereNamed() throws Exception {
        List<VideoSource> videos = List.of(
                video("night", 4, t -> 20),
                video("day-1", 4, t -> 140),
                video("day-2", 4, t -> 142),
                video("day-3", 4, t -> 144));

        CollectionSample first = sampler(videos, 1).process(List.of(), 1, List.of());
        CollectionSample second = sampler(videos, 2).process(first.parts(), 2, List.of("day-3"));

        assertThat(first.videos())
                .filteredOn(Nearest::unlike)
                .extracting(Nearest::videoId)
                .containsExactly("night");
        assertThat(second.parts()).extracting(Part::id).containsExactly("day-2", "day-3", "night");
        assertThat(second.videos()).noneMatch(Nearest::unlike);
    }

    @Test
    void thePartsOfARecordingCoverItsLightsAndStayInItsRange() throws Exception {
        VideoSource recording = video("cage", 1100, t -> t < 820 ? 140 : 20);
        List<VideoSource> videos = List.of(recording.with(FootageConfig.DEFAULT.between(100, 1060)));

        List<VideoSource> parts =
                sampler(videos, 2).process(List.of(), 1, List.of()).sources(videos);

        assertThat(parts).extracting(VideoSource::videoId).containsExactly("cage.from-100", "cage.from-820");
        assertThat(parts.get(1).settings()).isEqualTo(FootageConfig.DEFAULT.between(820, 1060));
    }

    @Test
    void aDamagedVideoIsLeftOutUnlessThereIsNoOther() throws Exception {
        VideoSource damaged = new VideoSource(
                "damaged",
                Files.writeString(folder.resolve("damaged.mp4"), "no video").toString(),
                Optional.empty());

        assertThat(sampler(List.of(damaged, video("good", 4, t -> 90)), 2)
                        .process(List.of(), 1, List.of())
                        .parts())
                .extracting(Part::id)
                .containsExactly("good");
        assertThatThrownBy(() -> sampler(List.of(damaged), 1)).hasMessageContaining("damaged.mp4");
    }
}
