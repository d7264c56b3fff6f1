package io.flowcut.activities.propose.cuts.ncut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import io.flowcut.activities.propose.cuts.features.FrameFeatures;
import io.flowcut.workflows.config.NcutConfig;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AffinityGraphTest {
    private static AffinityGraph graph(FrameFeatures features, double alpha, double tau) {
        return AffinityGraph.of(TokenFeatures.of(features, alpha), new NcutConfig(alpha, tau, 1e-5, 3, 0.01));
    }

    /** W, read column by column. */
    private static boolean[][] joined(AffinityGraph graph) {
        boolean[][] joined = new boolean[graph.tokens()][graph.tokens()];
        double[] unit = new double[graph.tokens()];
        double[] column = new double[graph.tokens()];
        for (int j = 0; j < joined.length; j++) {
            unit[j] = 1;
            graph.multiply(unit, column);
            unit[j] = 0;
            for (int i = 0; i < joined.length; i++) {
                joined[i][j] = column[i] > 0.5;
            }
        }
        return joined;
    }

    private static FrameFeatures random(int rows, int columns, int rgb, int flow, long seed) {
        Random random = new Random(seed);
        float[] a = new float[rows * columns * rgb];
        float[] b = new float[rows * columns * flow];
        for (int i = 0; i < a.length; i++) {
            a[i] = (float) (random.nextGaussian() + 0.3);
        }
        for (int i = 0; i < b.length; i++) {
            b[i] = (float) random.nextGaussian();
        }
        // One token without features of the image, one without any.
        Arrays.fill(a, 0, rgb, 0);
        if (rows * columns > 2) {
            Arrays.fill(a, 2 * rgb, 3 * rgb, 0);
            Arrays.fill(b, 2 * flow, 3 * flow, 0);
        }
        return new FrameFeatures(rows, columns, a, b, new float[rows * columns]);
    }

    private static double cosine(float[] values, int length, int i, int j) {
        double product = 0;
        double first = 0;
        double second = 0;
        for (int k = 0; k < length; k++) {
            product += (double) values[i * length + k] * values[j * length + k];
            first += (double) values[i * length + k] * values[i * length + k];
            second += (double) values[j * length + k] * values[j * length + k];
        }
        return first > 0 && second > 0 ? product / Math.sqrt(first * second) : 0;
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 5, 3, 0.7, 0.2", "1, 2, 5, 3, 0.7, 0.2", "7, 9, 16, 7, 0.5, 0.1", "8, 8, 4, 4, 1, 0.3",
        "5, 13, 33, 16, 0, -0.1", "20, 31, 101, 3, 0.7, 0.2", "33, 40, 7, 6, 0.6, -0.3", "3, 50, 2, 1, 0.7, 0"
    })
    void joinsWhereTheAffinityExceedsTau(int rows, int columns, int rgb, int flow, double alpha, double tau) {
        FrameFeatures features = random(rows, columns, rgb, flow, rows * 31 + columns);
        AffinityGraph graph = graph(features, alpha, tau);
        boolean[][] joined = joined(graph);
        int tokens = rows * columns;
        for (int i = 0; i < tokens; i++) {
            int edges = 0;
            for (int j = 0; j < tokens; j++) {
                double affinity =
                        alpha * cosine(features.rgb(), rgb, i, j) + (1 - alpha) * cosine(features.flow(), flow, i, j);
                if (Math.abs(affinity - tau) > 1e-5) {
                    assertThat(joined[i][j]).isEqualTo(affinity > tau);
                }
                assertThat(joined[i][j]).isEqualTo(joined[j][i]);
                edges += joined[i][j] ? 1 : 0;
            }
            assertThat(graph.degree(i)).isCloseTo(edges + (tokens - edges) * 1e-5, offset(1e-9));
        }
    }

    @ParameterizedTest
    @CsvSource({"0.2", "-0.2"})
    void masksAsZeroFeaturesDo(double tau) {
        FrameFeatures features = random(9, 15, 12, 6, 4);
        byte[] mask = new byte[135];
        float[] rgb = features.rgb().clone();
        float[] flow = features.flow().clone();
        for (int i = 40; i < 90; i += 3) {
            mask[i] = 1;
            Arrays.fill(rgb, i * 12, i * 12 + 12, 0);
            Arrays.fill(flow, i * 6, i * 6 + 6, 0);
        }
        AffinityGraph masked = graph(features, 0.7, tau);
        masked.mask(mask);
        AffinityGraph expected = graph(new FrameFeatures(9, 15, rgb, flow, new float[9 * 15]), 0.7, tau);
        boolean[][] joined = joined(expected);
        assertThat(joined(masked)).isDeepEqualTo(joined);
        double[] x = new Random(8).doubles(135, -1, 1).toArray();
        double[] y = new double[135];
        double[] z = new double[135];
        masked.multiply(x, y);
        expected.multiply(x, z);
        for (int i = 0; i < 135; i++) {
            double sum = 0;
            for (int j = 0; j < 135; j++) {
                sum += x[j] * (joined[i][j] ? 1 : 1e-5);
            }
            assertThat(masked.degree(i)).isEqualTo(expected.degree(i));
            assertThat(y[i]).isCloseTo(z[i], offset(1e-12)).isCloseTo(sum, offset(1e-12));
        }
    }
}
