package io.flowcut.worker.selection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.store.ModelCache;
import io.flowcut.activities.select.StoredScans;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.training.sampling.CollectionSample;
import io.flowcut.activities.training.sampling.CollectionSample.Nearest;
import io.flowcut.activities.training.sampling.CollectionSample.Part;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SampleChooserTest {
    private static final RgbImage DAY = TestImages.moving(64, 64, 0, 0, 0);
    private static final RgbImage NIGHT = TestImages.night(64, 64);

    @TempDir
    Path folder;

    private ModelRuntime runtime;
    private StoredScans scans;

    @BeforeEach
    void open() {
        runtime = new ModelRuntime(new ModelCache(folder.resolve("models")), "cpu", 1);
        scans = new StoredScans(new LocalStorage(new MemoryStore()), runtime);
    }

    @AfterEach
    void close() {
        runtime.close();
    }

    private VideoSource video(String id, int frames, RgbImage scene) throws Exception {
        Path file = TestVideo.h264("mp4", 64, 64).showing(frame -> scene).write(folder.resolve(id + ".mp4"), frames);
        return new VideoSource(id, file.toUri().toString(), Optional.empty());
    }

    private SampleChooser chooser(List<VideoSource> videos) {
        return new SampleChooser(scans, videos, "file:/loop/", StepProgress.UNSHOWN);
    }

    @Test
    void theNextRoundKeepsItsPartsAndTakesTheVideosThatWereNamedAndThenOtherScenes() throws Exception {
        List<VideoSource> videos = List.of(
                video("day-1", 4, DAY), video("day-2", 4, DAY), video("day-3", 4, DAY), video("night", 4, NIGHT));

        CollectionSample first = chooser(videos).choose(List.of(), 1, 1, List.of());
        CollectionSample second = chooser(videos).choose(first.parts(), 2, 2, List.of("day-3"));

        assertThat(first.videos())
                .filteredOn(Nearest::unlike)
                .extracting(Nearest::videoId)
                .containsExactly("night");
        assertThat(second.parts()).extracting(Part::id).containsExactly("day-1", "day-3", "night");
        assertThat(second.parts()).extracting(Part::round).containsExactly(1, 2, 2);
        assertThat(second.videos()).noneMatch(Nearest::unlike);
        assertThat(second.videos())
                .filteredOn(video -> !video.exhausted())
                .extracting(Nearest::videoId)
                .containsExactly("day-2");
    }

    @Test
    void thePartsOfARecordingStayInItsRangeAndNoRoundOverlapsAnother() throws Exception {
        List<VideoSource> videos = List.of(video("cage", 700, DAY).with(FootageConfig.DEFAULT.between(100, 580)));

        CollectionSample first = chooser(videos).choose(List.of(), 1, 1, List.of());
        List<VideoSource> parts =
                chooser(videos).choose(first.parts(), 2, 3, List.of()).sources(videos);

        assertThat(parts).extracting(VideoSource::videoId).containsExactlyInAnyOrder("cage.from-100", "cage.from-340");
        assertThat(parts).extracting(VideoSource::settings).contains(FootageConfig.DEFAULT.between(340, 580));
    }

    @Test
    void theSampleOfAnEarlierReleaseKeepsThePartsThatTheVideosStillHave() throws Exception {
        Files.writeString(folder.resolve("sample.json"), """
                {"parts": [{"id": "cage.from-55", "videoId": "cage", "frames": {"first": 55, "end": 295}, "round": 1},
                           {"id": "gone", "videoId": "gone", "frames": {"first": 0, "end": 4}, "round": 1}],
                 "videos": [{"videoId": "cage", "distance": 0.21, "part": "cage.from-55", "exhausted": false}]}
                """);
        CollectionSample stored = CollectionSample.read(scans.storage().files(), Location.of(folder));

        CollectionSample kept = chooser(List.of(video("cage", 700, DAY))).choose(stored.parts(), 1, 1, List.of());

        assertThat(stored.videos()).allMatch(Nearest::unlike);
        assertThat(kept.parts()).containsExactly(stored.parts().get(0));
    }

    @Test
    void aDamagedVideoIsLeftOutUnlessThereIsNoOther() throws Exception {
        VideoSource damaged = new VideoSource(
                "damaged",
                Files.writeString(folder.resolve("damaged.mp4"), "no video").toString(),
                Optional.empty());

        assertThat(chooser(List.of(damaged, video("good", 4, DAY)))
                        .choose(List.of(), 1, 2, List.of())
                        .parts())
                .extracting(Part::id)
                .containsExactly("good");
        assertThatThrownBy(() -> chooser(List.of(damaged))).hasMessageContaining("damaged.mp4");
    }
}
