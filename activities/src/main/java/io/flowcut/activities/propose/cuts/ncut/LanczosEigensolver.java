package io.flowcut.activities.propose.cuts.ncut;

import io.flowcut.activities.base.random.SeededRandom;
import java.util.Arrays;
import org.bytedeco.javacpp.DoublePointer;
import org.bytedeco.opencv.global.opencv_core;
import org.bytedeco.opencv.opencv_core.Mat;

/**
 * Second smallest eigenvector of the generalised problem (D - W) x = lambda D x of an affinity graph.
 *
 * <p>With z = D^1/2 x the problem is that of the second largest eigenvalue mu = 1 - lambda of the normalised operator M =
 * D^-1/2 W D^-1/2, whose first eigenvector D^1/2 1 (mu = 1) is known and deflated. M is symmetric and is only applied to
 * vectors, so Lanczos finds the vector (Golub and Van Loan, Matrix Computations, 10.1) with full reorthogonalisation of a
 * small basis and thick restarts (Wu and Simon 2000, "Thick-restart Lanczos method").
 *
 * <p>It stops when the Ritz residual is below {@value #TOLERANCE} of the distance to the next Ritz value (the angle to
 * the eigenvector is at most residual / gap) and below {@value #SMALL_TOLERANCE} of lambda: the eigenvalues of a graph in
 * several pieces crowd at lambda near 0, where one Ritz value can stand for several until the residual resolves them. Where
 * eigenvalues fall together, {@value #FLOOR} is enough. In a degenerate eigenspace any vector of it solves the problem; the
 * one taken is the projection of the start vector, which is fixed, so that the result is reproducible.
 */
final class LanczosEigensolver {
    private static final double TOLERANCE = 1e-6;
    private static final double SMALL_TOLERANCE = 1e-5;
    private static final double FLOOR = 1e-14;

    /** Coupling to the next basis vector below which the basis spans an invariant space. */
    private static final double INVARIANT = 1e-13;

    private static final int BASIS = 60;
    private static final int KEPT = 12;
    private static final int CHECK_EVERY = 3;
    private static final int FIRST_CHECK = 8;
    private static final int MAX_PRODUCTS = 1500;
    private static final long SEED = 0x5eed_f10c;
    /** Share of fixed noise in a warm start, so that no eigenvector is orthogonal to it. */
    private static final double WARM_NOISE = 0.3;
    /** Below this mu a further product with M would amplify the errors along other eigenvectors. */
    private static final double POLISH_FROM = 0.05;

    /**
     * A solution.
     *
     * @param values x, one entry a token, scaled to x' D x = 1, sign as in the golden data: the entry of largest magnitude
     *     (the first of them) is positive
     * @param eigenvalue lambda
     * @param products products with W that were needed
     * @param converged whether the residual reached the tolerance; false for eigenvalues too close to be separated
     */
    record Eigenvector(double[] values, double eigenvalue, int products, boolean converged) {}

    /** The eigenvalues of the small projected matrix, the largest first, and its unit eigenvectors, one after the other. */
    private record Ritz(double[] values, double[] vectors) {
        static Ritz of(double[][] matrix, int size) {
            Ritz ritz = new Ritz(new double[size], new double[size * size]);
            double[] leading = new double[size * size];
            Arrays.setAll(leading, i -> matrix[i / size][i % size]);
            try (DoublePointer data = new DoublePointer(leading);
                    Mat projected = new Mat(size, size, opencv_core.CV_64F, data);
                    Mat values = new Mat();
                    Mat vectors = new Mat()) {
                opencv_core.eigen(projected, values, vectors);
                new DoublePointer(values.data()).get(ritz.values);
                new DoublePointer(vectors.data()).get(ritz.vectors);
            }
            return ritz;
        }

        double entry(int row, int rank) {
            return vectors[rank * values.length + row];
        }
    }

    private final AffinityGraph graph;
    private final int tokens;
    private final int capacity;
    private final double[][] basis;
    private final double[][] projected;
    private final double[] scale;
    private final double[] first;
    private final double[] scaled;
    private final double[] next;
    private int products;

    private LanczosEigensolver(AffinityGraph graph) {
        this.graph = graph;
        tokens = graph.tokens();
        // The space without the deflated vector has N - 1 dimensions.
        capacity = Math.min(BASIS, tokens - 1);
        basis = new double[capacity + 1][tokens];
        projected = new double[capacity][capacity];
        scale = new double[tokens];
        first = new double[tokens];
        scaled = new double[tokens];
        next = new double[tokens];
        double sum = 0;
        for (int i = 0; i < tokens; i++) {
            first[i] = Math.sqrt(graph.degree(i));
            scale[i] = 1 / first[i];
            sum += graph.degree(i);
        }
        multiply(first, 1 / Math.sqrt(sum));
    }

    /**
     * @param graph of at least 2 tokens
     * @param near x of an earlier cut of the graph, to start from; all zero for the fixed start vector
     */
    static Eigenvector solve(AffinityGraph graph, double[] near) {
        return new LanczosEigensolver(graph).iterate(near);
    }

    private Eigenvector iterate(double[] near) {
        start(near);
        int size = 0;
        while (true) {
            double coupling = extend(size);
            size++;
            boolean whole = coupling <= INVARIANT || size == tokens - 1;
            boolean check = size >= FIRST_CHECK && (size - FIRST_CHECK) % CHECK_EVERY == 0;
            if (!whole && !check && size < capacity) {
                continue;
            }
            Ritz ritz = Ritz.of(projected, size);
            double residual = coupling * Math.abs(ritz.entry(size - 1, 0));
            double gap = size > 1 ? ritz.values[0] - ritz.values[1] : 1;
            double allowed = Math.min(TOLERANCE * gap, SMALL_TOLERANCE * (1 - ritz.values[0]));
            boolean converged = whole || residual <= Math.max(FLOOR, allowed);
            if (converged || products >= MAX_PRODUCTS) {
                return result(ritz, converged);
            }
            if (size == capacity) {
                size = restart(ritz, size, coupling);
            }
        }
    }

    private void start(double[] near) {
        double[] z = basis[0];
        double squares = 0;
        for (int i = 0; i < tokens; i++) {
            z[i] = near[i] / scale[i];
            squares += z[i] * z[i];
        }
        double noise = squares > 0 ? WARM_NOISE * Math.sqrt(3 * squares / tokens) : 1;
        SeededRandom random = new SeededRandom(SEED);
        for (int i = 0; i < tokens; i++) {
            z[i] += noise * (2 * random.uniform() - 1);
        }
        subtract(z, first, dot(z, first));
        multiply(z, 1 / Math.sqrt(dot(z, z)));
        subtract(z, first, dot(z, first));
    }

    /** One Lanczos step from basis vector j: fills column j of the projected matrix and basis vector j + 1. */
    private double extend(int j) {
        apply(basis[j]);
        double before = Math.sqrt(dot(next, next));
        projected[j][j] = orthogonalise(j);
        double norm = Math.sqrt(dot(next, next));
        // Kahan's rule "twice is enough": cancellation leaves errors of the size of the vector before it.
        if (norm < 0.7 * before) {
            projected[j][j] += orthogonalise(j);
            norm = Math.sqrt(dot(next, next));
        }
        if (norm <= INVARIANT) {
            return norm;
        }
        for (int i = 0; i < tokens; i++) {
            basis[j + 1][i] = next[i] / norm;
        }
        if (j + 1 < capacity) {
            projected[j][j + 1] = norm;
            projected[j + 1][j] = norm;
        }
        return norm;
    }

    /** Removes from {@code next} its parts along the deflated vector and the basis; returns the part along vector j. */
    private double orthogonalise(int j) {
        subtract(next, first, dot(next, first));
        double along = 0;
        for (int i = j; i >= 0; i--) {
            double part = dot(next, basis[i]);
            subtract(next, basis[i], part);
            along = i == j ? part : along;
        }
        return along;
    }

    /** next = M z. */
    private void apply(double[] z) {
        for (int i = 0; i < tokens; i++) {
            scaled[i] = z[i] * scale[i];
        }
        graph.multiply(scaled, next);
        for (int i = 0; i < tokens; i++) {
            next[i] *= scale[i];
        }
        products++;
    }

    /** Keeps the leading Ritz vectors and the last basis vector; returns the new size of the projected matrix. */
    private int restart(Ritz ritz, int size, double coupling) {
        int kept = Math.min(KEPT, size - 1);
        double[][] leading = new double[kept][];
        Arrays.setAll(leading, rank -> combine(ritz, rank));
        double[] last = basis[size];
        for (double[] row : projected) {
            Arrays.fill(row, 0);
        }
        for (int r = 0; r < kept; r++) {
            basis[r] = leading[r];
            projected[r][r] = ritz.values[r];
            double arrow = coupling * ritz.entry(size - 1, r);
            projected[r][kept] = arrow;
            projected[kept][r] = arrow;
        }
        basis[size] = basis[kept];
        basis[kept] = last;
        return kept;
    }

    private double[] combine(Ritz ritz, int rank) {
        double[] sum = new double[tokens];
        for (int b = 0; b < ritz.values.length; b++) {
            subtract(sum, basis[b], -ritz.entry(b, rank));
        }
        return sum;
    }

    private Eigenvector result(Ritz ritz, boolean converged) {
        double mu = ritz.values[0];
        double[] z = combine(ritz, 0);
        if (mu > POLISH_FROM) {
            // One product more makes the entries of tokens with equal rows of W equal to the last bit, so that ties of
            // the largest entry are ties indeed.
            apply(z);
            subtract(next, first, dot(next, first));
            System.arraycopy(next, 0, z, 0, tokens);
        }
        double norm = Math.sqrt(dot(z, z));
        int largest = 0;
        for (int i = 0; i < tokens; i++) {
            z[i] *= scale[i] / norm;
            largest = Math.abs(z[i]) > Math.abs(z[largest]) ? i : largest;
        }
        if (z[largest] < 0) {
            multiply(z, -1);
        }
        return new Eigenvector(z, 1 - mu, products, converged);
    }

    /** Inner product with eight partial sums, since HotSpot keeps the order of a single one. */
    private static double dot(double[] a, double[] b) {
        double s0 = 0;
        double s1 = 0;
        double s2 = 0;
        double s3 = 0;
        double s4 = 0;
        double s5 = 0;
        double s6 = 0;
        double s7 = 0;
        int i = 0;
        for (; i + 7 < a.length; i += 8) {
            s0 += a[i] * b[i];
            s1 += a[i + 1] * b[i + 1];
            s2 += a[i + 2] * b[i + 2];
            s3 += a[i + 3] * b[i + 3];
            s4 += a[i + 4] * b[i + 4];
            s5 += a[i + 5] * b[i + 5];
            s6 += a[i + 6] * b[i + 6];
            s7 += a[i + 7] * b[i + 7];
        }
        double sum = ((s0 + s1) + (s2 + s3)) + ((s4 + s5) + (s6 + s7));
        for (; i < a.length; i++) {
            sum += a[i] * b[i];
        }
        return sum;
    }

    /** a -= factor * b. */
    private static void subtract(double[] a, double[] b, double factor) {
        for (int i = 0; i < a.length; i++) {
            a[i] -= factor * b[i];
        }
    }

    private static void multiply(double[] a, double factor) {
        for (int i = 0; i < a.length; i++) {
            a[i] *= factor;
        }
    }
}
