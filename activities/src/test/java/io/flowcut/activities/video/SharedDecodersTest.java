package io.flowcut.activities.video;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedDecodersTest {
    private static final int FRAMES = 96;
    private static final int CHUNK = 16;

    @TempDir
    Path folder;

    private final Storage storage = new LocalStorage(new MemoryStore());
    private VideoInfo video;
    private final List<byte[]> expected = new ArrayList<>();

    private void film(int keyEvery) throws Exception {
        Path file = TestVideo.mpeg4("mp4", 96, 80)
                .showing(t -> TestImages.moving(96, 80, t / 4, 1, 0))
                .keyEvery(keyEvery)
                .write(folder.resolve("clip.mp4"), FRAMES);
        probe(file);
    }

    private void probe(Path file) {
        video = new VideoProber(storage)
                .probe(new VideoSource("clip", file.toUri().toString(), Optional.empty()));
        try (FrameSource frames = VideoIndex.open(video, storage)) {
            IntStream.range(0, FRAMES).forEach(t -> expected.add(frames.read(t).pixels()));
        }
    }

    private void readChunk(int chunk, SharedDecoders decoders) {
        try (FrameSource frames = VideoIndex.open(video, storage, Integer.MAX_VALUE, decoders)) {
            for (int t = CHUNK * chunk; t < CHUNK * (chunk + 1); t++) {
                assertThat(frames.read(t).pixels()).as("frame %d", t).isEqualTo(expected.get(t));
            }
        }
    }

    @Test
    void aDecoderThatBeginsWithASeekKnowsTheFaultsOfTheEncoder() {
        // It is 4:4:4 video of an x264 that named itself only in the first packet.
        Path file = Golden.shared().resolve("data/counted/Videos/mouse-field.mp4");
        VideoSource source = new VideoSource("clip", file.toUri().toString(), Optional.empty());
        video = new VideoProber(storage)
                .probe(source.with(
                        new FootageConfig("", "10f", 0, "", "", true, true, false, true, false, 0, 0, false)));
        try (FrameSource fromStart = VideoIndex.open(video, storage);
                FrameSource seeking = VideoIndex.open(video, storage)) {
            fromStart.read(0);
            assertThat(Arrays.mismatch(
                            seeking.read(574).pixels(), fromStart.read(574).pixels()))
                    .isEqualTo(-1);
        }
    }

    @Test
    void chunksInAnyOrderDecodeEachFrameOnce() throws Exception {
        film(250);
        try (SharedDecoders decoders = new SharedDecoders(10 << 20, Long.MAX_VALUE)) {
            IntStream.of(1, 0, 2, 4, 3, 5, 0).forEach(chunk -> readChunk(chunk, decoders));

            assertThat(decoders.decoded()).isEqualTo(FRAMES);
        }
    }

    @Test
    void withoutMemoryForFramesTheNextChunkGoesOnWithTheDecoder() throws Exception {
        film(250);
        try (SharedDecoders decoders = new SharedDecoders(0, Long.MAX_VALUE)) {
            IntStream.range(0, FRAMES / CHUNK).forEach(chunk -> readChunk(chunk, decoders));

            assertThat(decoders.decoded()).isEqualTo(FRAMES);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 200_000, 10_000_000})
    void threadsGetTheFramesThatASingleReaderGets(long bytes) throws Exception {
        film(25);
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (SharedDecoders decoders = new SharedDecoders(bytes, 96 * 80)) {
            List<Future<?>> chunks = new ArrayList<>();
            new Random(1)
                    .ints(40, 0, FRAMES / CHUNK)
                    .forEach(chunk -> chunks.add(threads.submit(() -> readChunk(chunk, decoders))));
            for (Future<?> chunk : chunks) {
                chunk.get(1, TimeUnit.MINUTES);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * The encoder of the tests makes no B-frames of H.264. This clip is from {@code ffmpeg -f lavfi -i testsrc2=s=96x80 -frames:v 96 -crf 38
     * -x264-params keyint=40:bframes=3:b-adapt=0:open-gop=1}.
     */
    @ParameterizedTest
    @ValueSource(ints = {4, 5, 7})
    void aSampleOfTheFramesHasTheSamePixelsAndDecodesFewer(int step) throws Exception {
        byte[] clip = Resources.toByteArray(Resources.getResource("video/b-frames.mp4"));
        probe(Files.write(folder.resolve("clip.mp4"), clip));

        try (SharedDecoders decoders = new SharedDecoders(10 << 20, Long.MAX_VALUE);
                FrameSource frames = VideoIndex.open(video, storage, Integer.MAX_VALUE, decoders)) {
            for (int t = 0; t < FRAMES; t += step) {
                assertThat(frames.read(t).pixels()).as("frame %d", t).isEqualTo(expected.get(t));
            }
            assertThat(decoders.decoded()).isLessThan(FRAMES * 3 / 4);
            // The frames that were left out are there for the next reader.
            IntStream.of(5, 2, 0).forEach(chunk -> readChunk(chunk, decoders));
        }
    }

    /** The last frames of such an AVI file have no time stamps, and a seek in MPEG-TS lands between key frames. */
    @ParameterizedTest
    @ValueSource(strings = {"avi", "mpegts"})
    void aFileWithBFramesGivesTheSamePixelsAfterASeekAndIsNotDecodedFromItsStart(String format) throws Exception {
        probe(TestVideo.mpeg4(format, 96, 80)
                .withBFrames()
                .keyEvery(12)
                .showing(t -> TestImages.moving(96, 80, t / 4, 1, 0))
                .write(folder.resolve(format.equals("avi") ? "clip.avi" : "clip.ts"), FRAMES));
        for (int t = FRAMES / 2; t < FRAMES; t++) {
            try (SharedDecoders decoders = SharedDecoders.unshared();
                    FrameSource frames = VideoIndex.open(video, storage, Integer.MAX_VALUE, decoders)) {
                assertThat(frames.read(t).pixels()).as("frame %d", t).isEqualTo(expected.get(t));
                assertThat(decoders.decoded()).isLessThan(FRAMES / 3);
            }
        }
    }

    @Test
    void theGreenChannelOfARegionIsThatOfItsImage() throws Exception {
        film(25);
        VideoInfo view = new VideoProber(storage)
                .probe(video.source()
                        .with(new FootageConfig(
                                "", "", 0, "10,20,50,40", "", true, true, false, true, false, 0, 0, false)))
                .view();
        try (FrameSource frames = VideoIndex.open(view, storage)) {
            assertThat(frames.green(3).width()).isLessThan(video.width());
            assertThat(frames.green(3).values())
                    .isEqualTo(frames.read(3).green().values());
        }
    }
}
