package io.flowcut.activities.propose.foreground;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.math.PairedStatsAccumulator;
import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.models.runtime.Graph;
import io.flowcut.activities.models.runtime.ImageTensor;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.runtime.Network;
import io.flowcut.activities.models.store.ModelCard;
import io.flowcut.activities.models.store.NpyArray;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.models.trained.ModelDescription;
import io.flowcut.activities.propose.motion.InstanceEmbeddings;
import io.flowcut.activities.shots.FrameTokens;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.Runtimes;
import io.flowcut.activities.testing.TestData;
import io.flowcut.activities.testing.TestImages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObjectnessNetworkTest {
    private static final int ROWS = 21;
    private static final int COLUMNS = 37;

    @BeforeAll
    static void loadLibraries() {
        NativeLibraries.load();
    }

    /** A disc with stripes before a soft ground. */
    private static RgbImage disc() {
        int width = 14 * COLUMNS;
        byte[] pixels = new byte[3 * width * 14 * ROWS];
        for (int i = 0; i < pixels.length / 3; i++) {
            int x = i % width;
            int y = i / width;
            boolean disc = (x - 300) * (x - 300) + (y - 150) * (y - 150) < 80 * 80;
            double red = disc ? 200 + 40 * Math.sin(x / 9.0) : 90 + 30 * Math.sin(y / 50.0);
            double green = disc ? 120 + 40 * Math.sin(y / 11.0) : 140 + 40 * Math.sin(x / 70.0);
            double blue = disc ? 40 : 100 + y / 4.0;
            pixels[3 * i] = (byte) (int) red;
            pixels[3 * i + 1] = (byte) (int) green;
            pixels[3 * i + 2] = (byte) (int) blue;
        }
        return new RgbImage(width, 14 * ROWS, pixels);
    }

    /** The golden features are those of Hugging Face's Dinov2Model, facebook/dinov2-small, of every seventh patch after the seventh block, each with mean 0 and variance 1. */
    @Test
    void featuresAreThoseOfDinov2AsFarAsQuantisationAllows() throws Exception {
        float[] expected = NpyArray.read(
                        Path.of(Objects.requireNonNull(ObjectnessNetworkTest.class.getResource("/objects/dinov2.npy"))
                                .toURI()))
                .values();
        ModelCard card = ShippedModel.OBJECTNESS.card();
        Tensor image = new ImageTensor(card.input()).of(List.of(disc()), 14 * ROWS, 14 * COLUMNS);
        float[] features;
        try (Network<Graph> network = Runtimes.CPU.network(ShippedModel.OBJECTNESS)) {
            features = Runtimes.run(network, List.of(image)).values();
        }
        int width = card.dimension();
        int patches = expected.length / width;
        double product = 0;
        double squares = 0;
        double expectedSquares = 0;
        for (int channel = 0; channel < width; channel++) {
            PairedStatsAccumulator both = new PairedStatsAccumulator();
            for (int patch = 0; patch < patches; patch++) {
                int place = patch / 6 * 7 * COLUMNS + patch % 6 * 7;
                both.add(features[place * width + channel], expected[patch * width + channel]);
            }
            // The network subtracts the mean token of its training footage, so only deviations can be compared.
            product += both.populationCovariance();
            squares += both.xStats().populationVariance();
            expectedSquares += both.yStats().populationVariance();
        }
        assertThat(product / Math.sqrt(squares * expectedSquares)).isGreaterThan(0.95);
    }

    @Test
    void theShippedNetworksTakeAtMost25Megabytes() {
        assertThat(ShippedModel.OBJECTNESS.read().length + ShippedModel.FUSION.read().length)
                .isLessThan(25_000_000);
    }

    @Test
    @Tag("slow")
    void descriptorsAreTheSameOnAnyNumberOfThreads() throws Exception {
        byte[] expected = Runtimes.OBJECTNESS.descriptors(disc()).values();
        try (ModelRuntime other = new ModelRuntime(Runtimes.CPU.cache(), "cpu", 5)) {
            ObjectnessNetwork network = new ObjectnessNetwork(other);
            assertThat(IntStream.range(0, 3)
                            .parallel()
                            .mapToObj(i -> network.descriptors(disc()).values()))
                    .allSatisfy(values -> assertThat(values).isEqualTo(expected));
        }
    }

    @Test
    void aModelOnTheDescriptorsOfAnEarlierReleaseHasThatReleasesTerms(@TempDir Path folder) throws IOException {
        Path model = TestData.unpackRelease("d3953f2", folder).resolve("model");
        ModelDescription released = ModelDescription.read(model);

        assertThat(released.terms()).contains("CC BY-NC 4.0");
    }

    @Test
    void aBearLooksLikeAnObjectAndTheRocksAroundItDoNot() {
        Path davis = Golden.shared().resolve("data/davis");
        RgbImage image = TestImages.read(davis.resolve("JPEGImages/480p/bear/00010.jpg"));
        RgbImage truth = TestImages.read(davis.resolve("Annotations/480p/bear/00010.png"));
        float[] objectness = Runtimes.OBJECTNESS.process(image, ROWS, COLUMNS).objectness();
        int both = 0;
        int either = 0;
        for (int i = 0; i < objectness.length; i++) {
            int x = (2 * (i % COLUMNS) + 1) * truth.width() / (2 * COLUMNS);
            int y = (2 * (i / COLUMNS) + 1) * truth.height() / (2 * ROWS);
            boolean bear = truth.pixels()[3 * (y * truth.width() + x)] != 0;
            boolean found = objectness[i] > 0.5;
            both += bear && found ? 1 : 0;
            either += bear || found ? 1 : 0;
        }
        assertThat((double) both / either).isGreaterThan(0.7);
    }

    @Test
    void thePartsOfTwoWomenSideBySideHaveEmbeddingsFarApart() {
        Path second = Golden.shared().resolve("data/second");
        RgbImage image = TestImages.read(second.resolve("JPEGImages/marple9/00000.jpg"));
        RgbImage truth = TestImages.read(second.resolve("Annotations/marple9/00000.png"));
        int rows = FrameTokens.along(image.height(), image.width(), image.height(), COLUMNS);
        float[] embeddings = Runtimes.OBJECTNESS.process(image, rows, COLUMNS).embeddings();
        // By whether both are of one woman: pairs of patches near each other, and those whose embeddings are far apart.
        int[] pairs = new int[2];
        int[] far = new int[2];
        for (int one = 0; one < rows * COLUMNS; one++) {
            for (int other = 0; other < one; other++) {
                int here = woman(truth, one, rows);
                int there = woman(truth, other, rows);
                double apart = Math.hypot(one / COLUMNS - other / COLUMNS, one % COLUMNS - other % COLUMNS);
                if (here != 0 && there != 0 && apart < 5) {
                    int same = here == there ? 1 : 0;
                    pairs[same]++;
                    far[same] += InstanceEmbeddings.distance(embeddings, one, other) > 5 ? 1 : 0;
                }
            }
        }
        // About half of the pairs across the boundary are far apart, and each training of the heads moves that share.
        assertThat((double) far[0] / pairs[0]).isGreaterThan(0.35);
        assertThat((double) far[1] / pairs[1]).isLessThan(0.1);
    }

    /** The colour of the truth in the middle of a patch. */
    private static int woman(RgbImage truth, int patch, int rows) {
        int x = (2 * (patch % COLUMNS) + 1) * truth.width() / (2 * COLUMNS);
        int y = (2 * (patch / COLUMNS) + 1) * truth.height() / (2 * rows);
        int pixel = 3 * (y * truth.width() + x);
        return truth.pixels()[pixel] << 8 | truth.pixels()[pixel + 1] & 0xff;
    }
}
