package io.flowcut.activities.objects;

import io.flowcut.activities.base.storage.Deflated;
import java.util.Optional;
import java.util.zip.Deflater;

/** The record of a frame where only key frames are looked at: empty for the others. Boxes and embeddings deflate well. Thread-safe. */
public final class KeyFrameCodec {
    private final FrameObjectsCodec codec = new FrameObjectsCodec();

    public byte[] encode(Optional<FrameObjects> objects) {
        return objects.map(
                        found -> Deflated.encode(Deflater.DEFAULT_COMPRESSION, out -> out.write(codec.encode(found))))
                .orElse(new byte[0]);
    }

    /** @throws io.flowcut.workflows.error.FlowCutException of type Storage when it is none */
    public Optional<FrameObjects> decode(byte[] record) {
        return record.length == 0
                ? Optional.empty()
                : Optional.of(Deflated.decode("objects of a key frame", record, in -> codec.decode(in.readAllBytes())));
    }
}
