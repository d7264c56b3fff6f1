package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.workflows.config.InstancesConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A square that moves, and a corner of the image that is no part of it. */
class TokenScoresTest {
    private static final PannedShot SHOT = new PannedShot(2, 80, 83, 86, 86, 86, 86);

    private static boolean isCorner(double x, double y) {
        return x < 0.25 && y < 0.3;
    }

    /**
     * The mean of the square and of the corner in the last frame.
     *
     * @param motion evidence in the square and in the corner
     * @param look how much the square and the corner look like an object in the first frame; empty: nothing was asked
     */
    private static double[] means(float[] motion, float... look) {
        List<FrameTokens> tokens = new ArrayList<>(SHOT.tokens());
        FrameTokens first = tokens.get(0);
        float[][] moving = new float[SHOT.frames()][];
        for (int t = 0; t < moving.length; t++) {
            moving[t] = places(first, t, motion);
        }
        if (look.length > 0) {
            tokens.set(
                    0,
                    new FrameTokens(
                            first.rows(),
                            first.columns(),
                            first.colours(),
                            first.support(),
                            places(first, 0, look),
                            new float[0]));
        }
        float[][] objects = TokenScores.combined(moving, tokens, InstancesConfig.DEFAULT);
        int last = moving.length - 1;
        double square = SHOT.means(last, objects[last], first.rows(), first.columns())[0];
        double sum = 0;
        int count = 0;
        for (int i = 0; i < objects[last].length; i++) {
            if (isCorner(x(first, i), y(first, i))) {
                sum += objects[last][i];
                count++;
            }
        }
        return new double[] {square, sum / count};
    }

    private static double x(FrameTokens grid, int token) {
        return (token % grid.columns() + 0.5) / grid.columns();
    }

    private static double y(FrameTokens grid, int token) {
        return (token / grid.columns() + 0.5) / grid.rows();
    }

    private static float[] places(FrameTokens grid, int frame, float[] squareAndCorner) {
        float[] values = new float[grid.rows() * grid.columns()];
        for (int i = 0; i < values.length; i++) {
            if (SHOT.covers(frame, x(grid, i), y(grid, i))) {
                values[i] = squareAndCorner[0];
            } else if (isCorner(x(grid, i), y(grid, i))) {
                values[i] = squareAndCorner[1];
            }
        }
        return values;
    }

    @Test
    void motionWithLowObjectnessCountsLessThanMotionWithHighObjectness() {
        float[] bothMove = {1, 1};
        double[] byMotion = means(bothMove);
        assertThat(byMotion[1]).isGreaterThan(0.7 * byMotion[0]);
        double[] byBoth = means(bothMove, 1, 0);
        assertThat(byBoth[1]).isLessThan(0.9 * byBoth[0]);
    }

    @Test
    void aStillRegionWithHighObjectnessIsAnObjectBesideAMovingOne() {
        float[] squareMoves = {1, 0};
        assertThat(means(squareMoves)[1]).isLessThan(0.1);
        assertThat(means(squareMoves, 1, 1)[1]).isGreaterThan(0.25);
    }

    @Test
    void aPartThatMovesLittleIsFoundByItsObjectness() {
        float[] little = {1, 0.2f};
        assertThat(means(little, 1, 1)[1]).isGreaterThan(1.5 * means(little)[1]);
    }
}
