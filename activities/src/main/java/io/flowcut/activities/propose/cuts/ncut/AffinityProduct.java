package io.flowcut.activities.propose.cuts.ncut;

import io.flowcut.activities.base.natives.NativeLibraries;
import java.nio.FloatBuffer;
import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.openblas.global.openblas_nolapack;

/**
 * Product of a feature matrix with its own transpose, thresholded: one bit for each pair of tokens whose affinity exceeds
 * tau. The same bits come out on every CPU: an affinity near tau counts as the inner product of 32-bit floats that is
 * summed from the first feature to the last by fused multiply-adds.
 *
 * <p>OpenBLAS multiplies tiles of the upper triangle, which are turned into bits while they are in the cache. It adds in an
 * order that depends on the CPU. A sum of K products of 32-bit floats is off by at most K 2^-24 times the sum of their
 * magnitudes, whatever the order (Higham, Accuracy and Stability of Numerical Algorithms, 3.1), and that is at most 1 for
 * rows of unit length. So only affinities within twice that of tau can fall on another side of it. These pairs, some in ten
 * thousand, are computed again in the order above.
 */
final class AffinityProduct {
    private static final int WORD = 64;
    /** Side of a tile: its product (1.6 MB) stays in the caches. */
    private static final int TILE = 10 * WORD;

    private static final double ROUNDOFF = 0x1p-24;
    /** Two sums that are off, and room for the rounding of lengths and of the bounds. */
    private static final double SAFETY = 2.5;

    private final TokenFeatures features;
    private final int stride;
    private final long[] bits;
    private final float tau;
    /** Affinities above this exceed tau for certain; those that are not above {@link #possible} do not. */
    private final float certain;

    private final float possible;
    /** Affinities of up to 64 columns of a tile. */
    private final float[][] columns = new float[WORD][TILE];

    private AffinityProduct(TokenFeatures features, float tau) {
        this.features = features;
        this.tau = tau;
        int words = (features.tokens() + WORD - 1) / WORD;
        stride = words * WORD;
        bits = new long[Math.multiplyExact(words, stride)];
        double slack = SAFETY * (features.dimensions() + 2) * ROUNDOFF;
        certain = (float) (tau + slack);
        possible = (float) (tau - slack);
    }

    /**
     * @param tau threshold, compared as a 32-bit float, as the reference does
     * @return as {@link AffinityGraph} takes them
     */
    static long[] bits(TokenFeatures features, double tau) {
        // Frames are cut side by side.
        NativeLibraries.keepBlasOnOneThread();
        AffinityProduct product = new AffinityProduct(features, (float) tau);
        product.multiply();
        product.mirror();
        return product.bits;
    }

    private void multiply() {
        int tokens = features.tokens();
        int length = features.dimensions();
        try (FloatPointer rows = new FloatPointer(features.values());
                FloatPointer product = new FloatPointer((long) TILE * TILE)) {
            FloatBuffer affinities = product.asBuffer();
            // These share the memory of the ones above: they must not be closed.
            FloatPointer left = new FloatPointer(rows);
            FloatPointer right = new FloatPointer(rows);
            for (int row = 0; row < tokens; row += TILE) {
                int height = Math.min(TILE, tokens - row);
                for (int column = row; column < tokens; column += TILE) {
                    int width = Math.min(TILE, tokens - column);
                    // A line of the product is a column of the tile, as its bits want it.
                    openblas_nolapack.cblas_sgemm(
                            openblas_nolapack.CblasRowMajor,
                            openblas_nolapack.CblasNoTrans,
                            openblas_nolapack.CblasTrans,
                            width,
                            height,
                            length,
                            1,
                            left.position((long) column * length),
                            length,
                            right.position((long) row * length),
                            length,
                            0,
                            product,
                            TILE);
                    for (int from = 0; from < width; from += WORD) {
                        int count = Math.min(WORD, width - from);
                        for (int b = 0; b < count; b++) {
                            affinities.get((from + b) * TILE, columns[b], 0, height);
                        }
                        threshold(row, height, column + from, count);
                    }
                }
            }
        }
    }

    /** Sets the bits of up to 64 columns, whose affinities to some rows stand in {@link #columns}. */
    private void threshold(int row, int height, int column, int count) {
        for (int i = 0; i < height; i++) {
            long word = 0;
            for (int b = 0; b < count; b++) {
                float affinity = columns[b][i];
                boolean above = affinity > certain;
                if (!above && affinity > possible) {
                    above = affinity(row + i, column + b) > tau;
                }
                word |= above ? 1L << b : 0;
            }
            bits[column / WORD * stride + row + i] = word;
        }
    }

    private float affinity(int i, int j) {
        float[] values = features.values();
        int length = features.dimensions();
        float sum = 0;
        for (int k = 0; k < length; k++) {
            sum = Math.fma(values[i * length + k], values[j * length + k], sum);
        }
        return sum;
    }

    /** Copies what is above the diagonal to below it, in blocks of 64x64. */
    private void mirror() {
        long[] block = new long[WORD];
        for (int w = 0; w * WORD < stride; w++) {
            for (int v = 0; v < w; v++) {
                System.arraycopy(bits, w * stride + v * WORD, block, 0, WORD);
                transpose(block);
                System.arraycopy(block, 0, bits, v * stride + w * WORD, WORD);
            }
        }
    }

    /** Transposes a 64x64 bit block by swapping ever smaller sub-blocks (H. S. Warren, Hacker's Delight, 7-3). */
    private static void transpose(long[] block) {
        long mask = 0x00000000FFFFFFFFL;
        for (int width = 32; width != 0; width >>= 1, mask ^= mask << width) {
            for (int i = 0; i < 64; i = ((i | width) + 1) & ~width) {
                long swap = ((block[i] >>> width) ^ block[i | width]) & mask;
                block[i] ^= swap << width;
                block[i | width] ^= swap;
            }
        }
    }
}
