package io.flowcut.activities.video.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdleFinderTest {
    private static final int WIDTH = 96;
    private static final int HEIGHT = 72;

    private final Random random = new Random(1);

    @ParameterizedTest
    @ValueSource(doubles = {0, 2, 5})
    void aPauseIsSkippedExceptForItsEnds(double noise) {
        BitSet idle = idle(
                200, frame -> image(0, frame < 10 ? 2 * frame : frame < 190 ? 20 : 2 * frame - 358, 12, 60, noise));

        assertThat(idle).hasToString(range(31, 170));
    }

    @Test
    void noMarginIsKeptAtTheEndsOfAVideo() {
        BitSet idle = idle(130, frame -> image(0, 2 * frame - 110, frame >= 60 && frame < 70 ? 12 : 0, 60, 2));

        assertThat(idle.stream()).contains(1, 39, 91, 129).doesNotContain(0, 40, 65, 90);
    }

    @Test
    void aBriefRestIsNoPause() {
        assertThat(idle(60, frame -> image(0, 2 * Math.min(frame, 5) + 2 * Math.max(0, frame - 50), 12, 60, 2))
                        .isEmpty())
                .isTrue();
    }

    @Test
    void aSlowObjectIsNoPause() {
        assertThat(idle(300, frame -> image(0, 0.03 * frame, 12, 60, 3)).isEmpty())
                .isTrue();
    }

    @Test
    void aSmallFaintObjectIsNoPause() {
        assertThat(idle(200, frame -> image(0, 0.3 * frame, 4, 20, 3)).isEmpty())
                .isTrue();
    }

    @Test
    void aSlowPanIsNoPause() {
        assertThat(idle(200, frame -> image(0.05 * frame, 0, 0, 0, 3)).isEmpty())
                .isTrue();
    }

    @Test
    void anObjectInOneFrameEndsAPause() {
        BitSet idle = idle(200, frame -> image(0, 30, frame == 100 ? 6 : 0, 40, 3));

        assertThat(idle.nextClearBit(1)).isEqualTo(80);
        assertThat(idle.nextSetBit(80)).isEqualTo(122);
    }

    private static BitSet idle(int frames, IntFunction<SmallImage> video) {
        IdleFinder finder = new IdleFinder();
        for (int frame = 0; frame < frames; frame++) {
            finder.add(video.apply(frame));
        }
        return finder.finish();
    }

    private static String range(int first, int end) {
        BitSet range = new BitSet();
        range.set(first, end);
        return range.toString();
    }

    /** A wall with waves that is shifted by {@code pan}, and a square at {@code left} that is lighter by {@code contrast}. */
    private SmallImage image(double pan, double left, int side, int contrast, double noise) {
        byte[] levels = new byte[WIDTH * HEIGHT];
        for (int i = 0; i < levels.length; i++) {
            int x = i % WIDTH;
            int y = i / WIDTH;
            double covered = y < 20 || y >= 20 + side ? 0 : Math.clamp(Math.min(x - left + 1, left + side - x), 0, 1);
            levels[i] = (byte)
                    Math.round(100 + 40 * Math.sin((x + pan) / 4) + covered * contrast + noise * random.nextGaussian());
        }
        return new SmallImage(WIDTH, HEIGHT, levels);
    }
}
