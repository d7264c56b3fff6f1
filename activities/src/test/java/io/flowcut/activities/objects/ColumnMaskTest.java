package io.flowcut.activities.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.workflows.video.Box;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ColumnMaskTest {
    private static final int WIDTH = 13;
    private static final int HEIGHT = 7;

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 0.5, 0.9, 1})
    void itHasThePixelsAndIntersectionsOfABoxedMaskWhereverItIsMoved(double density) {
        Random random = new Random(1);
        for (int trial = 0; trial < 20; trial++) {
            Rle one = noise(random, density);
            Rle other = noise(random, density);
            int across = random.nextInt(-WIDTH, WIDTH);
            int down = random.nextInt(-HEIGHT, HEIGHT);
            ColumnMask moved = ColumnMask.of(one).moved(across, down);
            BoxedMask expected = BoxedMask.of(one).moved(across, down);

            assertThat(moved.intersection(ColumnMask.of(other))).isEqualTo(expected.intersection(BoxedMask.of(other)));
            Box around = expected.box().grown(1, 1);
            for (int y = around.top(); y < around.bottom(); y++) {
                for (int x = around.left(); x < around.right(); x++) {
                    assertThat(moved.has(x, y)).isEqualTo(expected.has(x, y));
                }
            }
        }
    }

    private static Rle noise(Random random, double density) {
        return Rle.encode(BinaryMask.where(WIDTH, HEIGHT, pixel -> pixel == 40 || random.nextDouble() < density));
    }
}
