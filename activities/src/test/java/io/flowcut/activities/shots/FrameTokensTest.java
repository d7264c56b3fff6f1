package io.flowcut.activities.shots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.propose.foreground.PannedShot;
import io.flowcut.workflows.error.FlowCutException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class FrameTokensTest {
    private static final FrameTokens TOKENS = new FrameTokens(
            1,
            2,
            new float[] {0, -100, 90, 0, 100, 100, -100, 30},
            new float[] {-1, 0.5f},
            new float[] {0.2f, 1},
            new float[] {-9, 36, 0, -6, 3, 0, 45, 5.5f, 1, -3});

    @Test
    void comeBackFromTheirRecordToWithinHalfAStep() {
        FrameTokens back = FrameTokens.decode(TOKENS.encode());
        assertThat(back.rows()).isEqualTo(1);
        assertThat(back.columns()).isEqualTo(2);
        assertThat(back.colours()).containsExactly(TOKENS.colours(), within(0.51f));
        assertThat(back.support()).containsExactly(TOKENS.support(), within(0.005f));
        assertThat(back.objectness()).containsExactly(TOKENS.objectness(), within(0.002f));
        assertThat(back.embeddings()).containsExactly(TOKENS.embeddings(), within(0.13f));
    }

    @Test
    void refuseWhatIsNoRecord() {
        byte[] record = TOKENS.encode();
        assertThatThrownBy(() -> FrameTokens.decode(Arrays.copyOf(record, 9))).isInstanceOf(FlowCutException.class);
        assertThatThrownBy(() -> FrameTokens.decode(new byte[40])).isInstanceOf(FlowCutException.class);
    }

    @Test
    void showTheColoursOfTheImageAndWhereFlowExplainsMoreThanTheCamera() {
        PannedShot shot = new PannedShot(2, 80, 83, 86);
        FrameTokens tokens = shot.tokens().get(1);
        double[] support = shot.means(1, tokens.support(), tokens.rows(), tokens.columns());
        assertThat(support[0]).isGreaterThan(0.3);
        assertThat(support[1]).isLessThan(0.1);
        float[] b = new float[tokens.support().length];
        for (int i = 0; i < b.length; i++) {
            b[i] = tokens.colours()[FrameTokens.CHANNELS * i + 2];
        }
        double[] yellow = shot.means(1, b, tokens.rows(), tokens.columns());
        assertThat(yellow[0]).isGreaterThan(yellow[1] + 20);
    }
}
