package io.flowcut.activities.shots;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.workflows.video.Bisection;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.ListIterator;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Stores by chunks what is found by parts: shots, or pieces of long ones. It goes on at the first chunk that is missing. Not thread-safe. */
public final class PartWriter {
    /** Frames of a shot that are looked at together; memory grows with them. */
    private static final int MOST_FRAMES = 240;

    /** So many chunks are all looked up before the work goes on. */
    private static final int FEW_CHUNKS = 256;

    private final ArtifactStore store;
    private final StepProgress progress;
    private final Function<FrameRange, StepKey> key;
    private final ListIterator<FrameRange> open;
    private final List<FrameRange> parts;
    private final Deque<byte[]> found = new ArrayDeque<>();
    private final int missing;
    private int done;

    /**
     * @param chunks all chunks, in the order of the video
     * @param shots the first frame of each shot
     */
    public PartWriter(
            ArtifactStore store,
            List<FrameRange> chunks,
            Function<FrameRange, StepKey> key,
            List<Integer> shots,
            StepProgress progress) {
        this.store = store;
        this.key = key;
        this.progress = progress;
        int stored =
                countStored(ComputedList.of(chunks, chunk -> key.apply(chunk).hex()));
        int frames = chunks.getLast().end();
        open = chunks.listIterator(stored);
        missing = stored == chunks.size() ? frames : chunks.get(stored).first();
        parts = IntStream.range(0, shots.size())
                .mapToObj(shot -> shot(shots, shot, frames))
                .flatMap(shot -> parts(shot).stream())
                .filter(part -> part.end() > missing)
                .toList();
        done = parts.isEmpty() ? frames : parts.get(0).first();
    }

    /**
     * Chunks are stored in order, so bisection finds where the work on a long video was interrupted. It may miss a chunk that the store has lost
     * since. The reader of that chunk has the video begin again, and then the last chunk is there, and all are looked up.
     */
    private int countStored(List<String> keys) {
        if (keys.size() > FEW_CHUNKS && !store.has(keys.getLast())) {
            return Bisection.count(keys.size(), chunk -> store.has(keys.get(chunk)));
        }
        return store.countLeading(keys, progress.counting("chunks looked up", keys.size())::finished);
    }

    /** @param shots the first frame of each shot of a video of so many frames */
    public static FrameRange shot(List<Integer> shots, int index, int frames) {
        return new FrameRange(shots.get(index), index + 1 < shots.size() ? shots.get(index + 1) : frames);
    }

    /** A long shot has several of equal length. */
    public static List<FrameRange> parts(FrameRange shot) {
        List<FrameRange> all = new ArrayList<>();
        for (int first = shot.first(); first < shot.end(); ) {
            int parts = (shot.end() - first + MOST_FRAMES - 1) / MOST_FRAMES;
            int length = (shot.end() - first + parts - 1) / parts;
            all.add(new FrameRange(first, first + length));
            first += length;
        }
        return all;
    }

    /** The parts that have to be looked at, in order. */
    public List<FrameRange> parts() {
        return parts;
    }

    /** Takes the records of the frames of the next part, and stores the chunks that they complete. */
    public void add(List<byte[]> records) {
        found.addAll(records.subList(Math.max(0, missing - done), records.size()));
        done += records.size();
        while (open.hasNext()) {
            FrameRange chunk = open.next();
            if (chunk.size() > found.size()) {
                open.previous();
                return;
            }
            store.write(key.apply(chunk).hex(), out -> {
                for (int t = 0; t < chunk.size(); t++) {
                    Records.append(out, found.removeFirst());
                }
            });
            progress.stored();
        }
    }
}
