package io.flowcut.activities.video;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VideoTimesTest {
    private static final int FRAMES = 12;

    @TempDir
    Path folder;

    private final MemoryStore store = new MemoryStore();

    private static TestVideo kind(String codec, String format) {
        return switch (codec) {
            case "h264" -> TestVideo.h264(format, 64, 48);
            case "mpeg4" -> TestVideo.mpeg4(format, 64, 48).withBFrames();
            case "mpeg2" -> TestVideo.mpeg2(format, 64, 48).withBFrames();
            case "vp9" -> TestVideo.vp9(format, 64, 48);
            default -> TestVideo.motionJpeg(format, 64, 48);
        };
    }

    private VideoInfo probe(Path file) {
        return new VideoProber(new LocalStorage(store))
                .probe(new VideoSource("clip", file.toUri().toString(), Optional.empty()));
    }

    private static double[] all(int frames, IntToDoubleFunction seconds) {
        return IntStream.range(0, frames).mapToDouble(seconds).toArray();
    }

    private Path joined(TestVideo first, TestVideo second) throws Exception {
        byte[] rest = Files.readAllBytes(second.write(folder.resolve("second"), FRAMES));
        return Files.write(first.write(folder.resolve("first"), FRAMES), rest, StandardOpenOption.APPEND);
    }

    @ParameterizedTest
    @CsvSource({
        "h264, mp4, 30",
        "h264, matroska, 60",
        "h264, mpegts, 50",
        "h264, flv, 12",
        "h264, avi, 500",
        "mpeg4, avi, 30",
        "mpeg4, mov, 15",
        "mpeg4, asf, 30",
        "mpeg4, m4v, 29.97",
        "mpeg4, m4v, 40",
        "mpeg2, avi, 24",
        "mpeg2, vob, 29.97",
        "mpeg2, mpegts, 60",
        "mpeg2, mpeg2video, 50",
        "vp9, webm, 24",
        "vp9, ivf, 10",
        "mjpeg, avi, 0.1",
        "mjpeg, matroska, 2000"
    })
    void framesHaveTheTimesThatTheyWereRecordedAt(String codec, String format, double rate) throws Exception {
        VideoInfo video = probe(kind(codec, format).perSecond(rate).write(folder.resolve("clip"), FRAMES));

        FrameClock clock = FrameClock.of(video, store);

        // Some containers count in milliseconds.
        assertThat(all(video.frames(), clock::seconds)).containsExactly(all(FRAMES, t -> t / rate), within(0.0011));
        assertThat(video.footage().timeSource()).isEqualTo(Footage.FROM_FILE);
        assertThat(clock.warnings()).isEmpty();
    }

    @Test
    void aStreamThatStatesNoRateIsAssumedToHave25() throws Exception {
        VideoInfo video = probe(kind("mjpeg", "mpjpeg").perSecond(10).write(folder.resolve("clip"), FRAMES));

        assertThat(video.footage().timeSource()).isEqualTo(Footage.ASSUMED);
        assertThat(FrameClock.of(video, store).isKnown()).isFalse();
        assertThat(FrameClock.of(video, store).seconds(10)).isEqualTo(0.4);
    }

    @ParameterizedTest
    @CsvSource({"mpegts, 1", "mpeg2video, 0"})
    void joinedFilesFollowEachOtherAtTheirOwnRates(String format, int warnings) throws Exception {
        VideoInfo video = probe(joined(
                kind("mpeg2", format).perSecond(50), kind("mpeg2", format).perSecond(25)));

        FrameClock clock = FrameClock.of(video, store);

        assertThat(all(video.frames(), clock::seconds))
                .containsExactly(all(2 * FRAMES, t -> t < FRAMES ? t * 0.02 : (t - FRAMES / 2) * 0.04), within(1e-6));
        assertThat(clock.warnings()).hasSize(warnings).allMatch(line -> line.contains("start again at frame 12"));
    }

    /** Stamps in MPEG's ticks, where a dash is none; the ticks since the first frame; and a part of the warning. */
    @ParameterizedTest
    @CsvSource({
        "- - 20 30 - - 60 -, 0 10 20 30 40 50 60 70,",
        "0 10 10 30 40, 0 10 20 30 40,",
        "0 10 7777777 30 40, 0 10 20 30 40,",
        "50 60 0 80 90, 0 10 20 30 40,",
        "0 10 50 51 400, 0 10 50 51 400,",
        "8589934572 8589934582 5 15, 0 10 25 35,",
        "500 510 520 0 20 40 60 80 0, 0 10 20 30 50 70 90 110 130, start again at frame 3 (and at 1 more)",
        "9000000 9000010 8589934592 8589934602, 0 10 20 30, start again at frame 2",
        "0 10 20 900020 900030, 0 10 20 900020 900030, skip 10.0 seconds at frame 3"
    })
    void stampsThatAreMissingWrongOrWrappedAreRepairedAndOthersStay(String stamps, String ticks, String warning) {
        long[] given = Stream.of(stamps.split(" "))
                .mapToLong(stamp -> stamp.equals("-") ? Long.MIN_VALUE : Long.parseLong(stamp))
                .toArray();
        VideoIndex index =
                new VideoIndex.File(0, 0, 1, 90_000, given, new int[] {0}, false, null, false, 0, null, new int[0]);

        assertThat(all(given.length, frame -> 90_000 * index.seconds().applyAsDouble(frame)))
                .containsExactly(
                        Stream.of(ticks.split(" "))
                                .mapToDouble(Double::parseDouble)
                                .toArray(),
                        within(1e-6));
        assertThat(index.timeWarnings()).hasSize(warning == null ? 0 : 1).allMatch(line -> line.contains(warning));
    }
}
