package io.flowcut.activities.base.storage;

import java.nio.ByteBuffer;
import org.bytedeco.javacpp.indexer.HalfIndexer;

/**
 * Floats as IEEE 754-2008 binary16 ("half") numbers: largest finite value 65504, smallest positive 2^-24, relative precision
 * 2^-11.
 */
public final class HalfFloat {
    public static final float MAX_VALUE = 65504f;

    /** The value of each half, by its bits. */
    private static final float[] VALUES = new float[1 << Short.SIZE];

    static {
        for (int bits = 0; bits < VALUES.length; bits++) {
            VALUES[bits] = HalfIndexer.toFloat(bits);
        }
    }

    private HalfFloat() {}

    /** Writes all values as halves at the position of {@code target}, in its byte order; 2 bytes a value. */
    public static void write(float[] values, ByteBuffer target) {
        short[] halves = new short[values.length];
        for (int i = 0; i < halves.length; i++) {
            halves[i] = (short) HalfIndexer.fromFloat(values[i]);
        }
        target.asShortBuffer().put(halves);
        target.position(target.position() + Short.BYTES * halves.length);
    }

    /** Reads {@code count} halves from the position of {@code source}, in its byte order. */
    public static float[] read(ByteBuffer source, int count) {
        short[] halves = new short[count];
        source.asShortBuffer().get(halves);
        source.position(source.position() + Short.BYTES * count);
        float[] values = new float[count];
        for (int i = 0; i < count; i++) {
            values[i] = VALUES[halves[i] & 0xffff];
        }
        return values;
    }
}
