package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.shots.FrameTokens;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShotGraphTest {
    private static final PannedShot SHOT = new PannedShot(2, 80, 83, 86, 86, 86, 86);

    /** Spreads evidence for the square in the first frames. */
    private static float[][] spread(int framesWithEvidence) {
        List<FrameTokens> tokens = SHOT.tokens();
        int rows = tokens.get(0).rows();
        int columns = tokens.get(0).columns();
        float[][] evidence = new float[SHOT.frames()][rows * columns];
        float[][] trust = new float[SHOT.frames()][rows * columns];
        for (int t = 0; t < evidence.length; t++) {
            for (int i = 0; i < rows * columns; i++) {
                boolean square = SHOT.covers(t, (i % columns + 0.5) / columns, (i / columns + 0.5) / rows);
                evidence[t][i] = square && t < framesWithEvidence ? 1 : 0;
                trust[t][i] = 0.3f + 0.7f * evidence[t][i];
            }
        }
        return new ShotGraph(tokens).spread(evidence, trust);
    }

    @Test
    void evidenceReachesTheSameThingInFramesWithoutAny() {
        float[][] spread = spread(3);
        int last = SHOT.frames() - 1;
        FrameTokens tokens = SHOT.tokens().get(last);
        double[] means = SHOT.means(last, spread[last], tokens.rows(), tokens.columns());
        assertThat(means[0]).isGreaterThan(0.2).isGreaterThan(10 * means[1]);
        for (float[] frame : spread) {
            for (float value : frame) {
                assertThat(value).isBetween(0f, 1f);
            }
        }
    }

    @Test
    void withoutEvidenceThereIsNothingToSpread() {
        for (float[] frame : spread(0)) {
            assertThat(frame).containsOnly(0);
        }
    }
}
