package io.flowcut.activities.segment.crf;

import java.util.Arrays;

/**
 * A permutohedral lattice over a set of points: the Gaussian filter in d dimensions of Adams, Baek and Davis, "Fast
 * High-Dimensional Filtering Using the Permutohedral Lattice" (2010), as splat, blur and slice over flat arrays.
 *
 * <p>The d + 1 vertices of a point are stored side by side, filled up to a multiple of three with slot 0 and weight 0.
 * Slot 0 stands for a vertex that no point touches: it is always 0.
 *
 * <p>Two arrays of values take turns, so that those of the next iteration are splatted while those of this one are sliced.
 *
 * <p>Building again reuses the memory. Not thread-safe.
 */
final class PermutohedralLattice {
    /** The number of places a point is a multiple of this. */
    private static final int GROUP = 3;

    private static final int BLOCK = 512;

    private final int axes;
    private final int places;
    private final SimplexLocator locator;
    private final VertexTable vertices = new VertexTable();
    private final long[] stepFromZero;
    private final long[] stepFromOther;
    int[] slots = new int[0];
    private float[] weights = new float[0];
    /** By axis and vertex: the slot of the next vertex along the axis, and whether there is none before. */
    private int[] next = new int[0];

    private boolean[] first = new boolean[0];
    private final int[][] chains;
    private final int[] chainsEnd;
    private float[] blurred = new float[0];
    private float[] target = new float[0];
    private LatticeKernel kernel = LatticeKernel.ONE;

    interface Features {
        /** @param into one row a feature; takes the features of {@code from} first */
        void read(int from, int to, int[][] into);
    }

    /**
     * @param upper largest value of each of the d features; the smallest is 0
     * @param deviations standard deviation of the filter along each feature
     * @throws io.flowcut.workflows.error.FlowCutException of type CONFIG when the deviations are too small
     */
    PermutohedralLattice(int[] upper, double[] deviations) {
        axes = upper.length + 1;
        places = (axes + GROUP - 1) / GROUP * GROUP;
        locator = new SimplexLocator(upper, deviations);
        stepFromZero = locator.steps(true);
        stepFromOther = locator.steps(false);
        chains = new int[axes][0];
        chainsEnd = new int[axes];
    }

    /** @param features of the points, each between 0 and its upper limit */
    void build(Features features, int points) {
        if (slots.length < places * points) {
            slots = new int[places * points];
            weights = new float[places * points];
        }
        vertices.clear();
        embed(features, points);
        findNeighbours();
        for (int axis = 0; axis < axes; axis++) {
            chain(axis);
        }
    }

    private void embed(Features features, int points) {
        long[] keys = new long[axes * SimplexLocator.BLOCK];
        int[][] block = new int[axes - 1][SimplexLocator.BLOCK];
        for (int from = 0; from < points; from += SimplexLocator.BLOCK) {
            int length = Math.min(SimplexLocator.BLOCK, points - from);
            features.read(from, from + length, block);
            locator.locate(block, length, keys, weights, places * from, places);
            int at = places * from;
            for (int point = 0; point < length; point++, at += places) {
                for (int k = 0; k < axes; k++) {
                    slots[at + k] = vertices.findOrAdd(keys[axes * point + k]);
                }
            }
        }
    }

    private void findNeighbours() {
        int end = vertices.end();
        if (first.length < axes * end) {
            next = new int[axes * (end + end / 4)];
            first = new boolean[next.length];
        }
        Arrays.fill(first, 0, axes * end, true);
        for (int slot = VertexTable.FIRST; slot < end; slot++) {
            long key = vertices.key(slot);
            long[] steps = key % axes == 0 ? stepFromZero : stepFromOther;
            for (int axis = 0; axis < axes; axis++) {
                int neighbour = vertices.find(key + steps[axis]);
                next[axis * end + slot] = neighbour;
                first[axis * end + neighbour] = false;
            }
        }
    }

    /**
     * Lists the vertices of an axis as chains of neighbours, with 0 before, between and after the chains. Vertices without a
     * neighbour, a quarter of them in five dimensions, are in no chain: there is nothing to add to them.
     */
    private void chain(int axis) {
        int end = vertices.end();
        int row = axis * end;
        if (chains[axis].length < 3 * end / 2 + 2) {
            chains[axis] = new int[2 * end + 2];
        }
        int[] list = chains[axis];
        int length = 1;
        for (int slot = VertexTable.FIRST; slot < end; slot++) {
            int neighbour = next[row + slot];
            if (neighbour == VertexTable.MISSING || !first[row + slot]) {
                continue;
            }
            list[length++] = slot;
            while (neighbour != VertexTable.MISSING) {
                list[length++] = neighbour;
                neighbour = next[row + neighbour];
            }
            list[length++] = 0;
        }
        chainsEnd[axis] = length - 1;
    }

    /**
     * Turns the filter K of these points into w N^-1/2 K N^-1/2 with N = diag(K 1): normalised symmetrically, and weighted. All of it is
     * folded into the weights by which points are splatted and sliced.
     */
    void normalise(int points, double weight) {
        use(1);
        float[] block = new float[BLOCK];
        Arrays.fill(block, 1);
        for (int from = 0; from < points; from += BLOCK) {
            splat(from, Math.min(from + BLOCK, points), block);
        }
        blur();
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

    /** Begins to filter so many channels on the lattice as it was built last. */
    void use(int channels) {
        kernel = LatticeKernel.of(channels);
        int length = vertices.end() * channels;
        if (blurred.length < length) {
            blurred = new float[length + length / 4];
            target = new float[length + length / 4];
        }
        Arrays.fill(target, 0, length, 0);
    }

    /** Adds points {@code from} to {@code to}, whose values start at 0 in {@code values}. */
    void splat(int from, int to, float[] values) {
        for (int place = 0; place < places; place += GROUP) {
            kernel.splat(slots, weights, from * places + place, places, to - from, values, target);
        }
    }

    /** Blurs what was splatted, by [1/2, 1, 1/2] along each axis in turn. Slices read the result from then on, and splats begin again. */
    void blur() {
        for (int axis = 0; axis < axes; axis++) {
            kernel.blur(chains[axis], chainsEnd[axis], target);
        }
        float[] result = target;
        target = blurred;
        blurred = result;
        Arrays.fill(target, 0, vertices.end() * kernel.channels, 0);
    }

    /** Adds to {@code values}, which starts with point {@code from}, what the last blur left at each point. */
    void slice(int from, int to, float[] values) {
        for (int place = 0; place < places; place += GROUP) {
            kernel.slice(slots, weights, from * places + place, places, to - from, blurred, values);
        }
    }
}
