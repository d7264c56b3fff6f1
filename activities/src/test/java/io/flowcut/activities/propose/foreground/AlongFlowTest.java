package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.flow.FlowField;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The middle frame alone says where a square is that moves. */
class AlongFlowTest {
    private static final PannedShot SHOT = new PannedShot(2, 60, 70, 80, 90, 100);

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    /** By frame, the mean of what is carried to the square and to the ground. */
    private static double[][] carried(float fading, float own) {
        FlowField grid = SHOT.cells().get(0).forward().orElseThrow();
        float[] square = SHOT.plane(2, grid.height(), grid.width());
        float[][] carried = new AlongFlow(SHOT.cells()).carry(t -> t == 2 ? square : new float[0], fading, own);
        double[][] means = new double[carried.length][];
        for (int t = 0; t < means.length; t++) {
            means[t] = SHOT.means(t, carried[t], grid.height(), grid.width());
        }
        return means;
    }

    @Test
    void whatOneFrameSaysFollowsTheObjectToAllOthers() {
        for (double[] frame : carried(0.85f, 1)) {
            assertThat(frame[0]).isGreaterThan(0.8);
            assertThat(frame[1]).isLessThan(-0.8);
        }
    }

    @Test
    void itFadesOnTheWay() {
        double[][] means = carried(0.3f, 1);
        assertThat(means[3][0]).isBetween(0.5, 0.6);
        assertThat(means[4][0]).isBetween(0.14, 0.18);
    }

    @Test
    void aFrameCanBeAskedWhatTheOthersAloneSay() {
        assertThat(carried(0.85f, 0)[2]).containsExactly(0, 0);
    }
}
