package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.video.TestVideo;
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
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("extended")
class ResumedProbeTest {
    private static final int FRAMES = Survey.SECTION + 300;
    private static final int SIDE = 48;

    /** The file is old enough to be remembered. */
    private static final Clock LATER = Clock.offset(Clock.systemUTC(), Duration.ofMinutes(1));

    @TempDir
    Path folder;

    /** A square runs over a grey ground between black bars, and rests for a while around the end of the first section. */
    private static RgbImage frame(int number) {
        int time = Math.abs(number - Survey.SECTION) < 100 ? 0 : number;
        byte[] pixels = new byte[3 * SIDE * SIDE];
        Arrays.fill(pixels, 3 * SIDE * 8, 3 * SIDE * (SIDE - 8), (byte) 120);
        for (int y = 20; y < 28; y++) {
            int first = 3 * (y * SIDE + 3 * time % (SIDE - 8));
            Arrays.fill(pixels, first, first + 3 * 8, (byte) 250);
        }
        return new RgbImage(SIDE, SIDE, pixels);
    }

    /** The bars make the probe pass over the video twice: with the decoder, and then through its view. */
    @ParameterizedTest
    @CsvSource({"mp4, 1", "avi, 1", "mp4, 2"})
    void aProbeThatIsStoppedGoesOnAfterItsLastSectionAndFindsTheSame(String format, int stoppedInPass)
            throws Exception {
        Path file = video(format).showing(ResumedProbeTest::frame).write(folder.resolve("long." + format), FRAMES);
        VideoSource source = new VideoSource("long", file.toUri().toString(), Optional.empty());
        VideoProber prober = prober();
        int[] passes = {0};
        StepProgress stopping = frames -> {
            if (frames == Survey.SECTION + 150 && ++passes[0] == stoppedInPass) {
                throw new IllegalStateException("the worker is lost");
            }
        };
        assertThatThrownBy(() -> prober.probe(source, withoutListing(stopping))).hasMessage("the worker is lost");

        List<Integer> reported = new ArrayList<>();
        VideoInfo resumed = prober.probe(source, withoutListing(reported::add));

        VideoInfo undisturbed = prober().probe(source);
        assertThat(undisturbed.frames()).isEqualTo(FRAMES);
        assertThat(undisturbed.footage().bars()).isTrue();
        assertThat(undisturbed.view().frames()).isBetween(FRAMES - 250, FRAMES - 100);
        assertThat(resumed).isEqualTo(undisturbed);
        assertThat(reported.stream().filter(frames -> frames == Survey.SECTION / 2))
                .as("passes over the first section")
                .hasSize(2 - stoppedInPass);
    }

    /** Reports the frames that are decoded, and not the packets that are only listed. */
    private static StepProgress withoutListing(StepProgress decoded) {
        return new StepProgress() {
            @Override
            public void finished(int frames) {
                decoded.finished(frames);
            }

            @Override
            public StepProgress tally(String what) {
                return StepProgress.UNSHOWN;
            }
        };
    }

    /** Noise keeps the file large enough to be divided. */
    private static RgbImage noisy(int number) {
        byte[] pixels = new byte[3 * SIDE * SIDE];
        new Random(number).nextBytes(pixels);
        return new RgbImage(SIDE, SIDE, pixels);
    }

    private static TestVideo video(String format) {
        return TestVideo.mpeg4(format, SIDE, SIDE).withBFrames().keyEvery(70);
    }

    private static VideoProber prober() {
        return new VideoProber(new LocalStorage(new MemoryStore()), LATER);
    }

    @ParameterizedTest
    @CsvSource({"matroska, false", "mp4, true"})
    void partsInAnyOrderLeaveTheProbeNothingToDecodeUnlessTheFileIsDamaged(String format, boolean damaged)
            throws Exception {
        Path file = video(format).showing(ResumedProbeTest::noisy).write(folder.resolve("long"), FRAMES);
        if (damaged) {
            byte[] bytes = Files.readAllBytes(file);
            Arrays.fill(bytes, bytes.length / 4, bytes.length / 4 + 20_000, (byte) 0);
            Files.write(file, bytes);
        }
        VideoSource source = new VideoSource("long", file.toUri().toString(), Optional.empty());
        VideoProber prober = prober();

        assertThat(prober.divide(source, done -> {})).isEqualTo(3);
        List.of(2, 0, 1).forEach(part -> prober.probePart(source, part, done -> {}));
        List<Integer> reported = new ArrayList<>();
        VideoInfo divided = prober.probe(source, reported::add);

        assertThat(divided).isEqualTo(prober().probe(source));
        assertThat(reported.contains(Survey.SECTION / 2)).isEqualTo(damaged);
        assertThat(reported.contains(Survey.SECTION + 100)).isEqualTo(damaged);
        assertThat(prober.divide(source, done -> {}))
                .as("parts of a known video")
                .isZero();
    }
}
