package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.step.StepRecords;
import io.flowcut.activities.shots.FrameTokens;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MovingTokensTest {
    private static List<MovingTokens> of(List<byte[]> flow, List<byte[]> tokens) {
        return MovingTokens.of(StepRecords.open(flow), StepRecords.open(tokens), flow.size());
    }

    private static void assertThatTheSquareMoves(PannedShot shot, List<MovingTokens> moving) {
        for (int frame = 0; frame < shot.frames(); frame++) {
            MovingTokens tokens = moving.get(frame);
            double[] means = shot.means(frame, tokens.values(), tokens.rows(), tokens.columns());
            assertThat(means[0]).as("on the square of frame %d", frame).isGreaterThan(0.8);
            assertThat(means[1]).as("on the ground of frame %d", frame).isLessThan(0.1);
        }
    }

    @Test
    void whatMovesInTheChunkCountsAlsoInTheFramesInWhichItStands() {
        PannedShot shot = new PannedShot(2, 80, 83, 86, 89, 89, 89, 89, 92, 95);
        assertThatTheSquareMoves(shot, of(shot.coarseFlow(), shot.tokenRecords()));
    }

    @Test
    void nothingMovesWhereTheCameraAloneDoes() {
        PannedShot shot = new PannedShot(3, 80, 80, 80, 80);
        assertThat(of(shot.coarseFlow(), shot.tokenRecords()))
                .hasSize(4)
                .allSatisfy(frame -> assertThat(frame.values()).containsOnly(0));
    }

    @Test
    void framesBehindAHardCutAreLookedAtByThemselves() {
        PannedShot shot = new PannedShot(2, 80, 83, 86, 89, 92);
        List<byte[]> flow = new ArrayList<>(shot.coarseFlow());
        List<byte[]> tokens = new ArrayList<>(shot.tokenRecords());
        PannedShot still = new PannedShot(3, 20, 20, 20, 20, 20);
        flow.addAll(still.coarseFlow());
        for (byte[] record : still.tokenRecords()) {
            FrameTokens dark = FrameTokens.decode(record);
            for (int i = 0; i < dark.colours().length; i += FrameTokens.CHANNELS) {
                dark.colours()[i] /= 2;
            }
            tokens.add(dark.encode());
        }
        List<MovingTokens> moving = of(flow, tokens);
        assertThatTheSquareMoves(shot, moving.subList(0, 5));
        assertThat(moving.subList(5, 10))
                .allSatisfy(frame -> assertThat(frame.values()).containsOnly(0));
    }
}
