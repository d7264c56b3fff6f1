package io.flowcut.activities.segment.crf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.segment.crf.Crf.RefinedMask;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.Npy;
import io.flowcut.workflows.config.CrfConfig;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DenseCrfTest {
    static Stream<String> cases() throws IOException {
        return Files.readAllLines(Golden.folder("crf").resolve("cases.txt")).stream()
                .filter(line -> !line.isBlank());
    }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReferenceOnGoldenData(String line) throws IOException {
        Path folder = Golden.folder("crf");
        String name = line.split(" ")[0];
        String number = line.split(" ")[1];
        RgbImage image = image(folder.resolve(name + ".png"));
        BinaryMask mask = mask(folder.resolve(name + ".mask" + number + ".png"));
        BinaryMask expected = mask(folder.resolve(name + ".labels" + number + ".png"));
        double[] probability =
                Npy.read(folder.resolve(name + ".q" + number + ".npy")).values();

        RefinedMask refined = new DenseCrf(config(image.width(), 7, 50, 5, 10), Double.POSITIVE_INFINITY)
                .process(image, List.of(mask))
                .get(0);

        byte[] labels = labels(refined).pixels();
        int different = 0;
        double worst = 0;
        double sum = 0;
        for (int i = 0; i < probability.length; i++) {
            different += labels[i] ^ expected.pixels()[i];
            double difference = Math.abs(refined.probability()[i] - probability[i]);
            worst = Math.max(worst, difference);
            sum += difference;
        }
        // 99% of the labels is what is asked for; measured: none differs, q by 2.4e-4 at most and 7e-7 on average.
        assertThat(different).isLessThanOrEqualTo(probability.length / 100_000);
        assertThat(worst).isLessThan(1e-3);
        assertThat(sum / probability.length).isLessThan(1e-6);
    }

    /** Expected values by the reference, see make_normalisations.py beside them. */
    @Test
    void normalisesAsTheReferenceDoes() throws Exception {
        Path folder = Path.of(DenseCrfTest.class.getResource("/crf/picture.png").toURI())
                .getParent();

        float[] probability = new DenseCrf(config(48, 1.5, 20, 13, 2.5), Double.POSITIVE_INFINITY)
                .process(image(folder.resolve("picture.png")), List.of(mask(folder.resolve("mask.png"))))
                .get(0)
                .probability();

        double[] expected = Npy.read(folder.resolve("symmetric.npy")).values();
        for (int i = 0; i < expected.length; i++) {
            assertThat((double) probability[i]).isCloseTo(expected[i], within(5e-4));
        }
    }

    /** Spatial deviations of 3 and {@code far} pixels in an image of this width, its longer side. */
    private static CrfConfig config(int width, double nearWeight, double far, double colour, double farWeight) {
        double scale = (double) DenseCrf.REFERENCE_SIDE / width;
        return new CrfConfig(true, 10, 0.9, 3 * scale, nearWeight, far * scale, colour, farWeight, 0.5, 1280, 0.2);
    }

    @ParameterizedTest
    @CsvSource({"1,1", "1,37", "37,1", "2,3", "33,65", "101,47", "128,96"})
    void givesProbabilitiesForImagesOfAnySize(int width, int height) {
        Random random = new Random(width * 1000 + height);
        RgbImage image = image(random, width, height);

        List<RefinedMask> refined = new DenseCrf(CrfConfig.DEFAULT, Double.POSITIVE_INFINITY)
                .process(image, List.of(blob(random, width, height), blob(random, width, height)));

        for (RefinedMask mask : refined) {
            assertThat(mask.agreement()).isBetween(0.0, 1.0);
            for (float q : mask.probability()) {
                assertThat(q).isBetween(0f, 1f);
            }
        }
    }

    @Test
    void aMaskIsRefinedByWhatIsNearIt() {
        int width = 300;
        int height = 200;
        byte[] pixels = new byte[3 * width * height];
        byte[] given = new byte[width * height];
        for (int i = 0; i < given.length; i++) {
            int x = i % width;
            int y = i / width;
            Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) (x >= 60 && x < 120 && y >= 50 && y < 110 ? 200 : 60));
            given[i] = (byte) (x >= 65 && x < 124 && y >= 53 && y < 112 ? 1 : 0);
        }
        RgbImage image = new RgbImage(width, height, pixels);
        List<BinaryMask> masks = List.of(new BinaryMask(width, height, given));

        RefinedMask near =
                new DenseCrf(CrfConfig.DEFAULT, 1.5).process(image, masks).get(0);

        RefinedMask everywhere = new DenseCrf(CrfConfig.DEFAULT, Double.POSITIVE_INFINITY)
                .process(image, masks)
                .get(0);
        // It ends when next to no label changes.
        byte[] nearLabels = labels(near).pixels();
        byte[] allLabels = labels(everywhere).pixels();
        int other = 0;
        for (int i = 0; i < given.length; i++) {
            other += nearLabels[i] ^ allLabels[i];
        }
        assertThat(other).isLessThan(given.length / 1000);
        assertThat(labels(everywhere).area()).isEqualTo(60 * 60);
        assertThat(near.probability()[width * height - 1]).isZero();
        assertThat(everywhere.probability()[width * height - 1]).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 7, 16})
    void refinesManyMasksAsItDoesEachAlone(int count) {
        Random random = new Random(count);
        RgbImage image = image(random, 53, 41);
        List<BinaryMask> masks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            masks.add(blob(random, 53, 41));
        }
        DenseCrf crf = new DenseCrf(CrfConfig.DEFAULT, Double.POSITIVE_INFINITY);

        List<RefinedMask> together = crf.process(image, masks);

        assertThat(together).hasSize(count);
        for (int i = 0; i < count; i++) {
            RefinedMask alone = crf.process(image, List.of(masks.get(i))).get(0);
            assertThat(together.get(i).probability()).isEqualTo(alone.probability());
        }
    }

    @Test
    void keepsNothingOfEarlierImages() {
        Random random = new Random(5);
        RgbImage image = image(random, 40, 30);
        BinaryMask mask = blob(random, 40, 30);
        float[] fresh = new DenseCrf(CrfConfig.DEFAULT, Double.POSITIVE_INFINITY)
                .process(image, List.of(mask))
                .get(0)
                .probability();
        DenseCrf used = new DenseCrf(CrfConfig.DEFAULT, Double.POSITIVE_INFINITY);
        used.process(image(random, 70, 50), List.of(blob(random, 70, 50), blob(random, 70, 50)));
        used.process(image(random, 40, 30), List.of(blob(random, 40, 30)));

        assertThat(used.process(image, List.of(mask)).get(0).probability()).isEqualTo(fresh);
    }

    @Test
    void keepsEmptyAndFullMasks() {
        RgbImage image = image(new Random(6), 64, 64);
        BinaryMask empty = BinaryMask.empty(64, 64);
        byte[] all = new byte[64 * 64];
        Arrays.fill(all, (byte) 1);

        List<RefinedMask> refined = new DenseCrf(CrfConfig.DEFAULT, Double.POSITIVE_INFINITY)
                .process(image, List.of(empty, new BinaryMask(64, 64, all)));

        assertThat(labels(refined.get(0)).area()).isZero();
        assertThat(refined.get(0).agreement()).isEqualTo(1);
        assertThat(labels(refined.get(1)).pixels()).isEqualTo(all);
        assertThat(refined.get(1).agreement()).isEqualTo(1);
    }

    @Test
    void movesTheBorderOfAMaskToTheBorderOfTheObject() {
        int width = 80;
        byte[] pixels = new byte[3 * width * 60];
        byte[] truth = new byte[width * 60];
        byte[] given = new byte[width * 60];
        for (int i = 0; i < truth.length; i++) {
            int x = i % width;
            int y = i / width;
            truth[i] = (byte) (x >= 24 && x < 56 && y >= 16 && y < 44 ? 1 : 0);
            given[i] = (byte) (x >= 27 && x < 59 && y >= 13 && y < 41 ? 1 : 0);
            Arrays.fill(pixels, 3 * i, 3 * i + 3, (byte) (truth[i] == 1 ? 200 : 50));
        }

        RefinedMask refined = new DenseCrf(config(width, 7, 50, 5, 10), Double.POSITIVE_INFINITY)
                .process(new RgbImage(width, 60, pixels), List.of(new BinaryMask(width, 60, given)))
                .get(0);

        assertThat(labels(refined).pixels()).isEqualTo(truth);
        assertThat(refined.agreement()).isBetween(0.6, 0.8);
    }

    @Test
    void smoothsAMaskOnAConstantImage() {
        byte[] pixels = new byte[3 * 90 * 70];
        Arrays.fill(pixels, (byte) 127);
        byte[] given = new byte[90 * 70];
        for (int i = 0; i < given.length; i++) {
            given[i] = (byte) (i % 90 < 60 ? 1 : 0);
        }
        given[35 * 90 + 20] = 0;

        RefinedMask refined = new DenseCrf(config(90, 7, 50, 5, 10), Double.POSITIVE_INFINITY)
                .process(new RgbImage(90, 70, pixels), List.of(new BinaryMask(90, 70, given)))
                .get(0);

        assertThat(labels(refined).pixels()[35 * 90 + 20]).isEqualTo((byte) 1);
        assertThat(refined.probability()).doesNotContain(Float.NaN);
    }

    @Test
    void refusesMasksThatDoNotFit() {
        RgbImage image = image(new Random(7), 8, 8);
        DenseCrf crf = new DenseCrf(CrfConfig.DEFAULT, Double.POSITIVE_INFINITY);

        assertThatThrownBy(() -> crf.process(image, List.of(BinaryMask.empty(8, 9))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("8x9");
    }

    @Test
    void computesTheHyperbolicTangent() {
        float[] values = new float[20001];
        for (int i = 0; i < values.length; i++) {
            values[i] = (i - 10000) * 0.004f;
        }
        float[] expected = values.clone();
        DenseCrf.halfTanh(values, values.length);

        for (int i = 0; i < values.length; i++) {
            assertThat((double) values[i]).isCloseTo(Math.tanh(expected[i] / 2.0), within(1e-6));
        }
    }

    /** The labels of all pixels, in one row. */
    private static BinaryMask labels(RefinedMask mask) {
        return BinaryMask.likely(mask.probability(), mask.probability().length, 1);
    }

    /** Smooth colours with noise and a few edges. */
    static RgbImage image(Random random, int width, int height) {
        byte[] pixels = new byte[3 * width * height];
        int edge = random.nextInt(width);
        for (int i = 0; i < width * height; i++) {
            int side = i % width < edge ? 40 : 140;
            for (int c = 0; c < 3; c++) {
                pixels[3 * i + c] = (byte) (side + 20 * c + i / width % 30 + random.nextInt(12));
            }
        }
        return new RgbImage(width, height, pixels);
    }

    static BinaryMask blob(Random random, int width, int height) {
        byte[] pixels = new byte[width * height];
        double x = random.nextDouble() * width;
        double y = random.nextDouble() * height;
        double radius = 1 + random.nextDouble() * Math.max(width, height) / 2;
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] = (byte) (Math.hypot(i % width - x, i / width - y) < radius ? 1 : 0);
        }
        return new BinaryMask(width, height, pixels);
    }

    static RgbImage image(Path file) throws IOException {
        BufferedImage read = ImageIO.read(file.toFile());
        byte[] pixels = new byte[3 * read.getWidth() * read.getHeight()];
        for (int i = 0; i < pixels.length / 3; i++) {
            int rgb = read.getRGB(i % read.getWidth(), i / read.getWidth());
            pixels[3 * i] = (byte) (rgb >> 16);
            pixels[3 * i + 1] = (byte) (rgb >> 8);
            pixels[3 * i + 2] = (byte) rgb;
        }
        return new RgbImage(read.getWidth(), read.getHeight(), pixels);
    }

    static BinaryMask mask(Path file) throws IOException {
        BufferedImage read = ImageIO.read(file.toFile());
        byte[] pixels = new byte[read.getWidth() * read.getHeight()];
        for (int i = 0; i < pixels.length; i++) {
            pixels[i] = (byte) (read.getRaster().getSample(i % read.getWidth(), i / read.getWidth(), 0) > 0 ? 1 : 0);
        }
        return new BinaryMask(read.getWidth(), read.getHeight(), pixels);
    }
}
