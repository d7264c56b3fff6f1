package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.activities.video.VideoFileTest;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.config.Settings;
import io.flowcut.workflows.video.LabelledFrames;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimecodeTest {
    private static final int LENGTH = 250_000;

    @ParameterizedTest
    @CsvSource({
        "00:00:01:05, 25, 30",
        "01:00:00:00, 23.976, 86400",
        "01:00:00:00, 29.97, 108000",
        "00:00:59;29, 29.97, 1799",
        "00:01:00;02, 29.97, 1800",
        "00:10:00;00, 29.97, 17982",
        "01;00;00;00, 29.97, 107892",
        "01:00:00;00, 59.94, 215784"
    })
    void aTimecodeCountsFramesAsEditorsDoEvenIfTimestampsAreRounded(String timecode, double rate, long frame) {
        assertThat(Timecode.parse(timecode).frameIn(LENGTH, i -> Math.round(1000 * i / rate) / 1000.0))
                .hasValue(frame);
    }

    @ParameterizedTest
    @CsvSource({"00:00:01:25, 25", "00:00:01;05, 25", "00:00:01:05, 12.5"})
    void aTimecodeOfAnotherFrameRateHasNoFrame(String timecode, double rate) {
        assertThat(Timecode.parse(timecode).frameIn(LENGTH, i -> i / rate)).isEmpty();
    }

    @Test
    void aRecordingWithAGapHasNoTimecodes() {
        assertThat(Timecode.parse("00:00:10:00").frameIn(LENGTH, i -> i / 25.0 + (i > 100 ? 2 : 0)))
                .isEmpty();
    }

    @Test
    void timecodesChooseTheFramesOfAVideo(@TempDir Path folder) throws Exception {
        Path file = TestVideo.mpeg4("mp4", 64, 48).write(folder.resolve("cam.mp4"), 60);
        VideoSource video = new VideoSource("cam", file.toUri().toString(), Optional.empty());
        VideoProber prober = new VideoProber(new LocalStorage(new MemoryStore()));
        Function<String, LabelledFrames> from = start -> prober.length(
                        video.with(Settings.with(FootageConfig.DEFAULT, Map.of("start", start, "end", "00:00:02:00"))))
                .labelled();

        assertThat(from.apply("00:00:01:05")).isEqualTo(new LabelledFrames(30, 50, 1));
        assertThat(from.apply("1.5")).isEqualTo(new LabelledFrames(38, 50, 1));
        VideoFileTest.badInput(() -> from.apply("00:00:01:29"), "cam.mp4", "00:00:01:29 does not fit its frame rate");
    }
}
