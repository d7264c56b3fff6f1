package io.flowcut.activities.outline;

import static io.flowcut.activities.outline.HintsTest.rectangle;
import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import java.util.List;
import org.junit.jupiter.api.Test;

class ViewTest {
    @Test
    void neighboursShareAViewAndASmallThingHasItsOwn() {
        Rle one = rectangle(20, 20, 40, 60);
        Rle ball = rectangle(62, 50, 66, 54);
        Rle other = rectangle(40, 20, 60, 60);
        assertThat(View.of(List.of(one, ball, other)))
                .containsExactly(
                        new View(new Box(10, 10, 60, 60), List.of(one, other)),
                        new View(new Box(60, 48, 8, 8), List.of(ball)));
    }

    @Test
    void aViewStaysInsideTheFrame() {
        int side = Hints.SIDE;
        assertThat(View.around(rectangle(0, side - 20, 20, side))).isEqualTo(new Box(0, side - 30, 30, 30));
        assertThat(View.around(rectangle(0, 0, side, side))).isEqualTo(new Box(0, 0, side, side));
    }
}
