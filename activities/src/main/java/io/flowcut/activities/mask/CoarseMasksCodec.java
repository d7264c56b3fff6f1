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
 * token. Where the masks have identities or classes, these follow.
 */
public final class CoarseMasksCodec {
    private static final int IDENTITIES = 1;
    private static final int CLASSES = 2;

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
                out.writeByte(IDENTITIES);
                for (CoarseMask mask : frame.masks()) {
                    Identity identity = Objects.requireNonNull(mask.identity(), "all masks have an identity, or none");
                    out.writeInt(identity.since());
                    out.writeInt(identity.number());
                }
            }
            if (frame.masks().stream().anyMatch(mask -> mask.category() != null)) {
                out.writeByte(CLASSES);
                for (CoarseMask mask : frame.masks()) {
                    out.writeUTF(Objects.requireNonNullElse(mask.category(), ""));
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
            for (int part = in.read(); part > 0; part = in.read()) {
                for (int i = 0; i < count; i++) {
                    CoarseMask mask = masks.get(i);
                    Identity identity =
                            part == IDENTITIES ? new Identity(in.readInt(), in.readInt(), false) : mask.identity();
                    String category = part == CLASSES ? in.readUTF() : "";
                    masks.set(
                            i,
                            new CoarseMask(
                                    rows,
                                    columns,
                                    mask.tokens(),
                                    mask.score(),
                                    identity,
                                    category.isEmpty() ? null : category));
                }
            }
            return new CoarseMasks(rows, columns, masks);
        } catch (IOException e) {
            throw FlowCutException.storage("token masks", "damaged: " + e.getMessage(), e);
        }
    }
}
