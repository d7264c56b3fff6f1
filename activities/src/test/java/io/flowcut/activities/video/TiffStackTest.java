package io.flowcut.activities.video;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.output.LabelTiff;
import io.flowcut.activities.testing.FileTree;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.video.input.InputResolver;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stacks that tifffile wrote; stacks.py says what they show. */
class TiffStackTest {
    private static final Path STACKS = TestData.golden("tiff");

    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());
    private final VideoProber prober = new VideoProber(storage);

    private List<VideoSource> resolve(Path input, FootageConfig settings) {
        return new InputResolver(storage, settings).resolve(List.of(input.toString()), new KnownVideos(), soFar -> {});
    }

    private VideoInfo probe(Path file, int channel, int slice) {
        return prober.probe(
                resolve(file, FootageConfig.DEFAULT.inPlane(channel, slice)).get(0));
    }

    private static int red(RgbImage image, int x, int y) {
        return image.pixels()[3 * (y * image.width() + x)] & 0xff;
    }

    private void assertShowsTheSquare(VideoInfo video, int top) {
        assertThat(List.of(video.frames(), video.width(), video.height())).containsExactly(5, 24, 20);
        try (FrameSource frames = VideoIndex.open(video, storage)) {
            for (int t : new int[] {3, 0, 4, 1, 2}) {
                RgbImage image = frames.read(t);
                assertThat(red(image, 2 + 3 * t, top)).as("frame %d", t).isCloseTo(t == 4 ? 127 : 255, within(1));
                assertThat(red(image, 1 + 3 * t, top) + red(image, 2 + 3 * t, top - 1))
                        .isZero();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plain.tif",
                "eight-packbits.tif",
                "inverted.tif",
                "wide-tiles.tif",
                "lzw-big-endian.tif",
                "big.btf",
                "signed.tif",
                "thirty-two.tif",
                "floats.tif",
                "colours.tif",
                "imagej-slices.tif",
                "imagej-one-directory.tif"
            })
    void everyPageIsAFrameAndAllAreLitAlike(String name) {
        VideoInfo video = probe(STACKS.resolve(name), 0, 0);
        assertShowsTheSquare(video, 2);
        assertThat(video.warnings()).allMatch(warning -> warning.contains("is small"));
        assertThat(video.footage().frameInterval() + video.footage().pixelSize())
                .isZero();
        assertThat(video.source().choice().orElseThrow().stack()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"imagej.tif", "time-first.ome.tif", "shaped.tif"})
    void optionsChooseAChannelAndASliceWhichTheDigestTellsLater(String name) {
        Path file = STACKS.resolve(name);
        assertThatThrownBy(() -> probe(file, 0, 0))
                .hasMessageEndingWith("has 2 channels; choose one with --channel 1 to 2");
        assertThatThrownBy(() -> probe(file, 1, 3))
                .hasMessageEndingWith("has 2 slices; choose one with --slice 1 to 2");
        assertShowsTheSquare(probe(file, 1, 2), 10);
        VideoSource bare = new VideoSource("v", file.toUri().toString(), Optional.empty());
        assertShowsTheSquare(
                prober.probe(prober.asLabelled(bare, probe(file, 2, 1).digest())), 6);
    }

    @Test
    void coloursStayUnlessOneIsChosen() {
        for (int channel : new int[] {0, 3}) {
            try (FrameSource frames = VideoIndex.open(probe(STACKS.resolve("colours.tif"), channel, 0), storage)) {
                assertThat(Arrays.copyOfRange(frames.read(0).pixels(), 150, 153))
                        .containsExactly(channel == 0 ? 255 : 127, channel == 0 ? 0 : 127, 127);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"imagej.tif", "time-first.ome.tif"})
    void theMetadataGiveTimesAndSizes(String name) throws IOException {
        Files.copy(STACKS.resolve(name), folder.resolve(name));
        Path table =
                Files.writeString(folder.resolve("list.csv"), "file,channel,slice,start\n" + name + ",1,2,10:00\n");
        VideoInfo video = probe(table, 0, 0);
        assertThat(video.footage().frameInterval()).isEqualTo(300);
        assertThat(video.footage().pixelSize()).isCloseTo(0.65, within(1e-6));
        assertThat(video.labelled().frames()).containsExactly(2, 3, 4);
        assertShowsTheSquare(video, 10);
    }

    @Test
    void aFolderOfStacksIsSeveralVideosAndOneOfSingleImagesIsOne() throws IOException {
        for (String name : List.of("a", "b")) {
            Files.copy(
                    STACKS.resolve("plain.tif"),
                    Files.createDirectories(folder.resolve("stacks")).resolve(name + ".tif"));
            Files.copy(
                    STACKS.resolve("with-thumbnail.tif"),
                    Files.createDirectories(folder.resolve("stills")).resolve(name + ".tif"));
        }
        Files.copy(STACKS.resolve("plain_labels.tif"), folder.resolve("stacks/a_labels.tif"));
        Files.copy(STACKS.resolve("cells/01_GT/SEG/man_seg002.tif"), folder.resolve("stills/a_cp_masks.tif"));
        TestData.copy(STACKS.resolve("cells"), folder);
        assertThat(resolve(folder, FootageConfig.DEFAULT))
                .extracting(video ->
                        video.videoId() + " " + prober.length(video).labelled().count())
                .containsExactly("01 5", "a 5", "b 5", "stills 2");
    }

    @ParameterizedTest
    @CsvSource({
        "zstd.tif, Zstandard; save it with Deflate",
        "positions.ome.tif, several series",
        "with-thumbnail.tif, a single image"
    })
    void whatIsNotReadIsRefusedWithItsCause(String name, String cause) {
        assertThatThrownBy(() -> probe(STACKS.resolve(name), 0, 0)).hasMessageContainingAll(name, cause);
    }

    @Test
    void aTruncatedStackHasItsWholeFramesAndAChangeIsNoticed() throws IOException {
        byte[] whole = Files.readAllBytes(STACKS.resolve("imagej-one-directory.tif"));
        Path file = Files.write(folder.resolve("cut.tif"), Arrays.copyOf(whole, whole.length - 100));
        VideoInfo video = probe(file, 0, 0);
        assertThat(video.frames()).isEqualTo(4);
        assertThat(video.warnings()).contains("4 of the 5 pages that the file declares were found");
        Files.write(file, whole);
        assertThatThrownBy(() -> VideoIndex.open(video, storage)).hasMessageContaining("changed since");
    }

    @ParameterizedTest
    @ValueSource(strings = {"big.btf", "lzw-big-endian.tif", "imagej.tif"})
    void aDamagedStackIsReadOrRefusedInOneLine(String name) throws IOException {
        Random random = new Random(1);
        int refused = 0;
        for (int round = 0; round < 60; round++) {
            byte[] damaged = Files.readAllBytes(STACKS.resolve(name));
            IntStream.range(0, 4).forEach(i -> damaged[4 + random.nextInt(600)] = (byte) random.nextInt(256));
            try {
                assertThat(probe(Files.write(folder.resolve(round + ".tif"), damaged), 1, 1)
                                .frames())
                        .isPositive();
            } catch (FlowCutException e) {
                assertThat(e.type()).isEqualTo(ErrorType.BAD_INPUT);
                assertThat(e.getMessage()).contains(round + ".tif").doesNotContain("\n");
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void aStackInS3IsReadPageByPageWithoutACopy() throws Exception {
        Random random = new Random(2);
        List<LabelMap> noise = IntStream.range(0, 6)
                .mapToObj(t -> LabelMap.deep(400, 400, i -> i == 0 ? 257 * t : random.nextInt(65536)))
                .toList();
        try (S3Server server = new S3Server(folder.resolve("s3"));
                Storage remote =
                        new Storage(server.options(folder.resolve("store").toString(), folder.resolve("scratch")))) {
            Files.createDirectories(server.file("in"));
            try (OutputStream out = Files.newOutputStream(server.file("in/noise.tif"))) {
                LabelTiff.write(noise, out);
            }
            VideoSource source = new InputResolver(remote, FootageConfig.DEFAULT)
                    .resolve(List.of("s3://" + S3Server.BUCKET + "/in/"), new KnownVideos(), soFar -> {})
                    .get(0);
            VideoInfo video = new VideoProber(remote).probe(source);
            try (FrameSource frames = VideoIndex.open(video, remote)) {
                assertThat(IntStream.of(5, 0, 3).map(t -> red(frames.read(t), 0, 0)))
                        .containsExactly(5, 0, 3);
            }
            assertThat(FileTree.files(folder.resolve("scratch")))
                    .noneMatch(file -> file.toFile().length() > 100_000);
        }
    }
}
