package io.flowcut.activities.base.step;

import com.google.common.primitives.Ints;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.Sha256;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.commons.lang3.function.FailableConsumer;

/**
 * The records of a long chunk that are stored before it is finished, so that a lost worker costs less than a minute. A checkpoint is keyed by its first
 * frame and holds its length, so each one leads to the next. No result refers to them, and the garbage collection removes them. Not thread-safe.
 */
final class ChunkCheckpoints {
    /** A fast model finishes its chunk sooner, and so stores none. */
    private static final Duration INTERVAL = Duration.ofSeconds(40);

    private final RecordStore store;
    private final StepKey key;
    private final FrameRange frames;
    private final StepProgress progress;
    private final List<byte[]> unsaved = new ArrayList<>();
    private long savedNanos = System.nanoTime();
    private int saved;

    ChunkCheckpoints(RecordStore store, StepKey key, FrameRange frames, StepProgress progress) {
        this.store = store;
        this.key = key;
        this.frames = frames;
        this.progress = progress;
    }

    /** Hands over the records that earlier attempts have stored, and returns the frames that are left. The last frame is never in a checkpoint. */
    FrameRange replay(FailableConsumer<byte[], IOException> out) throws IOException {
        for (Optional<InputStream> next = store.open(nextKey()); next.isPresent(); next = store.open(nextKey())) {
            String stored = nextKey();
            try (Records records = new Records("checkpoint " + stored, next.get(), () -> store.remove(stored))) {
                for (int left = Ints.fromByteArray(records.next()); left > 0; left--) {
                    out.accept(records.next());
                    saved++;
                }
            }
        }
        return new FrameRange(frames.first() + saved, frames.end());
    }

    private String nextKey() {
        return new Sha256().text(key.hex()).text("checkpoint at " + saved).hex();
    }

    /** Takes the record of the next frame. */
    void add(byte[] record) {
        unsaved.add(record);
    }

    /** Stores a checkpoint if one is due. Only the frames since the last one are reported as computed, since these are what a lost worker costs. */
    void report(double seconds) {
        if (!isComplete() && System.nanoTime() - savedNanos > INTERVAL.toNanos()) {
            save();
        }
        progress.done(new StepStats(key.step(), unsaved.size(), saved, seconds));
    }

    /** Keeps what a failed attempt has finished, so that a model which crashes now and then gets through its chunk. The report tells the next attempt so. */
    void saveBeforeRetry(double seconds) {
        if (!isComplete() && !unsaved.isEmpty()) {
            save();
            report(seconds);
        }
    }

    /** @throws StepStoppedException after storing a checkpoint, if frames are left because the process is about to end */
    void requireComplete() {
        if (!isComplete()) {
            save();
            throw new StepStoppedException(StepStoppedException.Reason.DRAINING, "the worker stops");
        }
    }

    private boolean isComplete() {
        return saved + unsaved.size() == frames.size();
    }

    private void save() {
        if (unsaved.isEmpty()) {
            return;
        }
        store.write(nextKey(), out -> {
            Records.append(out, Ints.toByteArray(unsaved.size()));
            for (byte[] record : unsaved) {
                Records.append(out, record);
            }
        });
        saved += unsaved.size();
        unsaved.clear();
        savedNanos = System.nanoTime();
        progress.stored();
    }
}
