package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import org.junit.jupiter.api.Test;

class ShotColoursTest {
    @Test
    void anObjectIsKnownByItsColoursInAFrameInWhichItWasNotFound() {
        NativeLibraries.load();
        PannedShot shot = new PannedShot(2, 60, 70, 80);
        int width = PannedShot.WIDTH;
        int height = PannedShot.HEIGHT;
        float[][] found = {shot.plane(0, height, width), shot.plane(1, height, width), new float[width * height]};
        float[] says = new ShotColours(shot.background().images, found, width, height).of(2);
        double[] means = shot.means(2, says, height, width);
        assertThat(means[0]).isGreaterThan(0.9);
        assertThat(means[1]).isLessThan(-0.9);
    }
}
