package io.flowcut.activities.select;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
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
        double[] sides = new double[BITS];
        for (int i = 0; i < DIMENSION; i++) {
            for (int bit = 0; bit < BITS; bit++) {
                sides[bit] += NORMALS[i * BITS + bit] * descriptor[i];
            }
        }
        return ofSigns(sides);
    }

    /** The weighted majority of each bit, which stands for the mean direction. */
    static Signature mean(List<Signature> signatures, double[] weights) {
        double[] votes = new double[BITS];
        for (int i = 0; i < weights.length; i++) {
            long[] own = signatures.get(i).words;
            for (int bit = 0; bit < BITS; bit++) {
                votes[bit] += weights[i] * (2 * (own[bit / Long.SIZE] >>> (bit % Long.SIZE) & 1) - 1);
            }
        }
        return ofSigns(votes);
    }

    private static Signature ofSigns(double[] values) {
        long[] words = new long[WORDS];
        for (int bit = 0; bit < BITS; bit++) {
            words[bit / Long.SIZE] |= (values[bit] > 0 ? 1L : 0) << (bit % Long.SIZE);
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
