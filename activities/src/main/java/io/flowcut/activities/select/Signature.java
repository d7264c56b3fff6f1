package io.flowcut.activities.select;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;

/**
 * The direction of a descriptor in 64 bytes. Each bit tells on which side of a random hyperplane the descriptor is, so the share of bits that differ
 * estimates the angle between two descriptors (Charikar, Similarity Estimation Techniques from Rounding Algorithms, STOC 2002).
 */
public record Signature(long[] words) {
    static final int WORDS = 8;
    static final int DIMENSION = 384;
    private static final int BITS = WORDS * Long.SIZE;

    /** Java specifies the numbers of {@link Random}, so stored signatures stay comparable. */
    private static final double[] NORMALS = new Random(0)
            .ints(BITS * DIMENSION, 0, 2)
            .mapToDouble(bit -> 2 * bit - 1)
            .toArray();

    static Signature of(float[] descriptor) {
        long[] words = new long[WORDS];
        for (int bit = 0; bit < BITS; bit++) {
            double side = 0;
            for (int i = 0; i < DIMENSION; i++) {
                side += NORMALS[bit * DIMENSION + i] * descriptor[i];
            }
            words[bit / Long.SIZE] |= side > 0 ? 1L << (bit % Long.SIZE) : 0;
        }
        return new Signature(words);
    }

    /** The angle to another signature: 0 for the same direction, and 1 for a right angle or more. */
    public double distance(Signature other) {
        int differing = 0;
        for (int i = 0; i < WORDS; i++) {
            differing += Long.bitCount(words[i] ^ other.words[i]);
        }
        return Math.min(BITS, 2 * differing) / (double) BITS;
    }

    void write(DataOutput out) throws IOException {
        for (long word : words) {
            out.writeLong(word);
        }
    }

    static Signature read(DataInput in) throws IOException {
        long[] words = new long[WORDS];
        for (int i = 0; i < WORDS; i++) {
            words[i] = in.readLong();
        }
        return new Signature(words);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Signature signature && Arrays.equals(words, signature.words);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(words);
    }
}
