package io.flowcut.activities.objects;

import com.google.common.primitives.Chars;
import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.workflows.video.Box;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.Deflater;

/** The record of a frame where only key frames are looked at: empty for the others. Thread-safe. */
public final class KeyFrameCodec {
    /** Begins a binary record. No deflated one begins with it. */
    private static final byte BINARY = 0;

    /** The bits that say which parts an object of a binary record has. */
    private static final int BOX_ONLY = 1;

    private static final int COLOURS = 2;
    private static final int IDENTITY = 4;
    private static final int CATEGORY = 8;
    private static final int EMBEDDING = 16;

    private final FrameObjectsCodec codec = new FrameObjectsCodec();

    /** As deflated JSON. */
    public byte[] encode(Optional<FrameObjects> objects) {
        return objects.map(
                        found -> Deflated.encode(Deflater.DEFAULT_COMPRESSION, out -> out.write(codec.encode(found))))
                .orElse(new byte[0]);
    }

    /** In a form that is about twice as large, and many times as fast. A detector writes hundreds of such records a second. */
    public byte[] encodeBinary(Optional<FrameObjects> objects) {
        return objects.map(KeyFrameCodec::write).orElse(new byte[0]);
    }

    private static byte[] write(FrameObjects found) {
        ByteBuffer out = ByteBuffer.allocate(
                32 + found.objects().stream().mapToInt(KeyFrameCodec::mostBytes).sum());
        out.put(BINARY).putInt(found.frame()).putInt(found.width()).putInt(found.height());
        out.put((byte) (found.partial() ? 1 : 0));
        found.objects().forEach(object -> write(object, out));
        return Arrays.copyOf(out.array(), out.position());
    }

    private static int mostBytes(FrameObject object) {
        return 64
                + ColourHistogram.BINS
                + object.mask().compressed().length()
                + (object.category() == null ? 0 : 3 * object.category().length())
                + (object.embedding() == null ? 0 : 6 * object.embedding().values().length);
    }

    private static void write(FrameObject object, ByteBuffer out) {
        boolean hasColours = !object.colours().equals(ColourHistogram.NONE);
        out.put((byte) ((object.boxOnly() ? BOX_ONLY : 0)
                | (hasColours ? COLOURS : 0)
                | (object.identity() == null ? 0 : IDENTITY)
                | (object.category() == null ? 0 : CATEGORY)
                | (object.embedding() == null ? 0 : EMBEDDING)));
        if (object.boxOnly()) {
            IntStream.of(object.mask().boundingBox()).forEach(out::putInt);
        } else {
            object.mask().writeTo(out);
        }
        out.putDouble(object.score()).putFloat(object.activity());
        if (hasColours) {
            out.put(object.colours().bins());
        }
        if (object.identity() instanceof Identity(int since, int number, boolean whole)) {
            out.putInt(since).putInt(number).put((byte) (whole ? 1 : 0));
        }
        if (object.category() != null) {
            byte[] name = object.category().getBytes(StandardCharsets.UTF_8);
            out.putInt(name.length).put(name);
        }
        if (object.embedding() != null) {
            writeSparse(object.embedding().values(), out);
        }
    }

    /** The length, the number of values that are not 0, and each of these after its index. */
    private static void writeSparse(float[] values, ByteBuffer out) {
        int countAt = out.putChar(Chars.checkedCast(values.length)).position();
        char count = 0;
        out.putChar(count);
        for (int i = 0; i < values.length; i++) {
            if (values[i] != 0) {
                out.putChar((char) i).putFloat(values[i]);
                count++;
            }
        }
        out.putChar(countAt, count);
    }

    /**
     * A binary record is not checked, since the file of records has a checksum for it.
     *
     * @throws io.flowcut.workflows.error.FlowCutException of type Storage when it is none
     */
    public Optional<FrameObjects> decode(byte[] record) {
        if (record.length == 0) {
            return Optional.empty();
        }
        return Optional.of(
                record[0] == BINARY
                        ? read(ByteBuffer.wrap(record).position(1))
                        : Deflated.decode("objects of a key frame", record, in -> codec.decode(in.readAllBytes())));
    }

    private static FrameObjects read(ByteBuffer in) {
        int frame = in.getInt();
        int width = in.getInt();
        int height = in.getInt();
        boolean partial = in.get() != 0;
        List<FrameObject> objects = new ArrayList<>();
        while (in.hasRemaining()) {
            objects.add(readObject(in, width, height));
        }
        return new FrameObjects(frame, width, height, objects, partial);
    }

    private static FrameObject readObject(ByteBuffer in, int width, int height) {
        int parts = in.get();
        boolean boxOnly = (parts & BOX_ONLY) != 0;
        Rle mask = boxOnly
                ? Rle.ofBox(new Box(in.getInt(), in.getInt(), in.getInt(), in.getInt()), width, height)
                : Rle.readFrom(in);
        double score = in.getDouble();
        float activity = in.getFloat();
        ColourHistogram colours =
                (parts & COLOURS) == 0 ? ColourHistogram.NONE : new ColourHistogram(bytes(in, ColourHistogram.BINS));
        Identity identity = (parts & IDENTITY) == 0 ? null : new Identity(in.getInt(), in.getInt(), in.get() != 0);
        String category = (parts & CATEGORY) == 0 ? null : new String(bytes(in, in.getInt()), StandardCharsets.UTF_8);
        Embedding embedding = (parts & EMBEDDING) == 0 ? null : new Embedding(readSparse(in));
        return new FrameObject(mask, boxOnly, score, colours, identity, category, embedding, activity);
    }

    private static byte[] bytes(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static float[] readSparse(ByteBuffer in) {
        float[] values = new float[in.getChar()];
        for (int left = in.getChar(); left > 0; left--) {
            values[in.getChar()] = in.getFloat();
        }
        return values;
    }
}
