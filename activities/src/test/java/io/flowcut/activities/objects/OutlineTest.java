package io.flowcut.activities.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OutlineTest {
    private static Rle mask(int width, int height, Inside inside) {
        BinaryMask mask = BinaryMask.empty(width, height);
        for (int y = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                mask.pixels()[y * width + x] = (byte) (inside.test(x, y) ? 1 : 0);
            }
        }
        return Rle.encode(mask);
    }

    private interface Inside {
        boolean test(int x, int y);
    }

    private static boolean disc(int x, int y, double centreX, double centreY, double radius) {
        return Math.hypot(x + 0.5 - centreX, y + 0.5 - centreY) < radius;
    }

    private static double area(double[] polygon) {
        double twice = 0;
        for (int i = 0; i < polygon.length; i += 2) {
            int next = (i + 2) % polygon.length;
            twice += polygon[i] * polygon[next + 1] - polygon[next] * polygon[i + 1];
        }
        return twice / 2;
    }

    @Test
    void aRectangleHasFewCornersAndItsArea() {
        double[] polygon = Outline.of(mask(100, 80, (x, y) -> x >= 10 && x < 60 && y >= 20 && y < 50));
        assertThat(polygon.length / 2).isLessThanOrEqualTo(8);
        assertThat(area(polygon)).isBetween(1450.0, 1500.0);
    }

    @Test
    void partsAndHolesAreOnePolygonThatFillsTheMask() {
        Rle mask = mask(
                200,
                120,
                (x, y) -> disc(x, y, 60, 60, 40) && !disc(x, y, 50, 60, 15)
                        || disc(x, y, 150, 40, 20) && !disc(x, y, 150, 40, 6)
                        || disc(x, y, 160, 95, 12));
        double[] polygon = Outline.of(mask);
        Rle filled = Polygons.rasterize(List.of(polygon), 200, 120);
        assertThat(filled.iou(mask)).isGreaterThan(0.96);
        assertThat(area(polygon)).isBetween(0.97 * mask.area(), 1.03 * mask.area());
        assertThat(polygon.length / 2).isLessThan(120);
    }

    @Test
    void aMaskOfAPixelOrOfTheWholeFrameHasAPolygon() {
        Rle pixel = mask(9, 9, (x, y) -> x == 4 && y == 7);
        assertThat(Polygons.rasterize(List.of(Outline.of(pixel)), 9, 9)).isEqualTo(pixel);
        Rle whole = mask(9, 7, (x, y) -> true);
        assertThat(area(Outline.of(whole))).isBetween(55.0, 63.0);
    }

    @Test
    void noiseOfAnyShapeIsFollowedToItsEnd() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Rle mask = mask(12, 10, (x, y) -> random.nextInt(3) == 0 || x == 5 && y == 5);
            double[] polygon = Outline.of(mask);
            assertThat(polygon.length)
                    .as("seed %d", seed)
                    .isGreaterThanOrEqualTo(6)
                    .isEven();
        }
    }
}
