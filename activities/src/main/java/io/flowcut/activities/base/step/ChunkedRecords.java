package io.flowcut.activities.base.step;

import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.workflows.video.FrameRange;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records of a step over a whole video, from its chunks; one chunk is open at a time. Not thread-safe. */
public final class ChunkedRecords implements AutoCloseable {
    private static final int MOST_AHEAD = 8;

    private final RecordStore store;
    private final List<FrameRange> chunks;
    private final List<StepKey> keys;
    private final Deque<Supplier<Optional<InputStream>>> ahead = new ArrayDeque<>();
    private int opened;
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
        while (this.chunks.get(next).end() <= first) {
            next++;
        }
        skipped = first - this.chunks.get(next).first();
    }

    public byte[] next() {
        if (open == null) {
            open = openNext();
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

    private Records openNext() {
        if (ahead.isEmpty()) {
            // Many readers want only a chunk or two, so it looks ahead by half of what was read.
            int end = Math.min(keys.size(), next + Math.max(1, Math.min(MOST_AHEAD, opened / 2)));
            ahead.addAll(store.openAhead(
                    keys.subList(next, end).stream().map(StepKey::hex).toList()));
        }
        opened++;
        return Records.of(store, keys.get(next), ahead.removeFirst().get());
    }

    @Override
    public void close() {
        if (open != null) {
            open.close();
            open = null;
        }
    }
}
