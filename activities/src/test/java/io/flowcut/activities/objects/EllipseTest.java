package io.flowcut.activities.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.workflows.video.Box;
import java.util.List;
import org.junit.jupiter.api.Test;

class EllipseTest {
    private static Rle steps(int width) {
        return Rle.union(List.of(
                Rle.ofBox(new Box(width, 2, width, 6), 40, 20), Rle.ofBox(new Box(2 * width, 6, width, 6), 40, 20)));
    }

    @Test
    void aSquareHasNoOrientation() {
        assertThat(Ellipse.of(Rle.ofBox(new Box(7, 3, 9, 9), 40, 20)).degrees()).isNaN();
    }

    @Test
    void widePixelsGiveTheEllipseOfTheMaskAsItIsShown() {
        Ellipse stretched = Ellipse.of(steps(4)).scaled(2, 1);
        Ellipse shown = Ellipse.of(steps(8));
        assertThat(new double[] {stretched.x(), stretched.y(), stretched.major(), stretched.minor(), stretched.degrees()
                })
                .containsExactly(new double[] {16, 7, shown.major(), shown.minor(), shown.degrees()}, within(1e-9));
    }
}
