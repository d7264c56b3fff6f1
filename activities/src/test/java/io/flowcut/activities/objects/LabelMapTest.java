package io.flowcut.activities.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabelMapTest {
    @ParameterizedTest
    @CsvSource({"1, 1, false", "1, 9, false", "9, 1, true", "37, 23, false", "37, 23, true"})
    void theMaskOfALabelHasExactlyItsPixels(int width, int height, boolean deep) {
        int[] labels = deep ? new int[] {0, 1, 256, 257, LabelMap.DEEP_VOID} : new int[] {0, 1, 200, LabelMap.VOID};
        Random random = new Random(1);
        LabelMap map = LabelMap.of(
                width, height, deep, i -> labels[random.nextInt(4) == 0 ? random.nextInt(labels.length) : 1]);

        for (int label : labels) {
            BinaryMask pixels = BinaryMask.empty(width, height);
            IntStream.range(0, width * height)
                    .filter(i -> map.label(i) == label)
                    .forEach(i -> pixels.pixels()[i] = 1);
            Rle expected = Rle.encode(pixels);
            boolean object = label != 0 && label != map.voidLabel() && expected.area() > 0;

            assertThat(map.mask(label)).isEqualTo(expected);
            assertThat(map.objects().get(label)).isEqualTo(object ? expected : null);
        }
    }
}
