package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class RepeatFinderTest {
    private static final int WIDTH = 320;
    private static final int HEIGHT = 176;
    private static final RgbImage WALL = TestImages.moving(WIDTH, HEIGHT, 0, 0, 0);

    @TempDir
    Path folder;

    private final Random random = new Random(1);
    private final MemoryStore store = new MemoryStore();
    private final VideoProber prober = new VideoProber(new LocalStorage(store));

    /** Few bits make large errors, and each kind of video makes others. */
    static Stream<TestVideo> compressions() {
        return Stream.of(
                TestVideo.h264("mp4", WIDTH, HEIGHT),
                TestVideo.h264("mp4", WIDTH, HEIGHT).bitrate(300_000).keyEvery(12),
                TestVideo.mpeg4("avi", WIDTH, HEIGHT).bitrate(600_000).keyEvery(12),
                TestVideo.vp9("webm", WIDTH, HEIGHT).bitrate(300_000));
    }

    @ParameterizedTest
    @MethodSource("compressions")
    void repeatsAreFoundInAnyRhythm(TestVideo video) throws Exception {
        // Each frame twice; 24 frames a second shown at 60; a few frozen frames; a long pause.
        int[] shown = {
            0, 0, 1, 1, 2, 2, 3, 3, 4, 4, 4, 5, 5, 6, 6, 6, 7, 7, 8, 9, 10, 11, 11, 11, 11, 12, 13, 14, 14, 14, 14, 14,
            14, 14, 14, 14, 14, 14, 14, 14, 14, 14, 14, 14, 14, 15, 16
        };
        assertThat(distinct(video.showing(frame -> square(2 * shown[frame], 0)), shown.length))
                .containsExactly(IntStream.range(0, shown.length)
                        .filter(frame -> frame == 0 || shown[frame] != shown[frame - 1])
                        .toArray());
    }

    @ParameterizedTest
    @MethodSource("compressions")
    void aSmallObjectInSlowMotionRepeatsNothing(TestVideo video) throws Exception {
        assertThat(distinct(video.showing(frame -> square(0.3 * frame, 0)), 20)).hasSize(20);
    }

    @Test
    void whatMovesAfterTheLightWasDimmedRepeatsNothing() throws Exception {
        TestVideo video = TestVideo.h264("mp4", WIDTH, HEIGHT).showing(frame -> {
            byte[] pixels = new byte[3 * WIDTH * HEIGHT];
            for (int i = 0; i < pixels.length; i++) {
                int x = i / 3 % WIDTH;
                int y = i / 3 / WIDTH;
                int grey = Math.hypot(x - 50 - 3 * frame, y - 80) < 6 ? 40 : y < 8 ? 105 : 230;
                pixels[i] = (byte) (frame < 10 ? grey : 0.25 * grey);
            }
            return new RgbImage(WIDTH, HEIGHT, pixels);
        });
        assertThat(distinct(video, 20)).hasSize(20);
    }

    @Test
    void slowMotionAfterFastIsNoPause() throws Exception {
        IntToDoubleFunction place = frame -> frame < 10 ? 4 * frame : 36 + 0.3 * (frame - 9);
        TestVideo video = TestVideo.h264("mp4", WIDTH, HEIGHT).showing(frame -> square(place.applyAsDouble(frame), 0));
        assertThat(distinct(video, 30)).hasSize(30);
    }

    @Test
    void whatStandsBeforeANoisyCameraIsNoRepeat() throws Exception {
        TestVideo video = TestVideo.motionJpeg("avi", WIDTH, HEIGHT)
                .showing(frame -> square(frame < 10 ? 2 * frame : frame < 20 ? 20 : 2 * frame - 20, 3));
        assertThat(distinct(video, 30)).hasSize(30);
    }

    @Test
    void oneFrameStandsForALongPauseOfANoisyCameraUnlessThatIsTurnedOff() throws Exception {
        TestVideo video = TestVideo.motionJpeg("avi", WIDTH, HEIGHT)
                .showing(frame -> square(frame < 5 ? 2 * frame : frame < 65 ? 10 : 2 * frame - 118, 3));

        VideoInfo info = probe(video, 70);

        assertThat(info.footage().idleFrames()).isEqualTo(19);
        assertThat(info.footage().stride()).isEqualTo(1);
        assertThat(View.of(info, store).span(25))
                .containsExactlyElementsOf(IntStream.range(25, 45).boxed().toList());
        VideoInfo all = prober.probe(
                info.source().with(new FootageConfig("", "", 0, "", "", true, true, false, true, false, 0, 0, false)));
        assertThat(all.view().frames()).isEqualTo(70);
        assertThat(all.view().digest()).isNotEqualTo(info.view().digest());
    }

    @Test
    void aStillVideoIsOneFrameWithAWarning() throws Exception {
        VideoInfo info = probe(TestVideo.h264("mp4", WIDTH, HEIGHT).showing(frame -> square(0, 0)), 30);
        assertThat(info.frames()).isEqualTo(30);
        assertThat(info.view().frames()).isEqualTo(1);
        assertThat(info.warnings()).singleElement().asString().startsWith("nothing moves in all 30 frames");
    }

    @Test
    void aVideoWithoutRepeatsIsItsOwnDistinctFrames() throws Exception {
        VideoInfo info = probe(TestVideo.h264("mp4", WIDTH, HEIGHT), 12);
        assertThat(info.distinct()).isEmpty();
        assertThat(info.view()).isSameAs(info);
    }

    @Test
    void framesOfAFolderRepeatToo() {
        for (int frame = 0; frame < 8; frame++) {
            TestImages.write(square(2 * (frame / 2), 0), folder.resolve("frames/" + frame + ".jpg"));
        }
        VideoInfo info = prober.probe(source(folder.resolve("frames")));
        assertThat(places(info)).containsExactly(0, 2, 4, 6);
        try (FrameSource distinct = VideoIndex.open(info.view(), new LocalStorage(store));
                FrameSource all = VideoIndex.open(info, new LocalStorage(store))) {
            assertThat(distinct.name(3)).isEqualTo("6");
            assertThat(distinct.read(3).pixels()).isEqualTo(all.read(6).pixels());
        }
    }

    private int[] distinct(TestVideo video, int frames) throws Exception {
        VideoInfo info = probe(video, frames);
        assertThat(info.frames()).isEqualTo(frames);
        return places(info);
    }

    private int[] places(VideoInfo info) {
        View view = View.of(info, store);
        return IntStream.range(0, view.frames()).map(view::place).toArray();
    }

    private VideoInfo probe(TestVideo video, int frames) throws Exception {
        return prober.probe(source(video.write(folder.resolve("clip.bin"), frames)));
    }

    /** Repeats alone are looked for. */
    private static VideoSource source(Path path) {
        return new VideoSource("clip", path.toUri().toString(), Optional.empty())
                .with(FootageConfig.DEFAULT.withoutAutoStride());
    }

    /** A textured square of 24 pixels that stands so far to the right before a still, textured wall, with noise of so many levels. */
    private RgbImage square(double x, double noise) {
        RgbImage object = TestImages.moving(WIDTH, HEIGHT, 1, 60 + x, 70);
        byte[] pixels = WALL.pixels().clone();
        for (int p = 0; p < WIDTH * HEIGHT; p++) {
            double left = p % WIDTH - 60 - x;
            int down = p / WIDTH - 70;
            // The pixels at the sides are partly covered.
            double covered = down < 0 || down >= 24 ? 0 : Math.clamp(Math.min(left + 1, 24 - left), 0, 1);
            int grain = noise == 0 ? 0 : (int) Math.round(noise * random.nextGaussian());
            for (int c = 3 * p; c < 3 * p + 3; c++) {
                double level = covered * (object.pixels()[c] & 0xff) + (1 - covered) * (pixels[c] & 0xff) / 2;
                pixels[c] = (byte) Math.clamp((int) level + grain, 0, 255);
            }
        }
        return new RgbImage(WIDTH, HEIGHT, pixels);
    }
}
