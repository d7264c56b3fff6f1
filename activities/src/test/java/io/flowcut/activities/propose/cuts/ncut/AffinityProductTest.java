package io.flowcut.activities.propose.cuts.ncut;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.propose.cuts.features.FrameFeatures;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The product against sums in the order that it promises, bit by bit. */
class AffinityProductTest {
    private static TokenFeatures random(int rows, int columns, int dimensions, int levels, long seed) {
        Random random = new Random(seed);
        float[] rgb = new float[rows * columns * dimensions];
        float[] flow = new float[rows * columns * dimensions];
        for (int i = 0; i < rgb.length; i++) {
            rgb[i] = levels > 0 ? random.nextInt(levels) - levels / 2 : (float) (random.nextGaussian() + 0.5);
            flow[i] = levels > 0 ? random.nextInt(levels) - levels / 2 : (float) random.nextGaussian();
        }
        return TokenFeatures.of(new FrameFeatures(rows, columns, rgb, flow, new float[rows * columns]), 0.7);
    }

    /** The bits from inner products one by one. */
    private static long[] expected(TokenFeatures features, float tau) {
        int tokens = features.tokens();
        int stride = (tokens + 63) / 64 * 64;
        long[] bits = new long[stride / 64 * stride];
        for (int i = 0; i < tokens; i++) {
            for (int j = 0; j < tokens; j++) {
                if (inner(features, i, j) > tau) {
                    bits[j / 64 * stride + i] |= 1L << (j % 64);
                }
            }
        }
        return bits;
    }

    private static float inner(TokenFeatures features, int i, int j) {
        int dimensions = features.dimensions();
        float sum = 0;
        for (int k = 0; k < dimensions; k++) {
            sum = Math.fma(features.values()[i * dimensions + k], features.values()[j * dimensions + k], sum);
        }
        return sum;
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 3, 0.2",
        "1, 2, 1, 0.2",
        "8, 8, 16, 0.2",
        "5, 13, 7, -0.1",
        "9, 57, 33, 0.1",
        "16, 32, 64, 0.3",
        "20, 33, 100, 0.25",
        "33, 40, 5, 0"
    })
    void joinsWhatExceedsTau(int rows, int columns, int dimensions, double tau) {
        TokenFeatures features = random(rows, columns, dimensions, 0, rows + columns);
        assertThat(AffinityProduct.bits(features, tau)).isEqualTo(expected(features, (float) tau));
    }

    @Test
    void theOrderDecidesAboutAffinitiesOnTau() {
        // A pair of features whose affinity is tau to the last bits, many times: rounding alone decides.
        TokenFeatures features = random(12, 30, 48, 0, 5);
        for (int pair = 0; pair < 10; pair++) {
            float tau = inner(features, pair, 200 + pair);
            for (float near : new float[] {Math.nextDown(tau), tau, Math.nextUp(tau)}) {
                assertThat(AffinityProduct.bits(features, near)).isEqualTo(expected(features, near));
            }
        }
    }

    @Test
    void manyAffinitiesMayBeTau() {
        TokenFeatures features = random(20, 40, 2, 2, 3);
        Arrays.fill(features.values(), 0, features.values().length / 2, 0);
        assertThat(AffinityProduct.bits(features, 0)).isEqualTo(expected(features, 0));
    }
}
