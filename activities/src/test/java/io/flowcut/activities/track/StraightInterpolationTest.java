package io.flowcut.activities.track;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.LabelledFrames;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StraightInterpolationTest {
    private static Rle square(int left, int side) {
        return Rle.ofBox(new Box(left, 10, side, side), 100, 50);
    }

    private static Map<Integer, Rle> between(Map<Integer, Rle> keys, Integer... shots) {
        return StraightInterpolation.between(new TreeMap<>(keys), LabelledFrames.all(10), List.of(shots));
    }

    @Test
    void anObjectMovesAndGrowsEvenlyAlsoWhereItsMasksDoNotOverlap() {
        Map<Integer, Rle> masks = between(Map.of(1, square(0, 10), 5, square(60, 30)), 0);

        assertThat(masks).containsOnlyKeys(2, 3, 4);
        assertThat(masks.get(3).iou(square(30, 20))).isGreaterThan(0.95);
    }

    @Test
    void aSinglePixelIsInterpolatedToo() {
        assertThat(between(Map.of(0, square(0, 1), 2, square(10, 1)), 0)).containsExactly(Map.entry(1, square(5, 1)));
    }

    @Test
    void nothingIsInterpolatedAcrossACutOrNextToAnEmptyMask() {
        Rle square = square(0, 10);

        assertThat(between(Map.of(0, square, 3, square, 5, square, 9, Rle.empty(100, 50)), 0, 3))
                .containsOnlyKeys(4);
    }
}
