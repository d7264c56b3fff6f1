package io.flowcut.activities.propose.cuts.ncut;

import com.google.common.primitives.Doubles;
import io.flowcut.workflows.config.NcutConfig;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * The recursive two-way cut of Shi and Malik (2000, section 3.2), inside a mask. The cheapest cut of a frame parts all that moves from the background, so
 * objects that touch come apart only in a further one.
 */
record RecursiveCut(TokenFeatures features, NcutConfig config, int rows, int columns) {
    /** A dearer cut would part the limbs of one object. Chosen on DAVIS-2016's training clips. */
    private static final double HIGHEST_COST = 0.2;

    /** Fewer tokens are an error of the flow. */
    private static final int FEWEST_TOKENS = 8;

    /** Evenly spaced thresholds of the eigenvector that are tried. */
    private static final int THRESHOLDS = 16;

    /** One object of a mask. The others are left to the next cuts of the frame. */
    byte[] process(byte[] mask) {
        int[] tokens = IntStream.range(0, mask.length).filter(i -> mask[i] != 0).toArray();
        if (tokens.length <= 2 * FEWEST_TOKENS) {
            return mask;
        }
        AffinityGraph graph = AffinityGraph.of(features.only(tokens), config);
        double[] x = LanczosEigensolver.solve(graph, new double[tokens.length]).values();
        double low = Doubles.min(x);
        double high = Doubles.max(x);
        double[] side = IntStream.rangeClosed(1, THRESHOLDS)
                .mapToObj(i -> above(low + (high - low) * i / (THRESHOLDS + 1), x))
                .min(Comparator.comparingDouble(one -> cost(graph, one)))
                .orElseThrow();
        double size = Arrays.stream(side).sum();
        if (Math.min(size, tokens.length - size) < FEWEST_TOKENS || cost(graph, side) > HIGHEST_COST) {
            return mask;
        }
        byte[] part = new byte[mask.length];
        for (int i = 0; i < tokens.length; i++) {
            part[tokens[i]] = (byte) side[i];
        }
        return process(Bipartition.connected(part, tokens[Doubles.indexOf(x, high)], rows, columns));
    }

    private static double[] above(double threshold, double[] x) {
        return Arrays.stream(x).map(value -> value > threshold ? 1 : 0).toArray();
    }

    /** cut(A, B) / assoc(A, V) + cut(A, B) / assoc(B, V), for a vector that is 1 on A and 0 on B. */
    private static double cost(AffinityGraph graph, double[] side) {
        double[] toSide = new double[side.length];
        graph.multiply(side, toSide);
        double cut = 0;
        double[] associations = new double[2];
        for (int i = 0; i < side.length; i++) {
            cut += (1 - side[i]) * toSide[i];
            associations[(int) side[i]] += graph.degree(i);
        }
        return cut / associations[0] + cut / associations[1];
    }
}
