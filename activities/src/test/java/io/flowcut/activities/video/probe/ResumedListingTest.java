package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.Checkpoint;
import io.flowcut.activities.base.step.Preemptions;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.activities.video.decode.Codecs;
import io.flowcut.activities.video.decode.VideoBytes;
import io.flowcut.activities.video.decode.VideoContainer;
import io.flowcut.activities.video.decode.VideoDecoder;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResumedListingTest {
    @TempDir
    Path folder;

    private final MemoryStore store = new MemoryStore();

    @ParameterizedTest
    @ValueSource(strings = {"mp4", "matroska", "mpegts"})
    void workersThatEachListAFewPacketsSeekToTheirPlace(String format) throws Exception {
        VideoBytes bytes = new VideoBytes.OnDisk(
                TestVideo.mpeg4(format, 48, 48).withBFrames().keyEvery(12).write(folder.resolve("video"), 200));
        long first;
        try (VideoDecoder decoder = new VideoDecoder(bytes, "video", new Codecs(Set.of()), 1)) {
            decoder.next();
            first = decoder.timestamp();
        }
        List<Integer> openings = new ArrayList<>();
        Function<Checkpoint, FileProbe.Frames> list = checkpoint -> {
            Supplier<VideoContainer> opener = () -> {
                openings.add(checkpoint.progress().attempt());
                return new VideoContainer(bytes, "video", new Codecs(Set.of()));
            };
            try (PacketListing listing = new PacketListing(opener, first)) {
                return listing.process(checkpoint);
            }
        };

        FileProbe.Frames resumed =
                Preemptions.survive(31, progress -> Checkpoint.run(store, "key", true, progress, list));

        assertThat(openings)
                .as("an attempt whose seek fails opens the file twice")
                .doesNotHaveDuplicates();
        assertThat(resumed.timestamps()).hasSize(200);
        assertThat(resumed).usingRecursiveComparison().isEqualTo(list.apply(Checkpoint.none()));
    }

    @Test
    void workersThatEachListOnePageOfALargeStackFindTheSameVideo() throws Exception {
        byte[] stack = Files.readAllBytes(TestData.golden("tiff").resolve("plain.tif"));
        Path file = Files.write(folder.resolve("large.tif"), Arrays.copyOf(stack, (int) VideoBytes.LARGEST_COPY + 1));
        VideoSource source = new VideoSource("large", file.toUri().toString(), Optional.empty());
        VideoProber prober =
                new VideoProber(new LocalStorage(store), Clock.offset(Clock.systemUTC(), Duration.ofMinutes(1)));

        VideoInfo resumed = Preemptions.surviveEach("frames listed", progress -> prober.probe(source, progress));

        assertThat(resumed).isEqualTo(new VideoProber(new LocalStorage(new MemoryStore())).probe(source));
    }
}
