package io.flowcut.activities.shots;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.FakeProgress;
import io.flowcut.activities.flow.FlowPair;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.ToDoubleBiFunction;
import org.junit.jupiter.api.Test;

class ShotChangesTest {
    private static FrameTokens frame(int lightness) {
        float[] colours = new float[4 * FrameTokens.CHANNELS];
        for (int i = 0; i < colours.length; i += FrameTokens.CHANNELS) {
            colours[i] = lightness;
        }
        return new FrameTokens(2, 2, colours, new float[4], new float[0], new float[0]);
    }

    /** The frames that are read for a search without flow, which has to find these shots. */
    private static List<Integer> readWithoutFlow(int frames, IntUnaryOperator lightness, Integer... shots) {
        List<Integer> read = new ArrayList<>();
        IntFunction<FrameTokens> colours = t -> {
            read.add(t);
            return frame(lightness.applyAsInt(t));
        };
        assertThat(ShotChanges.withoutFlow(frames, colours, new FakeProgress(1)))
                .containsExactly(shots);
        return read;
    }

    /** The shots of a video whose frames have one lightness each. */
    private static List<Integer> shots(int... lightness) {
        ShotChanges changes = new ShotChanges();
        for (int value : lightness) {
            changes.add(FlowPair.NONE, frame(value));
        }
        return changes.finish();
    }

    @Test
    void aShotBeginsWhereAnotherImageDoesAndStays() {
        assertThat(shots(20, 21, 20, 20, 21, 70, 70, 71, 70, 70, 30, 30, 31)).containsExactly(0, 5, 10);
        assertThat(shots(20)).containsExactly(0);
    }

    @Test
    void withoutFlowACutIsFoundWhereverItLiesAmongTheSamples() {
        for (int cut = 1; cut < 30; cut++) {
            int first = cut;
            readWithoutFlow(30, t -> t < first ? 20 : 70, 0, cut);
        }
        readWithoutFlow(30, t -> t == 8 ? 90 : 20, 0);
        readWithoutFlow(1, t -> 20, 0);
    }

    @Test
    void withoutFlowAQuietVideoIsSampledAndAChangingOneIsReadInOrder() {
        assertThat(readWithoutFlow(20, t -> 20, 0)).containsExactly(0, 8, 16, 19);
        assertThat(readWithoutFlow(40, t -> 2 * t, 0).subList(2, 41)).isSorted().hasSize(39);
    }

    @Test
    void aFlashAndAFadeAreNoCuts() {
        assertThat(shots(20, 21, 20, 20, 90, 20, 21, 20, 20)).containsExactly(0);
        assertThat(shots(20, 25, 30, 35, 40, 45, 50, 55, 60)).containsExactly(0);
    }

    /** A view of a random scene, whose lightness lies around a mean. */
    private static double scene(int mean, int pan, int token) {
        return mean
                + new SplittableRandom(1000L * mean + 100_000L * (token / 24) + token % 24 + pan).nextDouble(-15, 15);
    }

    private static List<Integer> shotsOf(ToDoubleBiFunction<Integer, Integer> lightness) {
        ShotChanges changes = new ShotChanges();
        for (int t = 0; t < 60; t++) {
            float[] colours = new float[24 * 24 * FrameTokens.CHANNELS];
            for (int i = 0; i < 24 * 24; i++) {
                colours[FrameTokens.CHANNELS * i] = (float) lightness.applyAsDouble(t, i);
            }
            changes.add(FlowPair.NONE, new FrameTokens(24, 24, colours, new float[0], new float[0], new float[0]));
        }
        return changes.finish();
    }

    @Test
    void aDissolveAndAFadeThroughBlackEachBeginOneShotInTheirMiddle() {
        for (double half : new double[] {3, 6, 15}) {
            assertThat(shotsOf((t, i) -> {
                        double share = Math.clamp(0.5 + (t - 30) / half / 2, 0, 1);
                        return (1 - share) * scene(40, 0, i) + share * scene(60, 0, i);
                    }))
                    .containsExactly(0, 30);
            assertThat(shotsOf((t, i) -> Math.min(1, Math.abs(t - 30) / half) * scene(t < 30 ? 40 : 60, 0, i)))
                    .hasSize(2)
                    .last()
                    .isIn(29, 30, 31);
        }
    }

    @Test
    void aLightThatDimsAndAFlashDuringAPanBeginNoShot() {
        assertThat(shotsOf((t, i) -> Math.min(1, 0.3 + Math.abs(t - 30) / 20.0) * scene(50, 0, i)))
                .containsExactly(0);
        assertThat(shotsOf((t, i) -> scene(40, t, i) + (t / 2 == 15 ? 40 : 0))).containsExactly(0);
    }
}
