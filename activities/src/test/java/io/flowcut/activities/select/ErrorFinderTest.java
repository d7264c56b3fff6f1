package io.flowcut.activities.select;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.select.ClipChoice.Reason;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class ErrorFinderTest {
    private static final Box BOX = new Box(40, 20, 24, 24);

    private final ErrorFinder finder = new ErrorFinder(new Appearances(Runtimes.OBJECTNESS), 0.5);
    private int frame;

    private void see(boolean present, double... scores) {
        byte[] levels = new byte[128 * 64];
        Arrays.fill(levels, (byte) 60);
        if (present) {
            Rle.ofBox(BOX, 128, 64).paint(levels, (byte) 200);
        }
        finder.add(
                new ErrorFinder.Sample(frame++, RgbImage.ofGrey(new Plane(128, 64, levels)), Optional.empty(), false),
                DoubleStream.of(scores)
                        .mapToObj(score -> FrameObject.ofBox(BOX, 128, 64, score))
                        .toList());
    }

    @Test
    void aDetectionThatVanishesIsASignOnlyIfItsObjectStays() {
        see(true, 0.9);
        see(false);
        see(true, 0.9);
        assertThat(finder.signs()).isEmpty();

        see(true);
        assertThat(finder.signs()).extracting(ErrorSign::reason).containsExactly(Reason.UNSTEADY);
    }

    @Test
    void aScoreNearTheThresholdIsASignUnlessItRepeatsAConfidentDetection() {
        see(true, 0.95, 0.45);
        assertThat(finder.signs()).isEmpty();

        see(true, 0.55);
        assertThat(finder.signs()).extracting(ErrorSign::reason).containsExactly(Reason.UNCERTAIN);
        assertThat(ErrorSign.decode(ErrorSign.encode(finder.signs()))).isEqualTo(finder.signs());
    }
}
