package io.flowcut.activities.shots;

import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.models.objectness.ObjectnessNetwork;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.error.FlowCutException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.DoubleSummaryStatistics;

/**
 * What is kept of the image of a frame: its colours on a grid of tokens, and where the flow is to be believed.
 *
 * @param colours 4 numbers a token: the mean of L, a and b, and their mean deviation
 * @param support how much better the flow explains the frames beside this one than the camera's motion does, from -1 to 1
 * @param objectness how surely a token is part of {@linkplain ObjectnessNetwork an object}, from 0 to 1; empty in frames that were not asked
 * @param embeddings of the object that a token {@linkplain ObjectnessNetwork seems to be part of}; empty as well
 */
public record FrameTokens(
        int rows, int columns, float[] colours, float[] support, float[] objectness, float[] embeddings) {
    /** Tokens along the longer side. */
    static final int LONGEST = 54;

    public static final int CHANNELS = 4;

    /** How the numbers become bytes: factor and offset of L, a, b, deviation, support, objectness and the five of an embedding. */
    private static final float[][] SCALES = {
        {2.55f, 0}, {1, 128}, {1, 128}, {6, 0}, {127, 128}, {255, 0}, {4, 50}, {4, 50}, {20, 128}, {20, 128}, {40, 128}
    };

    /** Parts along a side of an image that has so many along its longer side. */
    public static int along(int side, int width, int height, int longest) {
        return Math.max(1, Math.round((float) side * longest / Math.max(width, height)));
    }

    /**
     * The token that the flow leads to from the middle of one.
     *
     * @param flow on the coarse grid, in cells
     * @return the row and column there, which may lie outside of the grid
     */
    int[] target(int token, FlowField flow) {
        int column = token % columns;
        int row = token / columns;
        float scaleX = (float) flow.width() / columns;
        float scaleY = (float) flow.height() / rows;
        int x = (int) ((column + 0.5f) * scaleX);
        int y = (int) ((row + 0.5f) * scaleY);
        int cell = 2 * (y * flow.width() + x);
        return new int[] {
            Math.round(row + flow.vectors()[cell + 1] / scaleY), Math.round(column + flow.vectors()[cell] / scaleX)
        };
    }

    /** The mean under a mask of any size, in a frame that has objectness. */
    public double objectnessUnder(Rle mask) {
        DoubleSummaryStatistics values = new DoubleSummaryStatistics();
        mask.forEachPixel(pixel -> values.accept(objectness[
                pixel / mask.width() * rows / mask.height() * columns
                        + pixel % mask.width() * columns / mask.width()]));
        return values.getAverage();
    }

    /** The record of a frame: a deflated byte for each number, less the one to its left. */
    public byte[] encode() {
        return Deflated.encode(Deflated.FAST, out -> {
            out.writeShort(rows);
            out.writeShort(columns);
            out.writeBoolean(objectness.length > 0);
            for (int channel = 0; channel < CHANNELS; channel++) {
                write(out, colours, channel, CHANNELS, SCALES[channel]);
            }
            write(out, support, 0, 1, SCALES[CHANNELS]);
            write(out, objectness, 0, 1, SCALES[CHANNELS + 1]);
            for (int channel = 0; channel < ObjectnessNetwork.EMBEDDING; channel++) {
                write(out, embeddings, channel, ObjectnessNetwork.EMBEDDING, SCALES[CHANNELS + 2 + channel]);
            }
        });
    }

    /** Writes every {@code step}th value. */
    private static void write(DataOutputStream out, float[] values, int first, int step, float[] scale)
            throws IOException {
        byte[] differences = new byte[values.length / step];
        int last = 0;
        for (int i = first, token = 0; i < values.length; i += step, token++) {
            int kept = Math.max(0, Math.min(255, Math.round(values[i] * scale[0] + scale[1])));
            differences[token] = (byte) (kept - last);
            last = kept;
        }
        out.write(differences);
    }

    /** @throws FlowCutException of type Storage when it is none */
    public static FrameTokens decode(byte[] record) {
        return Deflated.decode("tokens of a frame", record, in -> {
            int rows = in.readUnsignedShort();
            int columns = in.readUnsignedShort();
            float[] colours = new float[CHANNELS * rows * columns];
            float[] support = new float[rows * columns];
            float[] objectness = new float[in.readBoolean() ? rows * columns : 0];
            float[] embeddings = new float[ObjectnessNetwork.EMBEDDING * objectness.length];
            for (int channel = 0; channel < CHANNELS; channel++) {
                read(in, colours, channel, CHANNELS, SCALES[channel]);
            }
            read(in, support, 0, 1, SCALES[CHANNELS]);
            read(in, objectness, 0, 1, SCALES[CHANNELS + 1]);
            for (int channel = 0; channel < ObjectnessNetwork.EMBEDDING; channel++) {
                read(in, embeddings, channel, ObjectnessNetwork.EMBEDDING, SCALES[CHANNELS + 2 + channel]);
            }
            return new FrameTokens(rows, columns, colours, support, objectness, embeddings);
        });
    }

    private static void read(DataInputStream in, float[] values, int first, int step, float[] scale)
            throws IOException {
        byte[] differences = new byte[values.length / step];
        in.readFully(differences);
        int last = 0;
        for (int i = first, token = 0; i < values.length; i += step, token++) {
            last = (last + differences[token]) & 0xff;
            values[i] = (last - scale[1]) / scale[0];
        }
    }
}
