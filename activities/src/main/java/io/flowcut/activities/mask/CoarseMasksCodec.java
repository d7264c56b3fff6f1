package io.flowcut.activities.mask;

import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Token masks of a frame as deflated bytes: rows, columns and number of masks, then for each its score and a byte for each
 * token. Where the masks have identities, these follow.
 */
public final class CoarseMasksCodec {
    private CoarseMasksCodec() {}

    public static byte[] encode(CoarseMasks frame) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new DeflaterOutputStream(bytes))) {
            out.writeShort(frame.rows());
            out.writeShort(frame.columns());
            out.writeInt(frame.masks().size());
            for (CoarseMask mask : frame.masks()) {
                out.writeDouble(mask.score());
                out.write(mask.tokens());
            }
            if (frame.masks().stream().anyMatch(mask -> mask.identity() != null)) {
                out.writeBoolean(true);
                for (CoarseMask mask : frame.masks()) {
                    Identity identity = Objects.requireNonNull(mask.identity(), "all masks have an identity, or none");
                    out.writeInt(identity.since());
                    out.writeInt(identity.number());
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("memory cannot be written", e);
        }
        return bytes.toByteArray();
    }

    /**
     * Reads a record back.
     *
     * @throws FlowCutException of type Storage when it is none
     */
    public static CoarseMasks decode(byte[] record) {
        try (DataInputStream in = new DataInputStream(new InflaterInputStream(new ByteArrayInputStream(record)))) {
            int rows = in.readUnsignedShort();
            int columns = in.readUnsignedShort();
            int count = in.readInt();
            List<CoarseMask> masks = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                double score = in.readDouble();
                byte[] tokens = new byte[rows * columns];
                in.readFully(tokens);
                masks.add(new CoarseMask(rows, columns, tokens, score));
            }
            if (in.read() > 0) {
                for (int i = 0; i < count; i++) {
                    CoarseMask mask = masks.get(i);
                    Identity identity = new Identity(in.readInt(), in.readInt(), false);
                    masks.set(i, new CoarseMask(rows, columns, mask.tokens(), mask.score(), identity));
                }
            }
            return new CoarseMasks(rows, columns, masks);
        } catch (IOException e) {
            throw FlowCutException.storage("token masks", "damaged: " + e.getMessage(), e);
        }
    }
}
