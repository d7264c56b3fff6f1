package io.flowcut.activities.mask;

import org.jspecify.annotations.Nullable;

/**
 * A mask on the token grid.
 *
 * @param tokens 1 inside, 0 outside, row-major
 * @param score quality score in [0, 1]
 * @param identity null where the matching has to find it
 * @param category the name of its class; null where it has none
 */
public record CoarseMask(
        int rows,
        int columns,
        byte[] tokens,
        double score,
        @Nullable Identity identity,
        @Nullable String category) {
    public CoarseMask {
        if (tokens.length != rows * columns) {
            throw new IllegalArgumentException("mask does not fit a grid of " + rows + "x" + columns);
        }
    }

    /** A mask without a class. */
    public CoarseMask(int rows, int columns, byte[] tokens, double score, @Nullable Identity identity) {
        this(rows, columns, tokens, score, identity, null);
    }

    /** A mask whose identity is not known. */
    public CoarseMask(int rows, int columns, byte[] tokens, double score) {
        this(rows, columns, tokens, score, null);
    }
}
