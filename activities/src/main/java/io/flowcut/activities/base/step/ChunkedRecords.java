package io.flowcut.activities.base.step;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.FrameRange;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records of a step over a whole video, from its chunks; one chunk is open at a time. Not thread-safe. */
public final class ChunkedRecords implements AutoCloseable {

    private final RecordStore store;
    private final List<FrameRange> chunks;
    private final List<StepKey> keys;
    private final Supplier<Optional<InputStream>> contents;
    private int next;
    private @Nullable Records open;
    private int left;
    private int skipped;

    /**
     * @param first the frame that is read first
     * @param chunks in the order of the video, without holes; those before that frame are not opened
     * @param key of the step's output for a chunk
     */
    public <C> ChunkedRecords(
            int first, RecordStore store, List<C> chunks, Function<C, FrameRange> frames, Function<C, StepKey> key) {
        this.store = store;
        this.chunks = ComputedList.of(chunks, frames);
        keys = ComputedList.of(chunks, key);
        next = Bisection.count(chunks.size(), i -> this.chunks.get(i).end() <= first);
        skipped = first - this.chunks.get(next).first();
        contents = store.inOrder(ComputedList.of(keys.subList(next, keys.size()), StepKey::hex));
    }

    public byte[] next() {
        if (open == null) {
            open = Records.of(store, keys.get(next), contents.get());
            left = chunks.get(next++).size();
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
