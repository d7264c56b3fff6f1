package io.flowcut.activities.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.Npy;
import io.flowcut.activities.testing.TestImages;
import io.flowcut.workflows.config.FlowConfig;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.bytedeco.javacpp.Pointer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DisFlowTest {
    private static final FlowConfig CONFIG = new FlowConfig(FlowConfig.DIS, 1, 854);

    /**
     * The golden fields are by OpenCV 5.0 with several threads; 4.13 on one thread differs where the image has no
     * texture: 0.005, 0.010 and 0.005 pixels in the mean were measured.
     */
    @ParameterizedTest
    @CsvSource({"8b4f6d1186, 0.03", "bmx-trees, 0.03", "judo, 0.03"})
    void staysCloseToTheGoldenFlow(String name, double tolerance) {
        Path folder = Golden.folder("flow");
        Npy golden = Npy.read(folder.resolve(name + ".flow.npy"));
        try (DisFlow dis = new DisFlow(CONFIG)) {
            FlowField field = dis.estimate(
                    TestImages.read(folder.resolve(name + ".a.png")), TestImages.read(folder.resolve(name + ".b.png")));
            assertThat(field.height()).isEqualTo(golden.shape()[0]);
            assertThat(field.width()).isEqualTo(golden.shape()[1]);
            double difference = 0;
            float[] vectors = field.vectors();
            for (int i = 0; i < vectors.length; i += 2) {
                difference += Math.hypot(vectors[i] - golden.values()[i], vectors[i + 1] - golden.values()[i + 1]);
            }
            difference /= vectors.length / 2;
            System.out.println("DIS against golden " + name + ": mean end-point difference " + difference + " px");
            assertThat(difference).isLessThan(tolerance);
        }
    }

    @ParameterizedTest
    @CsvSource({"64, 64", "65, 97", "16, 16", "17, 16", "300, 16", "16, 300", "33, 31", "854, 480"})
    void findsATranslation(int width, int height) {
        RgbImage from = TestImages.moving(width, height, 0, 1.5, -1);
        RgbImage to = TestImages.moving(width, height, 1, 1.5, -1);
        try (DisFlow dis = new DisFlow(CONFIG)) {
            FlowField field = dis.estimate(from, to);
            assertThat(field.width()).isEqualTo(width);
            assertThat(field.height()).isEqualTo(height);
            double error = 0;
            float[] vectors = field.vectors();
            for (int i = 0; i < vectors.length; i += 2) {
                assertThat(vectors[i]).isFinite();
                error += Math.hypot(vectors[i] - 1.5, vectors[i + 1] + 1);
            }
            assertThat(error / (vectors.length / 2)).isLessThan(Math.min(width, height) < 64 ? 1.0 : 0.2);
        }
    }

    @Test
    void reducesLargeImagesAndGivesVectorsOfTheReducedField() {
        try (DisFlow dis = new DisFlow(new FlowConfig("dis", 1, 200))) {
            FlowField field = dis.estimate(TestImages.moving(400, 300, 0, 4, 0), TestImages.moving(400, 300, 1, 4, 0));
            assertThat(field.width()).isEqualTo(200);
            assertThat(field.height()).isEqualTo(150);
            double mean = 0;
            for (int i = 0; i < field.vectors().length; i += 2) {
                mean += field.vectors()[i];
            }
            assertThat(mean / (200 * 150)).isBetween(1.7, 2.3);
        }
    }

    @Test
    void anElongatedImageIsReducedToOneThatStillHasFlow() {
        try (DisFlow dis = new DisFlow(new FlowConfig("dis", 1, 64))) {
            FlowField field = dis.estimate(TestImages.moving(4096, 64, 0, 4, 0), TestImages.moving(4096, 64, 1, 4, 0));
            assertThat(field.width()).isEqualTo(64);
            assertThat(field.height()).isEqualTo(1);
        }
    }

    @Test
    void anEarlierEstimateDoesNotLeakIntoTheNext() {
        RgbImage a = TestImages.moving(128, 96, 0, 3, 1);
        RgbImage b = TestImages.moving(128, 96, 1, 3, 1);
        RgbImage c = TestImages.moving(128, 96, 5, 3, 1);
        try (DisFlow used = new DisFlow(CONFIG);
                DisFlow fresh = new DisFlow(CONFIG)) {
            used.estimate(c, a);
            assertThat(used.estimate(a, b).vectors())
                    .isEqualTo(fresh.estimate(a, b).vectors());
        }
    }

    /** What a network of small images needs: borders of motion within a few pixels. */
    @Test
    void theFineOneFindsTheBordersOfSmallThingsWhereMediumBlursThem() {
        int left = 60;
        int top = 35;
        int side = 26;
        RgbImage ground = noise(160, 96, 1);
        RgbImage thing = noise(side, side, 2);
        RgbImage from = pasted(ground, thing, left, top);
        RgbImage to = pasted(ground, thing, left + 2, top - 1);
        try (DisFlow medium = new DisFlow(CONFIG);
                DisFlow fine = DisFlow.fine(CONFIG)) {
            double coarse = wrong(medium.estimate(from, to), left, top, side);
            double close = wrong(fine.estimate(from, to), left, top, side);
            System.out.println("pixels on the wrong side of a border of motion: medium " + coarse + ", fine " + close);
            assertThat(close).isLessThan(0.7 * coarse);
            assertThat(fine.identity()).isNotEqualTo(medium.identity());
        }
    }

    /** Grey noise, smoothed over 3x3 pixels. */
    private static RgbImage noise(int width, int height, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int[] values = random.ints((long) width * height, 0, 256).toArray();
        byte[] pixels = new byte[3 * width * height];
        for (int i = 0; i < width * height; i++) {
            int sum = 0;
            for (int k = 0; k < 9; k++) {
                int x = Math.floorMod(i % width + k % 3 - 1, width);
                int y = Math.floorMod(i / width + k / 3 - 1, height);
                sum += values[y * width + x];
            }
            Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) (sum / 9));
        }
        return new RgbImage(width, height, pixels);
    }

    private static RgbImage pasted(RgbImage ground, RgbImage thing, int left, int top) {
        byte[] pixels = ground.pixels().clone();
        for (int y = 0; y < thing.height(); y++) {
            System.arraycopy(
                    thing.pixels(),
                    3 * y * thing.width(),
                    pixels,
                    3 * ((top + y) * ground.width() + left),
                    3 * thing.width());
        }
        return new RgbImage(ground.width(), ground.height(), pixels);
    }

    /** Pixels whose vector is nearer to the motion of what they do not belong to. */
    private static int wrong(FlowField field, int left, int top, int side) {
        int wrong = 0;
        for (int i = 0; i < field.width() * field.height(); i++) {
            int x = i % field.width() - left;
            int y = i / field.width() - top;
            boolean inside = x >= 0 && x < side && y >= 0 && y < side;
            boolean moves = Math.hypot(field.vectors()[2 * i], field.vectors()[2 * i + 1]) > Math.hypot(2, 1) / 2;
            wrong += inside == moves ? 0 : 1;
        }
        return wrong;
    }

    @Test
    void refusesImagesOfDifferentSize() {
        try (DisFlow dis = new DisFlow(CONFIG)) {
            assertThatThrownBy(
                            () -> dis.estimate(TestImages.moving(64, 64, 0, 0, 0), TestImages.moving(64, 65, 0, 0, 0)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("64x65");
        }
    }

    @Test
    void nativeMemoryDoesNotGrowWithTheNumberOfPairs() {
        RgbImage a = TestImages.moving(640, 480, 0, 2, 1);
        RgbImage b = TestImages.moving(640, 480, 1, 2, 1);
        try (DisFlow dis = new DisFlow(CONFIG)) {
            dis.estimate(a, b);
            long before = Pointer.totalBytes();
            for (int i = 0; i < 10; i++) {
                dis.estimate(a, b);
            }
            assertThat(Pointer.totalBytes()).isLessThanOrEqualTo(before + 4096);
        }
    }
}
