package io.flowcut.activities.select;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.image.RgbImage;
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
