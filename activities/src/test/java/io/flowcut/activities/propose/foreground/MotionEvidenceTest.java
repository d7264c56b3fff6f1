package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.propose.foreground.MotionEvidence.Evidence;
import io.flowcut.activities.shots.FrameTokens;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MotionEvidenceTest {
    /** The mean evidence on the square and on the ground in a frame. */
    private static double[] evidence(PannedShot shot, List<FrameTokens> tokens, int frame) {
        List<Evidence> evidence = MotionEvidence.of(shot.cells(), tokens);
        assertThat(evidence).hasSize(shot.frames());
        return shot.means(
                frame,
                evidence.get(frame).moving(),
                tokens.get(frame).rows(),
                tokens.get(frame).columns());
    }

    @Test
    void isWhereSomethingMovesAgainstTheCamera() {
        PannedShot shot = new PannedShot(2, 80, 83, 86, 89, 92, 95);
        for (int frame : new int[] {0, 3, 5}) {
            double[] evidence = evidence(shot, shot.tokens(), frame);
            assertThat(evidence[0]).as("square in frame %d", frame).isGreaterThan(0.6);
            assertThat(evidence[1]).as("ground in frame %d", frame).isLessThan(0.05);
        }
    }

    /** A rock close to a moving camera does. */
    @Test
    void countsLessWhereSomethingMovesAsTheGroundDoesOnlyFaster() {
        PannedShot rock = new PannedShot(4, 120, 117, 114, 111, 108, 105);
        assertThat(evidence(rock, rock.tokens(), 3)[0]).isBetween(0.1, 0.4);
        PannedShot walker = new PannedShot(4, 105, 108, 111, 114, 117, 120);
        assertThat(evidence(walker, walker.tokens(), 3)[0]).isGreaterThan(0.6);
    }

    @Test
    void isNowhereWhereTheCameraMovesAlone() {
        PannedShot shot = new PannedShot(3, 80, 80, 80, 80);
        assertThat(evidence(shot, shot.tokens(), 2)).containsOnly(0);
    }

    @Test
    void motionCountsAThirdOnAPlainSurfaceAndNothingWhereTheImagesContradictTheFlow() {
        PannedShot shot = new PannedShot(2, 80, 83, 86, 89, 92, 95);
        double full = evidence(shot, supported(shot, 1), 3)[0];
        assertThat(full).isGreaterThan(0.6);
        assertThat(evidence(shot, supported(shot, 0), 3)[0]).isCloseTo(full / 3, within(1e-3));
        assertThat(evidence(shot, supported(shot, -0.2f), 3)).containsOnly(0);
    }

    /** The tokens of a shot, all with the same support. */
    private static List<FrameTokens> supported(PannedShot shot, float support) {
        List<FrameTokens> tokens = shot.tokens();
        tokens.forEach(frame -> Arrays.fill(frame.support(), support));
        return tokens;
    }

    @Test
    void isNothingInAVideoOfOneFrame() {
        PannedShot shot = new PannedShot(2, 80);
        assertThat(shot.cells()).containsExactly(new FlowPair(Optional.empty(), Optional.empty()));
        assertThat(evidence(shot, shot.tokens(), 0)).containsOnly(0);
    }
}
