package io.flowcut.activities.video.probe;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Several levels of an image in one {@code long}. The probe sums every pixel of a video, and the JIT does not vectorise sums of bytes. */
final class PackedLevels {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());
    private static final long EVEN_BYTES = 0x00ff00ff00ff00ffL;

    /** A product with this has the sum of all four quarters of a number in its highest quarter. */
    private static final long ADD_QUARTERS = 0x0001000100010001L;

    private static final long HIGH_BITS = 0x8080808080808080L;

    private PackedLevels() {}

    /** Eight levels in a row, the first in the lowest byte. */
    static long eight(byte[] levels, int first) {
        return (long) LONGS.get(levels, first);
    }

    /** Four levels in a row, and the four below them. */
    static long fourByTwo(byte[] levels, int first, int width) {
        long upper = (int) INTS.get(levels, first);
        return (upper << Integer.SIZE) | Integer.toUnsignedLong((int) INTS.get(levels, first + width));
    }

    /** The absolute difference of each pair of levels. */
    static long differences(long one, long other) {
        // With its high bit set, no byte borrows from the next, and that bit compares the lower seven.
        long lower = (one | HIGH_BITS) - (other & ~HIGH_BITS);
        long less = ((~one & other) | ~((one ^ other) | lower)) & HIGH_BITS;
        long swap = (one ^ other) & ((less >>> 7) * 0xff);
        return (one ^ swap) - (other ^ swap);
    }

    static int sum(long packed) {
        long pairs = (packed & EVEN_BYTES) + ((packed >>> Byte.SIZE) & EVEN_BYTES);
        return (int) ((pairs * ADD_QUARTERS) >>> (Long.SIZE - Short.SIZE));
    }

    /** A level that none of these exceeds: it has every bit that any of them has. */
    static int ceiling(long packed) {
        long four = packed | (packed >>> Integer.SIZE);
        long two = four | (four >>> Short.SIZE);
        return (int) (two | (two >>> Byte.SIZE)) & 0xff;
    }
}
