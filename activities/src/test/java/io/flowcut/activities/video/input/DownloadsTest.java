package io.flowcut.activities.video.input;

import static io.flowcut.activities.video.VideoFileTest.badInput;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that other programs wrote; downloads.py says what they show. */
@Tag("slow")
class DownloadsTest {

    @TempDir
    static Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());

    @BeforeAll
    static void write() throws Exception {
        MakersPython.run(MakersPython.READERS, "/collections/downloads.py", folder);
    }

    private List<VideoSource> resolve(String input) {
        return new InputResolver(storage, FootageConfig.DEFAULT)
                .resolve(List.of(folder.resolve(input).toString()), new KnownVideos(), done -> {});
    }

    private VideoInfo probeTheSquare(String input) {
        VideoInfo video = new VideoProber(storage).probe(resolve(input).get(0));
        assertThat(video.frames()).isEqualTo(20);
        try (FrameSource frames = VideoIndex.open(video, storage)) {
            for (int t : new int[] {17, 2, 11, 5}) {
                Plane image = frames.read(t).green();
                assertThat(image.at(26 * 64 + 5 + 2 * t) - image.at(26 * 64 + 2 + 2 * t))
                        .as("frame %d", t)
                        .isGreaterThan(150);
            }
        }
        return video;
    }

    @ParameterizedTest
    @ValueSource(strings = {"webp", "png", "gif", "avif"})
    void eachAnimationIsAVideoWithItsOwnTimes(String ending) {
        assertThat(resolve(ending)).map(VideoSource::videoId).containsExactly("clip_1", "clip_2");
        VideoInfo video = probeTheSquare(ending + "/clip_2." + ending);
        assertThat(VideoIndex.seconds(video, storage.artifacts()).applyAsDouble(15))
                .isCloseTo(1.5, within(1e-3));
    }

    @Test
    void aTruncatedAnimationIsBadInput() throws IOException {
        byte[] whole = Files.readAllBytes(folder.resolve("webp/clip_1.webp"));
        Files.write(folder.resolve("half.webp"), Arrays.copyOf(whole, whole.length / 2));

        badInput(() -> probeTheSquare("half.webp"), "half.webp", "damaged");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "table.csv",
                "table.jsonl",
                "hub.parquet",
                "snappy.parquet",
                "zstd.parquet",
                "gzip.parquet",
                "lz4.parquet",
                "none.parquet"
            })
    void aTableGivesTheSameVideosInEveryFormat(String list) {
        assertThat(resolve(list))
                .map(video -> video.videoId() + " " + Location.of(video.uri()).in(Location.of(folder)) + " "
                        + video.settings().start())
                .containsExactly("7 gif/clip_1.gif 0.5", "8 gif/clip_2.gif ");
    }

    @Test
    void aParquetFileThatCannotBeReadIsRefusedWithTheCause() throws IOException {
        Files.writeString(folder.resolve("pointer.parquet"), "version https://git-lfs.github.com/spec/v1");

        badInput(() -> resolve("brotli.parquet"), "brotli.parquet", "compressed by BROTLI");
        badInput(() -> resolve("pointer.parquet"), "pointer.parquet", "not a Parquet file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"flash", "flash.tif", "faint-flash", "faint-flash.tif", "dark", "dark.tif"})
    void oneFrameOfAnotherExposureLeavesTheOthersTheirContrast(String input) {
        assertThat(probeTheSquare(input).warnings()).anyMatch(warning -> warning.contains("far brighter or darker"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"decimal", "time", "bytes"})
    void aSettingInParquetIsAppliedWhateverItsType(String type) {
        FootageConfig settings = resolve(type + ".parquet").get(0).settings();
        assertThat(List.of(settings.start(), settings.region())).containsExactly("0.5", "0,0,8,4");
    }

    @Test
    void aDateIsRefusedAsAStart() {
        badInput(() -> resolve("date.parquet"), "date.parquet", "start");
    }
}
