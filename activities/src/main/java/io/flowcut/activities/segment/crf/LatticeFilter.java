package io.flowcut.activities.segment.crf;

import java.util.Arrays;

/**
 * A Gaussian kernel K over the points of a {@link PermutohedralLattice}, normalised symmetrically and weighted: w N^-1/2 K
 * N^-1/2 with N = diag(K 1). All of it is folded into the weights by which points are splatted and sliced.
 *
 * <p>Filtering is splat, {@link #blur}, slice. Two arrays take turns, so that the values of the next iteration are splatted
 * while those of this one are sliced.
 */
final class LatticeFilter {
    private static final int BLOCK = 512;

    private final PermutohedralLattice lattice;
    private float[] blurred = new float[0];
    private float[] target = new float[0];
    private LatticeKernel kernel = LatticeKernel.of(1);

    /** Takes the same as the {@linkplain PermutohedralLattice#PermutohedralLattice lattice}. */
    LatticeFilter(int[] upper, double[] deviations) {
        lattice = new PermutohedralLattice(upper, deviations);
    }

    /** Builds the kernel of weight w for new points. */
    void build(PermutohedralLattice.Features features, int points, double weight) {
        lattice.build(features, points);
        use(LatticeKernel.of(1));
        clear();
        float[] block = new float[BLOCK];
        Arrays.fill(block, 1);
        for (int from = 0; from < points; from += BLOCK) {
            splat(from, Math.min(from + BLOCK, points), block);
        }
        blur();
        float[] weights = lattice.weights();
        int places = lattice.places();
        float root = (float) Math.sqrt(weight);
        for (int from = 0; from < points; from += BLOCK) {
            int to = Math.min(from + BLOCK, points);
            Arrays.fill(block, 0);
            slice(from, to, block);
            for (int point = from; point < to; point++) {
                float factor = root / (float) Math.sqrt(block[point - from] + 1e-20f);
                for (int at = point * places; at < (point + 1) * places; at++) {
                    weights[at] *= factor;
                }
            }
        }
    }

    /** Makes room for the kernel's channels on the lattice as it was built last. */
    void use(LatticeKernel newKernel) {
        kernel = newKernel;
        int length = lattice.slotCount() * kernel.channels();
        if (blurred.length < length) {
            blurred = new float[length + length / 4];
            target = new float[length + length / 4];
        }
    }

    /** Sets the values into which to splat to zero. */
    void clear() {
        Arrays.fill(target, 0, lattice.slotCount() * kernel.channels(), 0);
    }

    /** Adds points {@code from} to {@code to}, whose values start at 0 in {@code values}. */
    void splat(int from, int to, float[] values) {
        int places = lattice.places();
        int start = from * places;
        for (int place = 0; place < places; place += PermutohedralLattice.GROUP) {
            kernel.splat(lattice.slots(), lattice.weights(), start + place, places, to - from, values, target);
        }
    }

    /** Adds to {@code values}, which starts with point {@code from}, what the last blur left at each point. */
    void slice(int from, int to, float[] values) {
        int places = lattice.places();
        int start = from * places;
        for (int place = 0; place < places; place += PermutohedralLattice.GROUP) {
            kernel.slice(lattice.slots(), lattice.weights(), start + place, places, to - from, blurred, values);
        }
    }

    /** Blurs what was splatted, along each axis in turn; slices read the result from then on. */
    void blur() {
        lattice.blur(target, kernel);
        float[] result = target;
        target = blurred;
        blurred = result;
    }
}
