package io.flowcut.activities.select;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.select.Scan.Sample;
import io.flowcut.activities.select.Scan.Shot;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VideoScannerTest {
    private static final int WIDTH = 192;
    private static final int HEIGHT = 112;
    private static final RgbImage MEADOW = texture(1, 70, 130, 60);
    private static final RgbImage SAND = texture(2, 190, 170, 130);

    private final VideoScanner scanner = new VideoScanner(Runtimes.CPU);

    /** Smooth noise around a colour, wide enough for a pan. */
    private static RgbImage texture(int seed, int... colour) {
        Random random = new Random(seed);
        byte[] pixels = new byte[3 * 120 * 16];
        for (int i = 0; i < pixels.length; i += 3) {
            int shade = random.nextInt(90) - 45;
            for (int k = 0; k < 3; k++) {
                pixels[i + k] = (byte) (colour[k] + shade);
            }
        }
        return new RgbImage(120, 16, pixels).resized(840, HEIGHT);
    }

    /** @param pan the pixels by which the upper part has moved; the lowest third is nearer, and has moved twice as far */
    private static RgbImage view(RgbImage ground, int pan, double light) {
        byte[] pixels = new byte[3 * WIDTH * HEIGHT];
        for (int i = 0; i < pixels.length; i++) {
            int y = i / (3 * WIDTH);
            int shift = 3 * y < 2 * HEIGHT ? pan : 2 * pan;
            pixels[i] = (byte) (light * (ground.pixels()[3 * (y * ground.width() + shift) + i % (3 * WIDTH)] & 0xff));
        }
        return new RgbImage(WIDTH, HEIGHT, pixels);
    }

    /** A striped ball crosses the view in the third and fourth second. */
    private static RgbImage withBall(RgbImage image, int frame) {
        for (int i = 0; frame >= 50 && frame < 100 && i < WIDTH * HEIGHT; i++) {
            int x = i % WIDTH - (20 + 3 * (frame - 50));
            int y = i / WIDTH - (20 + frame - 50);
            if (x * x + y * y < 16 * 16) {
                image.pixels()[3 * i] = (byte) 230;
                image.pixels()[3 * i + 1] = (byte) (Math.floorMod(x + y, 14) < 7 ? 30 : 200);
                image.pixels()[3 * i + 2] = 30;
            }
        }
        return image;
    }

    /** A plain, dark square that does not look like any object crosses the view. */
    private static RgbImage withSquare(RgbImage image, int frame) {
        for (int y = 48; y < 64; y++) {
            int first = 3 * (y * WIDTH + 10 + 3 * frame);
            Arrays.fill(image.pixels(), first, first + 3 * 16, (byte) 40);
        }
        return image;
    }

    private Scan scan(FrameSource frames, int length, int first, int end) {
        return scanner.process(frames, frame -> frame / 25.0, length, new FrameRange(first, end), StepProgress.UNSHOWN);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void onlyAnObjectIsActiveAndNeitherLightNorParallax(int speed) {
        List<Integer> read = new ArrayList<>();
        Scan scan = scan(
                frame -> {
                    read.add(frame);
                    return withBall(view(MEADOW, speed * frame, 1 - frame / 400.0), frame);
                },
                150,
                0,
                150);

        assertThat(scan.samples()).extracting(Sample::isActive).containsExactly(false, false, true, true, false, false);
        assertThat(scan.shots()).extracting(Shot::frames).containsExactly(new FrameRange(0, 150));
        assertThat(read).isSorted().doesNotHaveDuplicates().hasSizeLessThan(50);
        assertThat(Scan.decode(scan.encode())).isEqualTo(scan);
    }

    @Test
    void aSmallObjectOfAnUnknownKindIsActiveBeforeAFixedCamera() {
        Scan scan = scan(frame -> withSquare(view(SAND, 0, 1), frame), 50, 0, 50);

        assertThat(scan.samples()).extracting(Sample::isActive).containsExactly(true, true);
    }

    /** Shifts the rows of the upper right corner to and fro. */
    private static RgbImage withWind(RgbImage image, int frame) {
        for (int y = 0; y < 30; y++) {
            int shift = (int) Math.round(3 * Math.sin(frame / 4.0 + y / 15.0));
            int first = 3 * (y * WIDTH + 130);
            System.arraycopy(image.pixels(), first + 3 * shift, image.pixels(), first, 3 * 55);
        }
        return image;
    }

    /** White spots at other places in each frame, whose edges are so many pixels wide. */
    private static RgbImage withDrops(RgbImage image, int frame, int drops, double radius, double edge) {
        Random random = new Random(31L * frame * frame);
        for (int drop = 0; drop < drops; drop++) {
            int x = random.nextInt(WIDTH);
            int y = random.nextInt(HEIGHT);
            for (int i = 0; i < image.pixels().length; i++) {
                int dx = i / 3 % WIDTH - x;
                int dy = i / 3 / WIDTH - y;
                if (dx * dx + dy * dy < radius * radius) {
                    double opacity = 0.8 * Math.min(1, (radius - Math.hypot(dx, dy)) / edge);
                    int level = image.pixels()[i] & 0xff;
                    image.pixels()[i] = (byte) (level + opacity * (255 - level));
                }
            }
        }
        return image;
    }

    @ParameterizedTest
    @ValueSource(strings = {"wind", "drizzle", "snow"})
    void onlyAnObjectIsChosenAsOneInBadWeather(String weather) {
        Scan scan = scan(
                frame -> {
                    RgbImage image = view(SAND, 0, 1);
                    if (frame >= 50 && frame < 100) {
                        withSquare(image, frame - 50);
                    }
                    return switch (weather) {
                        case "wind" -> withWind(image, frame);
                        case "drizzle" -> withDrops(image, frame, 3, 10, 9);
                        default -> withDrops(image, frame, 15, 3, 1);
                    };
                },
                400,
                0,
                400);

        ClipChooser chooser = new ClipChooser(3);
        chooser.add(weather, scan);
        assertThat(chooser.choose(5).clips())
                .filteredOn(clip -> clip.reason() == ClipChoice.Reason.NEW_OBJECT)
                .singleElement()
                .matches(clip -> clip.start() <= 2.4 && clip.end() >= 3.4, "shows the square");
    }

    @Test
    void manyDarkObjectsThatLookAlikeAreNoWeather() {
        Scan scan = scan(
                frame -> {
                    RgbImage image = view(SAND, 0, 1);
                    for (int i = 0; i < 8 * 10; i++) {
                        int left = (20 * (i / 10) * (i / 10) + 2 * frame) % (WIDTH - 10);
                        int first = 3 * ((13 * (i / 10) + i % 10) * WIDTH + left);
                        Arrays.fill(image.pixels(), first, first + 3 * 10, (byte) 40);
                    }
                    return image;
                },
                100,
                0,
                100);

        assertThat(scan.samples()).allMatch(Sample::isActive);
    }

    @Test
    void aSmallerObjectIsDescribedBesideALargerOne() {
        Scan scan = scan(frame -> withSquare(withBall(view(SAND, 0, 1), frame + 75), frame), 25, 0, 25);

        assertThat(scan.samples().getFirst().activeObjects()).hasSize(2);
        assertThat(Scan.decode(scan.encode())).isEqualTo(scan);
    }

    @ParameterizedTest
    @ValueSource(strings = {"grey", "black", "noise", "smeared", "filled"})
    void aLostSignalIsBlank(String fault) {
        Scan scan =
                scan(frame -> frame < 50 ? view(MEADOW, 0, 1) : spoilt(view(MEADOW, 0, 1), fault, frame), 100, 0, 100);

        assertThat(scan.samples()).extracting(Sample::blank).containsExactly(false, false, true, true);
        assertThat(Scan.decode(scan.encode())).isEqualTo(scan);
    }

    private static RgbImage spoilt(RgbImage image, String fault, int frame) {
        byte[] pixels = image.pixels();
        int lower = 3 * WIDTH * 70;
        switch (fault) {
            case "grey" -> Arrays.fill(pixels, (byte) 128);
            case "black" -> Arrays.fill(pixels, (byte) 0);
            case "noise" -> new Random(frame).nextBytes(pixels);
            case "filled" -> Arrays.fill(pixels, lower, pixels.length, (byte) 128);
            default -> IntStream.range(lower, pixels.length).forEach(i -> pixels[i] = pixels[i - 3 * WIDTH]);
        }
        return image;
    }

    @Test
    void aJumpOfTheClockEndsAShotAndAddsNoTime() {
        Scan scan = scanner.process(
                frame -> view(MEADOW, 0, 1),
                frame -> frame / 25.0 + (frame < 52 ? 0 : 1.79e9),
                100,
                new FrameRange(0, 100),
                StepProgress.UNSHOWN);

        assertThat(scan.shots()).hasSize(2).allMatch(shot -> shot.end() - shot.start() < 2.1);
    }

    @Test
    void aScanOfVersion3IsStillDecodedAndCompared() {
        Signature object = Scans.signature(1);
        Signature scene = Scans.signature(2);
        byte[] stored = Deflated.encode(Deflated.FAST, out -> {
            for (int value : new int[] {1, 0, 25}) {
                out.writeInt(value);
            }
            out.writeDouble(0);
            out.writeDouble(1);
            out.writeBoolean(false);
            out.writeInt(1);
            out.writeInt(10);
            out.writeDouble(0.4);
            out.writeFloat(0.5f);
            out.writeBoolean(true);
            object.write(out);
            out.writeBoolean(false);
            scene.write(out);
        });

        assertThat(Scan.decode(stored).samples())
                .containsExactly(new Sample(10, 0.4, List.of(new Scan.MovingObject(0.5f, object)), scene, false));
        StepKey method = StepKey.of("scan", 3);
        assertThat(VideoScanner.isComparable(
                        method.input(ShippedModel.OBJECTNESS.use().sha256()).hex()))
                .isTrue();
        assertThat(VideoScanner.isComparable(method.input("another network").hex()))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {33, 48, 50, 52})
    void aCutIsFoundWhereverThePartsMeet(int cut) {
        FrameSource frames = frame -> view(frame < cut ? MEADOW : SAND, frame, 1);

        List<Shot> shots = Scan.join(IntStream.of(0, 50, 100)
                        .mapToObj(first -> scan(frames, 150, first, first + 50))
                        .toList())
                .shots();

        assertThat(shots).hasSize(2);
        assertThat(shots.get(0).frames().end()).isBetween(cut - 5, cut);
        assertThat(shots.get(1).frames().first()).isBetween(cut, cut + 5);
        assertThat(shots.get(1).frames().end()).isEqualTo(150);
        assertThat(shots.get(0)
                        .samples()
                        .get(0)
                        .scene()
                        .distance(shots.get(1).samples().get(0).scene()))
                .isGreaterThan(ClipChooser.OTHER_SCENE);
    }

    @Test
    void aMissingPartEndsAShot() {
        FrameSource frames = frame -> view(MEADOW, 0, 1);

        Scan scan = Scan.join(List.of(scan(frames, 75, 0, 25), scan(frames, 75, 50, 75)));

        assertThat(scan.shots())
                .extracting(Shot::frames)
                .containsExactly(new FrameRange(0, 25), new FrameRange(50, 75));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7})
    void aVideoOfFewSmallFramesHasOneSample(int length) {
        Scan scan = scan(frame -> view(MEADOW, 9 * frame, 1).resized(16, 16), length, 0, length);

        assertThat(scan.shots()).extracting(Shot::frames).containsExactly(new FrameRange(0, length));
        assertThat(scan.samples()).hasSize(1);
    }
}
