package io.flowcut.activities.video.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import java.util.BitSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyFramesTest {

    private static int[] keys(double rate, int frames, int... jumps) {
        BitSet set = new BitSet();
        IntStream.of(jumps).forEach(set::set);
        return KeyFrames.choose(
                IntStream.range(0, frames).mapToDouble(frame -> frame / rate).toArray(), set);
    }

    @Test
    void ordinaryAndShortVideosKeepAllTheirFrames() {
        assertThat(keys(10, 100)).hasSize(100);
        assertThat(keys(30, 300)).hasSize(300);
        assertThat(keys(60, 40)).hasSize(40);
    }

    @Test
    void aFastVideoGetsAbout24ASecondWithItsFirstAndItsLastFrame() {
        for (int rate : new int[] {48, 50, 60, 100}) {
            assertThat(keys(rate, 10 * rate))
                    .hasSizeBetween(230, 242)
                    .startsWith(0)
                    .endsWith(10 * rate - 1);
        }
        assertThat(keys(1000, 1000)).hasSize(201);
    }

    @Test
    void bothSidesOfACutAreKeyFramesWhereverItLies() {
        for (int cut = 50; cut < 56; cut++) {
            assertThat(keys(60, 120, cut)).containsSequence(cut - 1, cut).hasSizeLessThan(53);
        }
    }

    @Test
    void aSuddenChangeIsAJumpAndASteadyOneIsNot() {
        NativeLibraries.load();
        KeyFrames detector = new KeyFrames();

        Stream<Boolean> jumps = Stream.of(0, 5, 14, 24, 100, 110)
                .map(level -> detector.isJump(new Grey(1, 1, new byte[] {level.byteValue()})));

        assertThat(jumps).containsExactly(true, false, false, false, true, false);
    }
}
