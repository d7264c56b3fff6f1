package io.flowcut.activities.foreground;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.instances.InstanceEmbeddings;
import io.flowcut.activities.models.store.NpyArray;
import io.flowcut.activities.testing.Golden;
import io.flowcut.activities.testing.Pictures;
import io.flowcut.activities.video.PlaneFilter;
import io.flowcut.activities.video.RgbImage;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ObjectnessNetworkTest {
    private static final int ROWS = 21;
    private static final int COLUMNS = 37;

    /** Patch by patch, a disc with stripes before a soft ground. */
    private static float[] patches() {
        int side = VisionTransformer.PATCH;
        float[] pixels = new float[3 * side * side * ROWS * COLUMNS];
        for (int i = 0; i < pixels.length / 3; i++) {
            int patch = i / (side * side);
            int x = patch % COLUMNS * side + i % side;
            int y = patch / COLUMNS * side + i / side % side;
            boolean disc = (x - 300) * (x - 300) + (y - 150) * (y - 150) < 80 * 80;
            double red = disc ? 200 + 40 * Math.sin(x / 9.0) : 90 + 30 * Math.sin(y / 50.0);
            double green = disc ? 120 + 40 * Math.sin(y / 11.0) : 140 + 40 * Math.sin(x / 70.0);
            double blue = disc ? 40 : 100 + y / 4.0;
            pixels[3 * i] = (float) Math.floor(red) / 255;
            pixels[3 * i + 1] = (float) Math.floor(green) / 255;
            pixels[3 * i + 2] = (float) Math.floor(blue) / 255;
        }
        return pixels;
    }

    /** The golden features are those of Hugging Face's Dinov2Model, facebook/dinov2-small, of every seventh patch. */
    @Test
    void featuresAreThoseOfDinov2AsFarAsFourBitsAllow() throws Exception {
        float[] expected = NpyArray.read(
                        Path.of(Objects.requireNonNull(ObjectnessNetworkTest.class.getResource("/objects/dinov2.npy"))
                                .toURI()))
                .values();
        float[] features;
        try (InputStream in =
                Objects.requireNonNull(ObjectnessNetworkTest.class.getResourceAsStream("/model/objectness.bin"))) {
            ByteBuffer weights = ByteBuffer.wrap(in.readAllBytes()).order(ByteOrder.LITTLE_ENDIAN);
            features = new VisionTransformer(weights).process(patches(), ROWS, COLUMNS);
        }
        int width = VisionTransformer.WIDTH;
        double product = 0;
        double squares = 0;
        double expectedSquares = 0;
        for (int i = 0; i < expected.length; i++) {
            int row = i / width / 6 * 7;
            int column = i / width % 6 * 7;
            float feature = features[(row * COLUMNS + column) * width + i % width];
            product += feature * expected[i];
            squares += feature * feature;
            expectedSquares += expected[i] * expected[i];
        }
        assertThat(product / Math.sqrt(squares * expectedSquares)).isGreaterThan(0.9);
    }

    @Test
    void aBearLooksLikeAnObjectAndTheRocksAroundItDoNot() {
        Path davis = Golden.shared().resolve("data/davis");
        RgbImage picture = Pictures.read(davis.resolve("JPEGImages/480p/bear/00010.jpg"));
        RgbImage truth = Pictures.read(davis.resolve("Annotations/480p/bear/00010.png"));
        float[] objectness;
        try (PlaneFilter filter = new PlaneFilter()) {
            objectness = new ObjectnessNetwork()
                    .process(picture, ROWS, COLUMNS, filter)
                    .objectness();
        }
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
        RgbImage picture = Pictures.read(second.resolve("JPEGImages/marple9/00000.jpg"));
        RgbImage truth = Pictures.read(second.resolve("Annotations/marple9/00000.png"));
        int rows = FrameTokens.along(picture.height(), picture.width(), picture.height(), COLUMNS);
        float[] embeddings;
        try (PlaneFilter filter = new PlaneFilter()) {
            embeddings = new ObjectnessNetwork()
                    .process(picture, rows, COLUMNS, filter)
                    .embeddings();
        }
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
        assertThat((double) far[0] / pairs[0]).isGreaterThan(0.5);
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
