package io.flowcut.activities.propose.cuts.ncut;

import com.google.common.primitives.Doubles;
import io.flowcut.activities.image.Plane;
import io.flowcut.activities.image.PlaneFilter;
import java.util.Arrays;

/**
 * The two sides of a cut on the token grid and the object that is taken from it (TokenCut, Wang et al. 2022, 3.2; MaskCut,
 * Wang et al. 2023, 3.2).
 *
 * @param foreground 1 for tokens on the object's side, row-major: those above a threshold of the eigenvector, or their
 *     complement
 * @param complemented whether the complement was taken because 3 or more corners, or not the seed, were foreground
 * @param seed index of the token with the largest entry (of the negated vector when complemented), the first of several
 * @param component 1 for tokens of the 4-connected part of the foreground that holds the seed; all 0 when the seed is
 *     outside
 */
record Bipartition(byte[] foreground, boolean complemented, int seed, byte[] component) {

    /** @param x eigenvector, rows * columns entries in row-major order, the first entry of largest magnitude positive */
    static Bipartition of(double[] x, int rows, int columns) {
        return at(Arrays.stream(x).sum() / x.length, x, rows, columns);
    }

    /** The mean lies just above the background, so it gives a small object a wide rim. Half of the largest entry does not. */
    static Bipartition atHalf(double[] x, int rows, int columns) {
        return at(Doubles.max(x) / 2, x, rows, columns);
    }

    private static Bipartition at(double threshold, double[] x, int rows, int columns) {
        byte[] foreground = new byte[x.length];
        int largestMagnitude = 0;
        int largest = 0;
        int smallest = 0;
        for (int i = 0; i < x.length; i++) {
            foreground[i] = (byte) (x[i] > threshold ? 1 : 0);
            largestMagnitude = Math.abs(x[i]) > Math.abs(x[largestMagnitude]) ? i : largestMagnitude;
            largest = x[i] > x[largest] ? i : largest;
            smallest = x[i] < x[smallest] ? i : smallest;
        }
        int end = x.length;
        int corners = foreground[0] + foreground[columns - 1] + foreground[end - columns] + foreground[end - 1];
        boolean complemented = corners >= 3 || foreground[largestMagnitude] == 0;
        for (int i = 0; complemented && i < end; i++) {
            foreground[i] ^= 1;
        }
        int seed = complemented ? smallest : largest;
        return new Bipartition(foreground, complemented, seed, connected(foreground, seed, rows, columns));
    }

    /** The 4-connected part of some tokens that holds a seed. */
    static byte[] connected(byte[] tokens, int seed, int rows, int columns) {
        int[] regions = PlaneFilter.regions(tokens, columns, rows);
        return Plane.empty(columns, rows)
                .where(i -> regions[i] > 0 && regions[i] == regions[seed])
                .values();
    }
}
