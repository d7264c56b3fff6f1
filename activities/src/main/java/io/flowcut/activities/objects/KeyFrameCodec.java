package io.flowcut.activities.objects;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Chars;
import io.flowcut.activities.base.storage.Deflated;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.Deflater;

/** The record of a frame where only key frames are looked at: empty for the others. Boxes and embeddings deflate well. Thread-safe. */
public final class KeyFrameCodec {
    private static final byte END_OF_JSON = 0;

    private final FrameObjectsCodec codec = new FrameObjectsCodec();

    public byte[] encode(Optional<FrameObjects> objects) {
        return objects.map(
                        found -> Deflated.encode(Deflater.DEFAULT_COMPRESSION, out -> out.write(codec.encode(found))))
                .orElse(new byte[0]);
    }

    /**
     * The same with the embeddings in binary form, behind the JSON and a zero byte. That is many times faster where every frame has objects with long
     * embeddings.
     */
    public byte[] encodeBinary(Optional<FrameObjects> objects) {
        return objects.map(found -> Deflated.encode(Deflated.FAST, out -> {
                    out.write(codec.encode(with(
                            found,
                            found.objects().stream()
                                    .map(one -> one.with(one.identity(), one.category(), null))
                                    .toList())));
                    out.write(END_OF_JSON);
                    for (FrameObject one : found.objects()) {
                        out.write(sparse(
                                one.embedding() == null
                                        ? new float[0]
                                        : one.embedding().values()));
                    }
                }))
                .orElse(new byte[0]);
    }

    /** The length, the number of values that are not 0, and each of these after its index. */
    private static byte[] sparse(float[] values) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * Character.BYTES + (Character.BYTES + Float.BYTES) * values.length);
        bytes.putChar(Chars.checkedCast(values.length)).putChar((char) 0);
        char count = 0;
        for (char i = 0; i < values.length; i++) {
            if (values[i] != 0) {
                bytes.putChar(i).putFloat(values[i]);
                count++;
            }
        }
        return Arrays.copyOf(bytes.putChar(Character.BYTES, count).array(), bytes.position());
    }

    /** @throws io.flowcut.workflows.error.FlowCutException of type Storage when it is none */
    public Optional<FrameObjects> decode(byte[] record) {
        return record.length == 0
                ? Optional.empty()
                : Optional.of(Deflated.decode("objects of a key frame", record, in -> parse(in.readAllBytes())));
    }

    private FrameObjects parse(byte[] bytes) {
        int end = Bytes.indexOf(bytes, END_OF_JSON);
        if (end < 0) {
            return codec.decode(bytes);
        }
        FrameObjects found = codec.decode(Arrays.copyOf(bytes, end));
        ByteBuffer embeddings = ByteBuffer.wrap(bytes).position(end + 1);
        List<FrameObject> objects = new ArrayList<>();
        for (FrameObject one : found.objects()) {
            float[] values = new float[embeddings.getChar()];
            for (int left = embeddings.getChar(); left > 0; left--) {
                values[embeddings.getChar()] = embeddings.getFloat();
            }
            objects.add(one.with(one.identity(), one.category(), values.length == 0 ? null : new Embedding(values)));
        }
        return with(found, objects);
    }

    private static FrameObjects with(FrameObjects frame, List<FrameObject> objects) {
        return new FrameObjects(frame.frame(), frame.width(), frame.height(), objects, frame.partial());
    }
}
