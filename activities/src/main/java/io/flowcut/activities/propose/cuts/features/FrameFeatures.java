package io.flowcut.activities.propose.cuts.features;

import io.flowcut.activities.base.storage.HalfFloat;
import io.flowcut.workflows.error.FlowCutException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Token features of one frame, not necessarily normalised.
 *
 * @param rgb features of the image, (N, D) row-major with N = rows * columns in row-major grid order
 * @param flow features of the flow, (N, E); all zero for a video of one frame
 * @param motion how surely each token moves against the camera, (N) in [0, 1]; all zero where it is not known
 */
public record FrameFeatures(int rows, int columns, float[] rgb, float[] flow, float[] motion) {
    private static final int VERSION = 2;
    private static final int HEADER_BYTES = 5 * Integer.BYTES;

    public FrameFeatures {
        int tokens = rows * columns;
        boolean isGrid = rows >= 1 && columns >= 1;
        if (!isGrid || rgb.length % tokens != 0 || flow.length % tokens != 0 || motion.length != tokens) {
            throw new IllegalArgumentException("features do not fit a grid of " + rows + "x" + columns);
        }
    }

    public int tokens() {
        return rows * columns;
    }

    /**
     * The bytes of one record, little endian:
     *
     * <pre>
     * int    version, 2
     * int    rows of the token grid
     * int    columns of the token grid
     * int    D, features of the image per token
     * int    E, features of the flow per token
     * half[] features of the image, (rows * columns, D) row-major
     * half[] features of the flow, (rows * columns, E) row-major
     * half[] motion, (rows * columns)
     * </pre>
     *
     * Halves have a relative precision of 2^-11, far below what moves an affinity.
     */
    public byte[] encode() {
        int tokens = tokens();
        byte[] record = new byte[HEADER_BYTES + Short.BYTES * (rgb.length + flow.length + tokens)];
        ByteBuffer buffer = ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN);
        buffer.putInt(VERSION).putInt(rows).putInt(columns);
        buffer.putInt(rgb.length / tokens).putInt(flow.length / tokens);
        HalfFloat.write(rgb, buffer);
        HalfFloat.write(flow, buffer);
        HalfFloat.write(motion, buffer);
        return record;
    }

    /** @throws FlowCutException of type Storage when it is none */
    public static FrameFeatures decode(byte[] record) {
        ByteBuffer buffer = ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN);
        if (record.length < HEADER_BYTES || buffer.getInt() != VERSION) {
            throw malformed("not one of version " + VERSION);
        }
        int rows = buffer.getInt();
        int columns = buffer.getInt();
        int rgb = buffer.getInt();
        int flow = buffer.getInt();
        if (rows < 1 || columns < 1 || rgb < 0 || flow < 0) {
            throw malformed("a grid of " + rows + "x" + columns + " with " + rgb + " and " + flow + " features");
        }
        // In double precision, for the product of damaged numbers overflows a long.
        double values = ((double) rgb + flow + 1) * rows * columns;
        if (values * Short.BYTES != buffer.remaining()) {
            throw malformed(buffer.remaining() + " bytes for " + (long) values + " numbers");
        }
        int tokens = rows * columns;
        float[] ofImage = HalfFloat.read(buffer, tokens * rgb);
        float[] ofFlow = HalfFloat.read(buffer, tokens * flow);
        return new FrameFeatures(rows, columns, ofImage, ofFlow, HalfFloat.read(buffer, tokens));
    }

    private static FlowCutException malformed(String cause) {
        return FlowCutException.storage("features record", cause, null);
    }
}
