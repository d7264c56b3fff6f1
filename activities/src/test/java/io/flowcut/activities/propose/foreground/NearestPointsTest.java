package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NearestPointsTest {
    private static final int LENGTH = 3;

    private static double square(float[] points, int one, int other) {
        return IntStream.range(0, LENGTH)
                .mapToDouble(k -> Math.pow(points[LENGTH * one + k] - points[LENGTH * other + k], 2))
                .sum();
    }

    @Test
    void findsNearlyAlwaysWhatAComparisonWithAllFinds() {
        SplittableRandom random = new SplittableRandom(1);
        float[] points = new float[LENGTH * 2200];
        for (int i = 0; i < points.length; i++) {
            points[i] = (float) random.nextDouble(-5, 5);
        }
        NearestPoints.Search search =
                new NearestPoints(points, LENGTH, IntStream.range(0, 2000).toArray()).new Search(4);
        int exact = 0;
        for (int asked : IntStream.range(2000, 2200).toArray()) {
            double[] all = IntStream.range(0, 2000)
                    .mapToDouble(i -> square(points, asked, i))
                    .sorted()
                    .toArray();
            assertThat(search.around(asked, 100)).isEqualTo(4);
            for (int rank = 0; rank < 4; rank++) {
                double found = square(points, asked, search.which[rank]);
                assertThat(found).isBetween(all[rank], 3 * all[rank]);
                exact += found == all[rank] ? 1 : 0;
            }
        }
        assertThat(exact).isGreaterThan(720);
    }

    @Test
    void takesPointsThatAreAllTheSameAndLeavesOutWhatIsTooFar() {
        float[] points = new float[LENGTH * 501];
        points[LENGTH * 500] = 4;
        NearestPoints.Search search =
                new NearestPoints(points, LENGTH, IntStream.range(0, 500).toArray()).new Search(4);

        assertThat(search.around(7, 12)).isEqualTo(4);
        assertThat(search.around(500, 12)).isZero();
    }
}
