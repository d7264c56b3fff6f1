package io.flowcut.activities.shots;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.flow.FlowPair;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShotChangesTest {
    /** The shots of a video whose frames have one lightness each. */
    private static List<Integer> shots(int... lightness) {
        ShotChanges changes = new ShotChanges();
        for (int value : lightness) {
            float[] colours = new float[4 * FrameTokens.CHANNELS];
            for (int i = 0; i < colours.length; i += FrameTokens.CHANNELS) {
                colours[i] = value;
            }
            changes.add(FlowPair.NONE, new FrameTokens(2, 2, colours, new float[4], new float[0], new float[0]));
        }
        return changes.finish();
    }

    @Test
    void aShotBeginsWhereAnotherPictureDoesAndStays() {
        assertThat(shots(20, 21, 20, 20, 21, 70, 70, 71, 70, 70, 30, 30, 31)).containsExactly(0, 5, 10);
        assertThat(shots(20)).containsExactly(0);
    }

    @Test
    void aFlashAndAFadeAreNoCuts() {
        assertThat(shots(20, 21, 20, 20, 90, 20, 21, 20, 20)).containsExactly(0);
        assertThat(shots(20, 25, 30, 35, 40, 45, 50, 55, 60)).containsExactly(0);
    }
}
