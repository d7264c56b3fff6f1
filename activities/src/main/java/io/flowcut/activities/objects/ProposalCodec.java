package io.flowcut.activities.objects;

import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.workflows.error.FlowCutException;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.Deflater;

/**
 * What a proposer found in a frame, as deflated bytes: rows, columns and number of objects, then for each its score and a byte for each
 * cell of the grid. Identities and classes follow, each only where an object has one.
 */
public final class ProposalCodec {

    private static final int IDENTITIES = 1;
    private static final int CLASSES = 2;

    private ProposalCodec() {}

    /** @param objects on a grid of this size; all have an identity, or none */
    public static byte[] encode(int width, int height, List<FrameObject> objects) {
        return Deflated.encode(Deflater.DEFAULT_COMPRESSION, out -> {
            out.writeShort(height);
            out.writeShort(width);
            out.writeInt(objects.size());
            for (FrameObject object : new FrameObjects(0, width, height, objects).objects()) {
                out.writeDouble(object.score());
                out.write(object.mask().decode().pixels());
            }
            if (objects.stream().anyMatch(object -> object.identity() != null)) {
                out.writeByte(IDENTITIES);
                for (FrameObject object : objects) {
                    Identity identity = Objects.requireNonNull(object.identity(), "all have an identity, or none");
                    out.writeInt(identity.since());
                    out.writeInt(identity.number());
                }
            }
            if (objects.stream().anyMatch(object -> object.category() != null)) {
                out.writeByte(CLASSES);
                for (FrameObject object : objects) {
                    out.writeUTF(Objects.requireNonNullElse(object.category(), ""));
                }
            }
        });
    }

    /** @throws FlowCutException of type Storage when it is none */
    public static List<FrameObject> decode(byte[] record) {
        return Deflated.decode("token masks", record, in -> {
            int height = in.readUnsignedShort();
            int width = in.readUnsignedShort();
            List<FrameObject> objects = new ArrayList<>();
            for (int count = in.readInt(); count > 0; count--) {
                double score = in.readDouble();
                BinaryMask mask = BinaryMask.empty(width, height);
                in.readFully(mask.pixels());
                objects.add(new FrameObject(Rle.encode(mask), score));
            }
            for (int part = in.read(); part > 0; part = in.read()) {
                for (int i = 0; i < objects.size(); i++) {
                    objects.set(i, read(part, objects.get(i), in));
                }
            }
            return objects;
        });
    }

    /** Parts come in the order of their numbers, so the object has none of the later ones yet. */
    private static FrameObject read(int part, FrameObject object, DataInputStream in) throws IOException {
        return switch (part) {
            case IDENTITIES -> object.with(new Identity(in.readInt(), in.readInt(), false), null, null);
            case CLASSES -> {
                String category = in.readUTF();
                yield object.with(object.identity(), category.isEmpty() ? null : category, null);
            }

            default -> throw new IOException("unknown part " + part);
        };
    }
}
