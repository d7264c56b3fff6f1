package io.flowcut.activities.label;

import io.flowcut.activities.base.storage.ArtifactSink;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.workflows.ArtifactRef;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** A long file in the making, as compressed pieces in the store, which outlive the worker that wrote them. Not thread-safe. */
final class JsonPieces extends OutputStream {
    private static final int BUFFER = 1 << 16;

    private final ArtifactStore store;
    private final List<ArtifactRef> stored;
    private @Nullable Piece open;
    private long bytes;
    private boolean dropping;

    /** @param earlier the pieces of other attempts; if there are any, what is written is dropped until {@link #goOn} */
    JsonPieces(ArtifactStore store, List<ArtifactRef> earlier) {
        this.store = store;
        stored = new ArrayList<>(earlier);
        dropping = !earlier.isEmpty();
    }

    private static final class Piece extends GZIPOutputStream {
        private final ArtifactSink sink;

        Piece(ArtifactSink sink) throws IOException {
            super(sink.stream(), BUFFER);
            this.sink = sink;
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    /** Whether the writer has yet to reach the end of the earlier pieces. */
    boolean isDropping() {
        return dropping;
    }

    void goOn() {
        dropping = false;
    }

    /** Those that are in no stored piece. */
    long openBytes() {
        return bytes;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] content, int offset, int length) throws IOException {
        if (dropping) {
            return;
        }
        if (open == null) {
            open = new Piece(store.create("application/gzip"));
        }
        open.write(content, offset, length);
        bytes += length;
    }

    /** Stores what was written, and returns all pieces. */
    List<ArtifactRef> cut() throws IOException {
        if (open != null) {
            open.close();
            stored.add(open.sink.commit());
            discard();
        }
        return List.copyOf(stored);
    }

    /** @param copied run after each piece */
    void copyTo(OutputStream file, Runnable copied) throws IOException {
        for (ArtifactRef piece : cut()) {
            try (InputStream in = new GZIPInputStream(store.open(piece), BUFFER)) {
                in.transferTo(file);
            }
            copied.run();
        }
    }

    /** Drops what is in no stored piece. Closing does not, since a writer of JSON closes its stream before the last cut. */
    void discard() {
        if (open != null) {
            open.sink.close();
        }
        open = null;
        bytes = 0;
    }
}
