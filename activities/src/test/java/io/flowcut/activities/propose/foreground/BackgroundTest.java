package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.propose.foreground.MotionEvidence.Evidence;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BackgroundTest {
    private static final int ROWS = PannedShot.HEIGHT / Background.FINER;
    private static final int COLUMNS = PannedShot.WIDTH / Background.FINER;

    private static final int PIXELS = PannedShot.WIDTH * PannedShot.HEIGHT;

    @Test
    void findsAnObjectThatHidesWhatIsSeenAtOtherTimes() {
        PannedShot shot = new PannedShot(2, 20, 30, 40, 50, 60, 70, 80, 90, 100, 110, 120, 130, 140, 150);
        Background background = new Background(ROWS, COLUMNS);
        // Motion says little: nowhere is an object, but on the square it is a little likelier.
        float[][] objects = new float[shot.frames()][PIXELS];
        for (int frame = 0; frame < shot.frames(); frame++) {
            background.add(shot.image(frame));
            for (int i = 0; i < PIXELS; i++) {
                double across = (i % PannedShot.WIDTH + 0.5) / PannedShot.WIDTH;
                double down = (i / PannedShot.WIDTH + 0.5) / PannedShot.HEIGHT;
                objects[frame][i] = shot.covers(frame, across, down) ? 0.3f : 0.1f;
            }
        }
        List<Evidence> evidence = MotionEvidence.of(shot.cells(), shot.tokens());
        FlowField grid = shot.cells().get(0).forward().orElseThrow();
        background.process(objects, evidence, grid);
        for (int frame = 0; frame < shot.frames(); frame++) {
            double[] means = shot.means(frame, objects[frame], PannedShot.HEIGHT, PannedShot.WIDTH);
            assertThat(means[0]).as("square in frame %d", frame).isGreaterThan(0.5);
            assertThat(means[1]).as("ground in frame %d", frame).isLessThan(0.05);
        }
    }

    @Test
    void aFrameDiffersFromOthersLaidOverItWhereTheObjectIsAndNotWhereTheCameraMoved() {
        PannedShot shot = new PannedShot(2, 60, 70, 80, 90, 100);
        FlowField grid = shot.cells().get(0).forward().orElseThrow();
        List<Evidence> evidence = MotionEvidence.of(shot.cells(), shot.tokens());
        for (int other : new int[] {0, 4}) {
            float[] difference =
                    shot.background().difference(2, other, evidence, grid).orElseThrow();
            assertThat(shot.means(2, difference, PannedShot.HEIGHT, PannedShot.WIDTH)[0])
                    .isGreaterThan(10);
            // A row above the square, without the border that the other frame does not show.
            float[] above = Arrays.copyOfRange(difference, 20 * PannedShot.WIDTH + 5, 21 * PannedShot.WIDTH - 5);
            for (float ground : above) {
                assertThat(ground).isLessThan(2);
            }
        }
        assertThat(shot.background().difference(2, 5, evidence, grid)).isEmpty();
    }

    @Test
    void theBackgroundCueIsWeakWhereFramesNeverMatch() {
        Background background = new Background(ROWS, COLUMNS);
        Random random = new Random(5);
        for (int frame = 0; frame < 14; frame++) {
            byte[] blocks = new byte[3 * COLUMNS * ROWS];
            random.nextBytes(blocks);
            byte[] pixels = new byte[3 * PIXELS];
            for (int i = 0; i < pixels.length; i++) {
                int x = i / 3 % PannedShot.WIDTH / 12;
                int y = i / 3 / PannedShot.WIDTH / 12;
                pixels[i] = blocks[3 * (y * COLUMNS + x) + i % 3];
            }
            background.add(new RgbImage(PannedShot.WIDTH, PannedShot.HEIGHT, pixels));
        }
        Optional<Homography> still = Optional.of(Homography.IDENTITY);
        Evidence evidence = new Evidence(new float[0], Optional.empty(), still, still);
        FlowField grid = new FlowField(2, 1, new float[4]);
        float[][] objects = new float[14][PIXELS];
        for (float[] frame : objects) {
            Arrays.fill(frame, 0.3f);
        }
        background.process(objects, Collections.nCopies(14, evidence), grid);
        double sum = 0;
        for (float value : objects[7]) {
            sum += value / PIXELS;
        }
        assertThat(sum).isCloseTo(0.3, within(0.1));
    }
}
