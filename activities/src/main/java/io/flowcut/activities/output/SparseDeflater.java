package io.flowcut.activities.output;

import com.google.common.primitives.Ints;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.Adler32;
import java.util.zip.Deflater;

/**
 * Makes a zlib stream (RFC 1950) of bytes that are mostly zero, as the rows of a label map are. Deflate takes as long for the background
 * as for the objects. But what follows a full flush refers to nothing before it, so long gaps are copied from pieces that were deflated once.
 */
final class SparseDeflater {
    /** Deflate with a window of 32 KiB. */
    private static final byte[] HEADER = {0x78, (byte) 0x9c};

    /** An empty block that is marked as the last. */
    private static final byte[] END = {3, 0};

    /** The shortest gap that is copied. A shorter one saves too little time for the bytes that a flush adds. */
    private static final int BLOCK = 1 << 13;

    /** The highest level at which zlib passes over a run without indexing each of its bytes. */
    private static final int LEVEL = 3;

    private static final byte[] ZEROS = new byte[BLOCK];

    /** Deflated gaps of 1, 2, 4 and more blocks. */
    private static final List<byte[]> GAPS = IntStream.range(0, 8)
            .mapToObj(power -> piece(new byte[BLOCK << power], 0, BLOCK << power, Deflater.DEFAULT_COMPRESSION))
            .toList();

    private SparseDeflater() {}

    static byte[] deflate(byte[] bytes) {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        stream.writeBytes(HEADER);
        Checksum checksum = new Checksum();
        int first = 0;
        while (first < bytes.length) {
            boolean gap = isGap(bytes, first);
            int end = first;
            while (end < bytes.length && isGap(bytes, end) == gap) {
                end = Math.min(bytes.length, end + BLOCK);
            }
            if (gap) {
                writeGap((end - first) / BLOCK, stream);
                checksum.addZeros(end - first);
            } else {
                checksum.add(bytes, first, end);
                stream.writeBytes(piece(bytes, first, end, LEVEL));
            }
            first = end;
        }
        stream.writeBytes(END);
        stream.writeBytes(Ints.toByteArray(checksum.value()));
        return stream.toByteArray();
    }

    /** Adler-32: a sum of the bytes, and a sum of that sum after each byte. A gap changes only the second, and need not be read. */
    private static final class Checksum {
        private static final int MODULUS = 65521;

        private long sum = 1;
        private long sumOfSums;

        void addZeros(int count) {
            sumOfSums = (sumOfSums + count * sum) % MODULUS;
        }

        void add(byte[] bytes, int first, int end) {
            Adler32 piece = new Adler32();
            piece.update(bytes, first, end - first);
            // The piece's own sum began at 1.
            long before = sum + MODULUS - 1;
            sumOfSums = (sumOfSums + (end - first) * before + (piece.getValue() >>> 16)) % MODULUS;
            sum = (before + (piece.getValue() & 0xffff)) % MODULUS;
        }

        int value() {
            return (int) (sumOfSums << 16 | sum);
        }
    }

    private static boolean isGap(byte[] bytes, int first) {
        return first + BLOCK <= bytes.length && Arrays.equals(bytes, first, first + BLOCK, ZEROS, 0, BLOCK);
    }

    private static void writeGap(int blocks, ByteArrayOutputStream stream) {
        int left = blocks;
        for (int power = GAPS.size() - 1; power >= 0; power--) {
            while (left >= 1 << power) {
                stream.writeBytes(GAPS.get(power));
                left -= 1 << power;
            }
        }
    }

    /** Deflated bytes that may stand between any other pieces. */
    private static byte[] piece(byte[] bytes, int first, int end, int level) {
        Deflater deflater = new Deflater(level, /* nowrap= */ true);
        try {
            deflater.setInput(bytes, first, end - first);
            ByteArrayOutputStream piece = new ByteArrayOutputStream();
            byte[] buffer = new byte[BLOCK];
            int length;
            do {
                length = deflater.deflate(buffer, 0, buffer.length, Deflater.FULL_FLUSH);
                piece.write(buffer, 0, length);
            } while (length == buffer.length);
            return piece.toByteArray();
        } finally {
            deflater.end();
        }
    }
}
