package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.LocalStorage;
import io.flowcut.activities.testing.MemoryStore;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.SharedDecoders;
import io.flowcut.activities.video.TestVideo;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.View;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.activities.video.input.InputResolver;
import io.flowcut.activities.video.input.KnownVideos;
import io.flowcut.workflows.config.FootageConfig;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.Footage;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bytedeco.ffmpeg.global.avutil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the probe detects in a video, and what it makes of the user's choices. */
class FootageTest {
    private static final int WIDTH = 320;
    private static final int HEIGHT = 176;
    private static final Box CAPTION = new Box(100, 150, 120, 12);

    @TempDir
    Path folder;

    private final MemoryStore store = new MemoryStore();
    private final Storage storage = new LocalStorage(store);

    /** Texture without a period, which a camera pans over. */
    private static RgbImage scene(int width, int height, double pan) {
        return painted(
                new RgbImage(width, height, new byte[3 * width * height]), new Box(0, 0, width, height), (x, y) -> {
                    double u = x + pan;
                    return (int) (128
                            + 35
                                    * (Math.sin(u / 7.3 + y / 11.0)
                                            + Math.sin(u / 3.1 - y / 4.7)
                                            + Math.sin(u / 17 + y / 2.3)));
                });
    }

    private static RgbImage painted(RgbImage image, Box area, IntBinaryOperator level) {
        byte[] pixels = image.pixels().clone();
        for (int y = area.top(); y < area.bottom(); y++) {
            for (int x = area.left(); x < area.right(); x++) {
                int at = 3 * (y * image.width() + x);
                Arrays.fill(pixels, at, at + 3, (byte) level.applyAsInt(x - area.left(), y - area.top()));
            }
        }
        return new RgbImage(image.width(), image.height(), pixels);
    }

    private static RgbImage captioned(RgbImage image, Box line) {
        return painted(image, line, (x, y) -> (x / 3 + y / 4) % 2 * 255);
    }

    private static RgbImage framed(int frame, Box area, int bar) {
        RgbImage image = scene(area.width(), area.height(), 4 * frame);
        RgbImage bars = painted(scene(WIDTH, HEIGHT, 0), new Box(0, 0, WIDTH, HEIGHT), (x, y) -> bar);
        return painted(bars, area, (x, y) -> image.pixels()[3 * (y * area.width() + x)]);
    }

    private Path video(int frames, IntFunction<RgbImage> shown) throws Exception {
        return TestVideo.h264("mp4", WIDTH, HEIGHT).showing(shown).write(folder.resolve("clip.mp4"), frames);
    }

    /** Probes by way of a manifest, whose line has these settings. */
    private VideoInfo probe(Path video, String footage) throws IOException {
        Path manifest = Files.writeString(
                folder.resolve("list.jsonl"),
                "{'video_id': 'a', 'uri': '%s', 'footage': {%s}}"
                        .formatted(video, footage)
                        .replace('\'', '"'));
        return new VideoProber(storage)
                .probe(new InputResolver(storage, FootageConfig.DEFAULT)
                        .resolve(List.of(manifest.toString()), new KnownVideos(), soFar -> {})
                        .get(0));
    }

    private RgbImage frame(VideoInfo video, int index) {
        try (FrameSource frames = WorkingFrames.open(video, storage, new SharedDecoders(0, 0))) {
            return frames.read(index);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0, 32, 320, 112, 0",
        "110, 0, 100, 176, 0",
        "48, 24, 224, 128, 12",
        "0, 0, 320, 144, 0",
        "0, 32, 320, 112, 255"
    })
    void barsAreCropped(int x, int y, int width, int height, int level) throws Exception {
        Box image = new Box(x, y, width, height);
        Path video = video(8, frame -> framed(frame, image, level));

        VideoInfo info = probe(video, "");

        assertThat(info.footage().bars()).isTrue();
        assertThat(info.footage().region()).isEqualTo(image);
        assertThat(TestVideo.difference(frame(info.view(), 3), scene(width, height, 12)))
                .isLessThan(4);
        assertThat(probe(video, "'cropBars': false").footage().region()).isEqualTo(new Box(0, 0, WIDTH, HEIGHT));
    }

    @Test
    void stepsSeeExactlyThePixelsOfTheVideoWithoutItsBars() throws Exception {
        Box image = new Box(110, 0, 100, HEIGHT);
        Path video = TestVideo.lossless("matroska", avutil.AV_PIX_FMT_BGR0, WIDTH, HEIGHT)
                .showing(frame -> framed(frame, image, 0))
                .write(folder.resolve("clip.mkv"), 4);

        VideoInfo view = probe(video, "").view();

        assertThat(view.frames()).isEqualTo(4);
        assertThat(frame(view, 3).pixels())
                .isEqualTo(scene(image.width(), HEIGHT, 12).pixels());
    }

    @Test
    void aCaptionInABarIsCroppedWithIt() throws Exception {
        Box image = new Box(0, 48, WIDTH, 80);
        assertThat(probe(video(8, frame -> captioned(framed(frame, image, 0), CAPTION)), "")
                        .footage()
                        .region())
                .isEqualTo(image);
    }

    @Test
    void aNightSkyWithAMovingObjectIsNotCroppedAsABlackBar() throws Exception {
        Path video = video(
                8,
                frame -> painted(
                        framed(0, new Box(0, 80, WIDTH, 96), 0), new Box(20 + 12 * frame, 20, 16, 16), (x, y) -> 200));
        assertPlain(probe(video, ""));
    }

    @Test
    void aSubtitleIsHiddenWhileItIsShown() throws Exception {
        Path video = video(
                72,
                frame -> frame >= 30
                        ? scene(WIDTH, HEIGHT, 4 * frame)
                        : captioned(scene(WIDTH, HEIGHT, 4 * frame), CAPTION));

        VideoInfo info = probe(video, "");

        assertThat(info.footage().overlays()).singleElement().satisfies(overlay -> {
            assertThat(overlay.area().within(CAPTION)).isEqualTo(CAPTION);
            assertThat(overlay.area().area()).isLessThan(2 * CAPTION.area());
            assertThat(overlay.first()).isZero();
            assertThat(overlay.end()).isBetween(30, 48);
        });
        byte[] hidden = new Box(CAPTION.left(), CAPTION.top(), CAPTION.width(), CAPTION.height())
                .cut(frame(info.view(), 5).pixels(), WIDTH, 3);
        assertThat(IntStream.range(0, hidden.length).map(i -> hidden[i] & 0xff))
                .allMatch(level -> level > 60 && level < 200);
        assertThat(frame(info.view(), 60).pixels()).isEqualTo(frame(info, 60).pixels());
        assertThat(probe(video, "'ignoreOverlays': false").distinct()).isEmpty();
    }

    @Test
    void aSubtitleThatComesWhileTheCameraRestsIsHiddenFromThenOnOnceItPans() throws Exception {
        RgbImage street = scene(WIDTH, HEIGHT, 0);
        Path video = video(96, frame -> {
            RgbImage image = frame < 60
                    ? painted(street, new Box(8 * (frame % 8), 40, 30, 30), (x, y) -> 8 * x)
                    : scene(WIDTH, HEIGHT, 4 * (frame - 60));
            return frame < 30 ? image : captioned(image, CAPTION);
        });

        assertThat(probe(video, "").footage().overlays()).singleElement().satisfies(overlay -> {
            assertThat(overlay.area().within(CAPTION)).isEqualTo(CAPTION);
            assertThat(overlay.first()).isLessThanOrEqualTo(30);
            assertThat(overlay.end()).isEqualTo(96);
        });
    }

    @Test
    void aSignBeforeAFixedCameraIsNoOverlay() throws Exception {
        RgbImage street = captioned(scene(WIDTH, HEIGHT, 0), CAPTION);
        Path video = video(24, frame -> painted(street, new Box(8 * frame, 40, 60, 60), (x, y) -> 3 * x));
        assertPlain(probe(video, ""));
    }

    /** Seven-segment digits of 7 x 12 pixels, 10 pixels apart. */
    private static RgbImage written(RgbImage image, int left, int top, String digits, int ink) {
        List<Box> segments = List.of(
                new Box(0, 0, 7, 2),
                new Box(5, 0, 2, 7),
                new Box(5, 5, 2, 7),
                new Box(0, 10, 7, 2),
                new Box(0, 5, 2, 7),
                new Box(0, 0, 2, 7),
                new Box(0, 5, 7, 2));
        int[] lit = {0x3f, 0x06, 0x5b, 0x4f, 0x66, 0x6d, 0x7d, 0x07, 0x7f, 0x6f};
        RgbImage shown = image;
        for (int i = 0; i < digits.length(); i++) {
            for (int segment = 0; segment < segments.size(); segment++) {
                if ((lit[digits.charAt(i) - '0'] >> segment & 1) == 1) {
                    shown = painted(shown, segments.get(segment).moved(left + 10 * i, top), (x, y) -> ink);
                }
            }
        }
        return shown;
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 255", "10, 255, 0", "10, 90, 255"})
    void aRunningClockBeforeAFixedCameraIsHiddenThroughout(int framesPerTick, int ground, int ink) throws Exception {
        RgbImage street = painted(scene(WIDTH, HEIGHT, 0), new Box(90, 146, 140, 20), (x, y) -> ground);
        Path video = video(
                32,
                frame -> painted(
                        written(street, 100, 150, "05031014" + (28 + frame / framesPerTick), ink),
                        new Box(8 * frame, 40, 30, 30),
                        (x, y) -> 20));

        assertThat(probe(video, "").footage().overlays()).singleElement().satisfies(overlay -> {
            Box seconds = new Box(180, 150, 17, 12);
            assertThat(overlay.area().within(seconds)).isEqualTo(seconds);
            assertThat(overlay.area().area()).isLessThan(10 * seconds.area());
            assertThat(List.of(overlay.first(), overlay.end())).containsExactly(0, 32);
        });
        assertThat(probe(video, "'ignoreOverlays': false").footage().overlays()).isEmpty();
    }

    @Test
    void aSmallAnimalThatPassesANumberAndANumberThatShiftsAreNoClocks() throws Exception {
        RgbImage floor = painted(scene(WIDTH, HEIGHT, 0), new Box(0, 140, WIDTH, 36), (x, y) -> 220);
        RgbImage numbered = written(floor, 100, 150, "20240503", 0);

        assertThat(probe(
                                video(
                                        32,
                                        frame -> painted(
                                                numbered,
                                                new Box(162, 120 + 4 * Math.min(frame, 12), 6, 8),
                                                (x, y) -> 0)),
                                "")
                        .footage()
                        .overlays())
                .isEmpty();
        assertThat(probe(video(32, frame -> written(floor, 100 + frame / 4 % 2, 150, "20240503", 0)), "")
                        .footage()
                        .overlays())
                .isEmpty();
    }

    @Test
    void slowMotionIsWorkedOnAtALargerStrideAndFastMotionAfterItIsNot() throws Exception {
        Path video = video(80, frame -> scene(WIDTH, HEIGHT, frame < 70 ? 0.4 * frame : 28 + 5 * (frame - 70)));

        VideoInfo info = probe(video, "");

        View view = View.of(info, store);
        assertThat(info.footage().stride()).isGreaterThan(2);
        assertThat(IntStream.range(0, view.frames()).flatMap(view::span))
                .isEqualTo(IntStream.range(0, 80).boxed().toList());
        assertThat(IntStream.range(0, view.frames()).map(view::place)).endsWith(72, 73, 74, 75, 76, 77, 78, 79);
        assertThat(probe(video, "'autoStride': false").view().frames()).isEqualTo(80);
    }

    @Test
    void motionTooSmallToBeMeasuredIsNoSlowMotion() throws Exception {
        assertThat(probe(video(20, frame -> scene(WIDTH, HEIGHT, 0.05 * frame)), "")
                        .footage()
                        .stride())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"pq.mp4, PQ", "hlg.mov, HLG"})
    void hdrLooksLikeItsSdrCopyAndKeepsTheDigestOfItsFile(String file, String kind) throws IOException {
        Path cases = Golden.shared().resolve("cases/hdr").toAbsolutePath();
        RgbImage sdr = frame(probe(cases.resolve("sdr.mp4"), ""), 2);

        VideoInfo mapped = probe(cases.resolve(file), "");
        VideoInfo raw = probe(cases.resolve(file), "'toneMap': false");

        assertThat(mapped.footage().hdr()).isEqualTo(kind);
        assertThat(TestVideo.difference(frame(mapped, 2), sdr)).isLessThan(6);
        assertThat(TestVideo.difference(frame(raw, 2), sdr)).isGreaterThan(12);
        assertThat(mapped.digest()).isEqualTo(raw.digest()).isEqualTo(Sha256.of(cases.resolve(file)));
        assertThat(mapped.view().digest()).isNotEqualTo(raw.view().digest());
    }

    @Test
    void aStreamThatChangesItsSizeIsReadAtTheSizeOfItsFirstFrame() throws Exception {
        Path video = TestVideo.h264("h264", WIDTH, HEIGHT).write(folder.resolve("call.h264"), 4);
        Path smaller = TestVideo.h264("h264", WIDTH / 2, HEIGHT / 2).write(folder.resolve("rest.h264"), 4);
        Files.write(video, Files.readAllBytes(smaller), StandardOpenOption.APPEND);

        VideoInfo info = probe(video, "");

        assertThat(info.frames()).isEqualTo(8);
        assertThat(info.warnings()).singleElement().asString().contains("changes to 160x88 at frame 4");
        RgbImage last = frame(info, 7);
        assertThat(last.width()).isEqualTo(WIDTH);
        assertThat(TestVideo.difference(
                        new RgbImage(160, 88, PlaneFilter.pixels(last, 160, 88)), TestImages.moving(160, 88, 3, 3, 1)))
                .isLessThan(8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mp4", "matroska", "mpegts", "avi", "h264"})
    void aRangeHasTheFramesAndNumbersOfTheWholeVideo(String format) throws Exception {
        Path video = TestVideo.h264(format, 96, 64).write(folder.resolve("clip.bin"), 50);
        VideoInfo whole = probe(video, "");

        VideoInfo part = probe(video, "'start': 0.8, 'end': '0:01.6', 'fps': 10");

        assertThat(part.labelled().frames()).containsExactly(20, 22, 25, 27, 30, 32, 35, 37);
        assertThat(part.frames()).isEqualTo(50);
        assertThat(part.digest()).isEqualTo(whole.digest());
        assertThat(frame(part.view(), 2).pixels()).isEqualTo(frame(whole, 25).pixels());
        assertThat(part.view().digest())
                .isNotIn(
                        whole.digest(),
                        probe(video, "'start': '21f', 'end': '41f', 'fps': 10")
                                .view()
                                .digest());
    }

    @Test
    void aVariableFrameRateIsSampledByItsTimeStamps() throws Exception {
        // Half a second at 50 frames a second, and two seconds at 4.
        long[] times = IntStream.range(0, 33)
                .mapToLong(frame -> frame < 25 ? 20_000L * frame : 500_000 + 250_000L * (frame - 25))
                .toArray();
        Path video = TestVideo.motionJpeg("matroska", 96, 64).at(times).write(folder.resolve("clip.mkv"), 33);

        VideoInfo part = probe(video, "'fps': 2");

        assertThat(part.labelled().frames()).containsExactly(0, 25, 27, 29, 31);
        assertThat(frame(part.view(), 2).pixels())
                .isEqualTo(frame(probe(video, ""), 27).pixels());
    }

    @Test
    void framesOutsideTheRangeAreNotDecodedAndDamageInsideItIsLeftOut() throws Exception {
        Path video = TestVideo.motionJpeg("mov", 96, 64).write(folder.resolve("clip.mov"), 30);
        byte[] content = Files.readAllBytes(video);
        int[] starts = IntStream.range(0, content.length - 2)
                .filter(i ->
                        content[i] == (byte) 0xff && content[i + 1] == (byte) 0xd8 && content[i + 2] == (byte) 0xff)
                .toArray();
        Arrays.fill(content, starts[25], starts[26], (byte) 0);
        Files.write(video, content);

        assertThat(probe(video, "'start': '10f', 'end': '20f'").warnings()).isEmpty();
        assertThat(probe(video, "'start': '20f'").warnings()).anyMatch(warning -> warning.contains("damaged"));
    }

    @Test
    void masksGoBackToTheirPlaceWithoutWhatIsIgnored() throws Exception {
        TestImages.write(
                painted(
                        new RgbImage(WIDTH, HEIGHT, new byte[3 * WIDTH * HEIGHT]),
                        new Box(100, 40, 10, 10),
                        (x, y) -> 1),
                folder.resolve("tree.png"));

        VideoInfo info = probe(
                video(4, frame -> scene(WIDTH, HEIGHT, 4 * frame)),
                "'region': '25%,20,50%,100', 'ignore': 'tree.png; 0,100,100%,76'");

        assertThat(info.footage().region()).isEqualTo(new Box(80, 20, 160, 80));
        Rle all = Rle.ofCounts(160, 80, new int[] {0, 160 * 80});
        BinaryMask expected = BinaryMask.where(
                WIDTH, HEIGHT, new Box(80, 20, 160, 80), i -> i % WIDTH / 10 != 10 || i / WIDTH / 10 != 4);
        View view = View.of(info, store);
        assertThat(view.inWhole(all, 0)).isEqualTo(Rle.encode(expected));
        FrameObject inTree =
                new FrameObject(Rle.encode(BinaryMask.where(160, 80, new Box(20, 20, 12, 12), i -> true)), 1);
        assertThat(view.visible(new FrameObjects(0, 160, 80, List.of(inTree, new FrameObject(all, 1))))
                        .objects())
                .extracting(FrameObject::mask)
                .containsExactly(all);
    }

    @Test
    void anEndFarBeyondTheVideoGetsAWarning() throws Exception {
        Path video = video(4, frame -> scene(WIDTH, HEIGHT, 2 * frame));

        assertThat(probe(video, "'end': 120").warnings())
                .anyMatch(warning -> warning.startsWith("the end 120 is more than"));
        assertThat(probe(video, "'end': 5").warnings()).noneMatch(warning -> warning.startsWith("the end"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'start': 5                   | clip.mp4: there is no frame from 5 to the end; the video has 4 frames
            'start': '3f', 'end': 0.04   | clip.mp4: there is no frame from 3f to 0.04
            'start': 3, 'end': 2         | line 1: footage.end: 2 is not allowed
            'start': 'noon'              | line 1: footage.start: noon is not allowed
            'fps': -1                    | line 1: footage.fps is not a number from 0
            'begin': 1                   | line 1: footage has no setting "begin"
            'region': '0,0,0,10'         | line 1: footage.region: 0,0,0,10 is not allowed
            'region': '1,2,3'            | line 1: footage.region: 1,2,3 is not allowed
            'region': '400,0,50,50'      | clip.mp4: the rectangle 400,0,50,50 has none of its 320x176 pixels
            'ignore': '0,0,100%,100%'    | clip.mp4: nothing is left to label
            'ignore': 'small.png'        | clip.mp4: the mask small.png has 32x32 pixels, but the video has 320x176
            'ignore': 'black.png'        | black.png: the mask is empty
            'ignore': 'gone.png'         | gone.png: no such mask image
            """)
    void aChoiceThatTheVideoDoesNotHaveIsRefusedInOneLine(String footage, String message) throws Exception {
        Path video = video(4, frame -> scene(WIDTH, HEIGHT, 0));
        TestImages.write(scene(32, 32, 0), folder.resolve("small.png"));
        TestImages.write(new RgbImage(32, 32, new byte[3 * 32 * 32]), folder.resolve("black.png"));

        assertThatThrownBy(() -> probe(video, footage))
                .isInstanceOf(FlowCutException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("\n");
    }

    private static void assertPlain(VideoInfo video) {
        assertThat(video.footage())
                .usingRecursiveComparison()
                .ignoringFields("timeSource", "fingerprint")
                .isEqualTo(Footage.plain(video.frames(), video.width(), video.height()));
    }

    @Test
    void theGreenChannelOfAMirroredViewIsMirroredToo() throws Exception {
        VideoSource source =
                probe(video(4, t -> scene(WIDTH, HEIGHT, 4 * t)), "").source();
        VideoInfo mirrored =
                new VideoProber(storage).probe(source.with(source.settings().inMirror()));

        try (FrameSource frames = VideoIndex.open(mirrored.view(), storage)) {
            assertThat(frames.green(1).values())
                    .isEqualTo(frames.read(1).green().values());
        }
    }

    @Test
    void whatIsFoundInAMirroredViewComesBackToItsPlaceWithoutTheIgnoredPixels() throws Exception {
        VideoInfo plain =
                probe(video(4, t -> scene(WIDTH, HEIGHT, 4 * t)), "'region': '20,0,200,100', 'ignore': '20,0,10,50'");
        VideoInfo mirrored = new VideoProber(storage)
                .probe(plain.source().with(plain.source().settings().inMirror()));
        View view = View.of(mirrored, store);

        assertThat(mirrored.digest()).isEqualTo(plain.digest());
        assertThat(mirrored.view().digest()).isNotEqualTo(plain.view().digest());
        assertThat(frame(mirrored.view(), 1).cut(new Box(0, 0, 1, 100)).pixels())
                .isEqualTo(frame(plain.view(), 1).cut(new Box(199, 0, 1, 100)).pixels());
        Rle inWhole = view.inWhole(Rle.ofBox(new Box(170, 5, 30, 8), 200, 100), 1);
        assertThat(inWhole).isEqualTo(Rle.ofBox(new Box(30, 5, 20, 8), WIDTH, HEIGHT));
        assertThat(view.inView(inWhole).box()).isEqualTo(new Box(170, 5, 20, 8));
    }
}
