package io.flowcut.activities.base.storage;

import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.error.FlowCutException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.UUID;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * An object while it is written. Nothing is visible before {@link #commit()}; closing without it leaves no trace. Not
 * thread-safe. Every method throws {@link FlowCutException} of type Storage when the store cannot be written.
 */
public final class ArtifactSink implements AutoCloseable {
    /** Longer objects are collected in a draft, which gets its name when their digest is known. */
    private static final int IN_MEMORY = 2 << 20;

    private final FileSystem files;
    private final RecentObjects recent;
    private final Location draftPlace;
    private final BiFunction<String, Long, ArtifactRef> reference;
    private final MessageDigest digest = Sha256.begin();
    private final ByteArrayOutputStream beginning = new ByteArrayOutputStream();
    private FileSystem.@Nullable Draft draft;
    private long size;

    /** @param reference names an object by its SHA-256 and size; its key is where it comes to lie */
    ArtifactSink(
            FileSystem files, RecentObjects recent, Location drafts, BiFunction<String, Long, ArtifactRef> reference) {
        this.files = files;
        this.recent = recent;
        this.draftPlace = drafts.resolve(UUID.randomUUID().toString());
        this.reference = reference;
    }

    /** Writes to the object; closing it neither commits nor drops the object. */
    public OutputStream stream() {
        return new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                ArtifactSink.this.write(bytes, offset, length);
            }
        };
    }

    public void write(byte[] bytes) {
        write(bytes, 0, bytes.length);
    }

    public void write(byte[] bytes, int offset, int length) {
        digest.update(bytes, offset, length);
        size += length;
        try {
            if (draft == null && size > IN_MEMORY) {
                draft = files.create(draftPlace);
                beginning.writeTo(draft.stream());
                beginning.reset();
            }
            OutputStream out = draft == null ? beginning : draft.stream();
            out.write(bytes, offset, length);
        } catch (IOException e) {
            throw DiskErrors.failure(draftPlace.parent(), e);
        }
    }

    /** Makes the object durable and visible; nothing can be written afterwards. */
    public ArtifactRef commit() {
        ArtifactRef ref = reference.apply(Sha256.finish(digest), size);
        Location place = Location.of(ref.uri());
        if (draft == null) {
            files.write(place, beginning::writeTo);
            if (recent.takes(ref)) {
                recent.put(ref, beginning.toByteArray());
            }
        } else {
            draft.commit(place);
        }
        return ref;
    }

    /** Drops what was written, unless it was committed. */
    @Override
    public void close() {
        if (draft != null) {
            draft.close();
        }
    }
}
