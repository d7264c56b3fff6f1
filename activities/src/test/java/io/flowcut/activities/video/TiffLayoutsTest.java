package io.flowcut.activities.video;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import io.flowcut.activities.base.storage.Json;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MakersPython;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.video.input.InputResolver;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** FlowCut finds the planes that tifffile finds, in the layouts of layouts.py. {@code -Dflowcut.layouts=wide} tries many more. */
@Tag("slow")
class TiffLayoutsTest {
    @TempDir
    static Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());
    private final VideoProber prober = new VideoProber(storage);

    @BeforeAll
    static void write() throws Exception {
        MakersPython.run(
                MakersPython.READERS, "/tiff/layouts.py", folder, System.getProperty("flowcut.layouts", "quick"));
    }

    static Stream<JsonNode> cases() throws IOException {
        return Stream.of(Json.COMPACT.readValue(folder.resolve("cases.json").toFile(), JsonNode[].class));
    }

    private static VideoInfo probe(Storage storage, int channel, int slice, String... inputs) {
        List<VideoSource> videos = new InputResolver(storage, FootageConfig.DEFAULT.inPlane(channel, slice))
                .resolve(List.of(inputs), new KnownVideos(), soFar -> {});
        assertThat(videos).hasSize(1);
        return new VideoProber(storage).probe(videos.get(0));
    }

    /** The place of the bright pixel in each frame. */
    private static List<Integer> planes(VideoInfo video, Storage storage) {
        List<Integer> planes = new ArrayList<>();
        try (FrameSource frames = VideoIndex.open(video, storage)) {
            for (int frame = 0; frame < video.frames(); frame++) {
                byte[] pixels = frames.read(frame).pixels();
                planes.add(IntStream.range(0, pixels.length / 3)
                        .boxed()
                        .max(Comparator.comparingInt(i -> pixels[3 * i] & 0xff))
                        .orElseThrow());
            }
        }
        return planes;
    }

    private VideoInfo foundAgain(String uri, String digest) {
        return prober.probe(prober.asLabelled(new VideoSource("v", uri, Optional.empty()), digest));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void planesTimesAndScalesAreThoseOfTheFileOrOneLineSaysWhyNot(JsonNode expected) {
        String input = folder.resolve(expected.get("input").asText()).toString();
        int channel = expected.get("channel").asInt();
        int slice = expected.get("slice").asInt();
        if (expected.has("refusal")) {
            assertThatThrownBy(() -> probe(storage, channel, slice, input))
                    .hasMessageContainingAll(input, expected.get("refusal").asText())
                    .hasMessageNotContaining("\n");
            return;
        }
        VideoInfo video = probe(storage, channel, slice, input);
        if (expected.has("planes")) {
            assertThat(Json.text(planes(video, storage)))
                    .isEqualTo(expected.get("planes").toString());
        }
        FrameClock clock = FrameClock.of(video, storage.artifacts());
        for (int frame = 0; frame < expected.path("times").size(); frame++) {
            assertThat(clock.seconds(frame))
                    .isCloseTo(expected.get("times").get(frame).asDouble(), within(1e-9));
            assertThat(video.footage().timeSource()).isEqualTo(Footage.FROM_FILE);
        }
        if (expected.has("pixel")) {
            assertThat(video.footage().pixelSize())
                    .isCloseTo(expected.get("pixel").asDouble(), within(1e-9));
            assertThat(clock.pixelAspect()).isEqualTo(expected.path("aspect").asDouble(1));
        }
        List<String> warnings = video.warnings().stream()
                .filter(line -> !line.contains("is small") && !line.startsWith("nothing moves"))
                .toList();
        assertThat(String.join("\n", warnings))
                .contains(expected.path("warning").asText());
        assertThat(warnings.isEmpty()).as("%s", warnings).isEqualTo(!expected.has("warning"));
        assertThat(foundAgain(video.source().uri(), video.digest()).digest()).isEqualTo(video.digest());
    }

    /** The digest that the last release gave a channel of a stack. */
    private String released(Path file, int channel) throws IOException {
        return new Sha256()
                .text(Sha256.of(Files.readAllBytes(file)))
                .text("channel " + channel + ", slice 1")
                .hex();
    }

    @Test
    void aStackThatWasReadRightlyKeepsItsDigest() throws IOException {
        for (String name : List.of("TZC-0.ome.tif", "CZT-0.tif", "TZC-0-imagej.tif")) {
            Path file = folder.resolve(name);
            assertThat(probe(storage, 2, 1, file.toString()).digest()).isEqualTo(released(file, 2));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "one/a.ome.tif, 2, '[3, 12, 7, 2, 11]'",
        "last-page/a.ome.tif, 1, '[0, 3, 6, 9]'",
        "positions.tif, 1, '[0, 1, 2, 3, 4, 5, 6, 7, 8, 9]'"
    })
    void labelsOfAStackThatWasMisreadOpenOnTheFramesThatTheyWereMadeOn(String name, int channel, String planes)
            throws IOException {
        Path file = folder.resolve(name);
        VideoInfo earlier = foundAgain(Location.of(file).uri(), released(file, channel));
        assertThat(earlier.digest()).isEqualTo(released(file, channel));
        assertThat(planes(earlier, storage)).hasToString(planes);
    }

    @Test
    void allFilesOfASetAreOneVideoAlsoInS3(@TempDir Path own) throws Exception {
        try (S3Server server = new S3Server(own.resolve("s3"));
                Storage remote = new Storage(server.options(own.resolve("store").toString(), own.resolve("scratch")))) {
            TestData.copy(folder.resolve("master"), server.file("in"));
            String in = "s3://" + S3Server.BUCKET + "/in/";
            VideoInfo video = probe(remote, 2, 0, in + "a_1.ome.tif", in + "a_0.ome.tif");
            assertThat(planes(video, remote)).containsExactly(1, 4, 7, 10, 13);
            assertThat(probe(remote, 2, 0, in).digest()).isEqualTo(video.digest());
        }
    }
}
