package io.flowcut.activities.segment.crf;

import java.util.Arrays;

/**
 * Numbers the vertices of a lattice in the order in which they are met: a hash table with open addressing. It is sized by
 * the last lattice that it held, since one frame's lattice is about as large as that of the frame before.
 */
final class VertexTable {
    /** What {@link #find} answers for a key that is not there. */
    static final int MISSING = 0;

    /** The number of the first vertex. Slots 0 and 1 are no vertices; see {@link LatticeKernel#blur}. */
    static final int FIRST = 2;

    private static final long EMPTY = -1;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** Pairs of a key and its number: one look-up, one line of the cache. */
    private long[] pairs = new long[2 << 12];

    private long[] keys = new long[1 << 10];
    private int shift = 64 - 12;
    private int end;

    /** Begins a lattice: forgets all vertices and keeps the memory. */
    void clear() {
        Arrays.fill(pairs, EMPTY);
        end = FIRST;
    }

    /** The number after the last one given. */
    int end() {
        return end;
    }

    /** Key of the vertex that has the number {@code id}. */
    long key(int id) {
        return keys[id];
    }

    /** Number of the vertex, or {@link #MISSING}; the key is not negative. */
    int find(long key) {
        int at = place(key);
        return pairs[at] == key ? (int) pairs[at + 1] : MISSING;
    }

    /** Number of the vertex, the next one when it was not there; the key is not negative. */
    int findOrAdd(long key) {
        int at = place(key);
        if (pairs[at] == key) {
            return (int) pairs[at + 1];
        }
        if (end == keys.length) {
            keys = Arrays.copyOf(keys, 2 * end);
        }
        keys[end] = key;
        pairs[at] = key;
        pairs[at + 1] = end;
        // A load of at most a half keeps probes short: most look-ups of neighbours in five dimensions miss.
        if (4 * (end - FIRST + 1) > pairs.length) {
            grow();
        }
        return end++;
    }

    /** Where the key stands, or the empty place where it would. */
    private int place(long key) {
        long[] table = pairs;
        int mask = table.length - 1;
        int at = (int) ((key * MULTIPLIER) >>> shift) << 1;
        while (table[at] != key && table[at] != EMPTY) {
            at = (at + 2) & mask;
        }
        return at;
    }

    private void grow() {
        long[] old = pairs;
        pairs = new long[2 * old.length];
        shift--;
        Arrays.fill(pairs, EMPTY);
        for (int i = 0; i < old.length; i += 2) {
            if (old[i] != EMPTY) {
                System.arraycopy(old, i, pairs, place(old[i]), 2);
            }
        }
    }
}
