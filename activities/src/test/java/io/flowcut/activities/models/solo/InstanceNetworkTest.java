package io.flowcut.activities.models.solo;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.TestImages;
import java.util.List;
import org.junit.jupiter.api.Test;

class InstanceNetworkTest {
    /** The same frame four times, so that nothing but their places tells the objects apart. */
    @Test
    void fourSmallCopiesOfASubjectAreFourInstances() {
        NativeLibraries.load();
        byte[] small = PlaneFilter.pixels(
                TestImages.read(Golden.shared().resolve("data/davis/JPEGImages/480p/hike/00030.jpg")), 320, 180);
        byte[] four = new byte[4 * small.length];
        for (int y = 0; y < 360; y++) {
            for (int half = 0; half < 2; half++) {
                System.arraycopy(small, y % 180 * 960, four, (2 * y + half) * 960, 960);
            }
        }
        InstanceNetwork network = new InstanceNetwork(Runtimes.CPU, Runtimes.OBJECTNESS);
        RgbImage image = new RgbImage(640, 360, four);
        List<FrameObject> found = network.detect(image, 22, 40, 0.5);
        assertThat(found)
                .extracting(one ->
                        one.mask().box().left() / 320 + 2 * (one.mask().box().top() / 180))
                .containsExactlyInAnyOrder(0, 1, 2, 3);
        assertThat(network.detect(new RgbImage(640, 360, new byte[four.length]), 22, 40, 0.5))
                .isEmpty();
    }
}
