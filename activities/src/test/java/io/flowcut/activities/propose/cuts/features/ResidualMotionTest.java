package io.flowcut.activities.propose.cuts.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.propose.cuts.features.MovingScene.Box;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResidualMotionTest {
    private static final int ROWS = 30;
    private static final int COLUMNS = 54;
    /** Tokens 10 to 17 down and 20 to 27 across; (-7, 4) against the camera. */
    private static final MovingScene SQUARE = new MovingScene(432, 240, 3, -1, new Box(160, 80, 64, 64, -4, 3));

    private static float[] moving(FlowPair flow) {
        return ResidualMotion.of(flow, ROWS, COLUMNS);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void findsASquareThatMovesAgainstTheCamera(boolean previous, boolean next) {
        float[] moving = moving(SQUARE.flow(previous, next));
        for (int token = 0; token < moving.length; token++) {
            int row = token / COLUMNS;
            int column = token % COLUMNS;
            boolean square = row >= 10 && row < 18 && column >= 20 && column < 28;
            assertThat(moving[token]).as("token %d, %d", row, column).isEqualTo(square ? 1 : 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "3, -1", "-9, 6"})
    void findsNothingWhereOnlyTheCameraMoves(int dx, int dy) {
        assertThat(moving(new MovingScene(432, 240, dx, dy).flow(true, true))).containsOnly(0);
    }

    @Test
    void motionToOneSideOnlyIsNoMotion() {
        FlowPair flow = SQUARE.flow(true, true);
        FlowPair stopped = new MovingScene(432, 240, 3, -1, new Box(160, 80, 64, 64, 3, -1)).flow(true, false);
        assertThat(moving(new FlowPair(flow.forward(), stopped.backward()))[14 * COLUMNS + 24])
                .isZero();
    }
}
