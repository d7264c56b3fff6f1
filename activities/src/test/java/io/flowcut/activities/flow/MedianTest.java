package io.flowcut.activities.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MedianTest {
    @Test
    void ofAnEvenNumberIsTheMeanOfTheMiddleTwo() {
        assertThat(Median.of(7)).isEqualTo(7);
        assertThat(Median.of(5, 1, 2)).isEqualTo(2);
        assertThat(Median.of(9, 1, 4, 2)).isEqualTo(3);
    }

    @Test
    void isWhatSortingWouldFindAlsoWhereNumbersAreMissing() {
        Random random = new Random(1);
        for (int length = 1; length < 200; length++) {
            double[] values = new double[length];
            for (int i = 0; i < length; i++) {
                values[i] = random.nextInt(9) == 0 ? Double.NaN : random.nextInt(length);
            }
            double[] sorted = values.clone();
            Arrays.sort(sorted);
            if (Double.isNaN(sorted[length / 2])) {
                continue;
            }
            double middle = length % 2 == 1 ? sorted[length / 2] : (sorted[length / 2 - 1] + sorted[length / 2]) / 2;
            assertThat(Median.of(values)).isEqualTo(middle);
        }
    }
}
