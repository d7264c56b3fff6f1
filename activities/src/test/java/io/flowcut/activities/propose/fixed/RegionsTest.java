package io.flowcut.activities.propose.fixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.Plane;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionsTest {
    @ParameterizedTest
    @CsvSource({"37, 23, 0.3", "37, 23, 0.9", "1, 20, 0.5", "20, 1, 0.5"})
    void eachRegionHasTheAreaAndTheBoxOfItsPixels(int width, int height, double filled) {
        NativeLibraries.load();
        Random random = new Random(1);
        Plane mask = Plane.empty(width, height).where(pixel -> random.nextDouble() < filled);

        Regions regions = new Regions(mask);

        assertThat(regions.end()).isGreaterThan(1);
        for (int region = 0; region < regions.end(); region++) {
            int own = region;
            Plane pixels = mask.where(pixel -> regions.at(pixel) == own);
            assertThat(regions.area(region)).isEqualTo((int) pixels.sum(pixels));
            assertThat(regions.box(region)).isEqualTo(pixels.bounds());
        }
    }
}
