package io.flowcut.activities.step;

import io.flowcut.activities.storage.RecordStore;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.workflows.video.FrameRange;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Records of a step over a whole video, from its chunks; one chunk is open at a time. Not thread-safe. */
public final class ChunkedRecords implements AutoCloseable {
    private final RecordStore store;
    private final Iterator<FrameRange> chunks;
    private final Iterator<StepKey> keys;
    private @Nullable Records open;
    private int left;
    private int skipped;

    /**
     * @param frame the one that is read first, of the first chunk
     * @param chunks chunks in the order of the video, without holes
     * @param keys for each chunk the key of the step's output
     */
    public ChunkedRecords(int frame, RecordStore store, List<FrameRange> chunks, List<StepKey> keys) {
        this.store = store;
        this.chunks = chunks.iterator();
        this.keys = keys.iterator();
        skipped = frame - chunks.get(0).first();
    }

    /** The same, with the key that a function gives each chunk. */
    public static ChunkedRecords from(
            int frame, RecordStore store, List<FrameRange> chunks, Function<FrameRange, StepKey> key) {
        return new ChunkedRecords(frame, store, chunks, chunks.stream().map(key).toList());
    }

    public byte[] next() {
        if (open == null) {
            open = Records.open(store, keys.next());
            left = chunks.next().size();
        }
        for (; skipped > 0; skipped--, left--) {
            open.next();
        }
        byte[] record = open.next();
        if (--left == 0) {
            close();
        }
        return record;
    }

    @Override
    public void close() {
        if (open != null) {
            open.close();
            open = null;
        }
    }
}
