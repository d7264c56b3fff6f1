package io.flowcut.activities.shots;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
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

    private final RecordStore store;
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
            RecordStore store,
            List<FrameRange> chunks,
            Function<FrameRange, StepKey> key,
            List<Integer> shots,
            StepProgress progress) {
        this.store = store;
        this.key = key;
        int stored = 0;
        StepProgress looked = progress.counting("chunks looked up", chunks.size());
        while (stored < chunks.size() && store.has(key.apply(chunks.get(stored)).hex())) {
            looked.finished(++stored);
        }
        int frames = chunks.get(chunks.size() - 1).end();
        open = chunks.listIterator(stored);
        missing = stored == chunks.size() ? frames : chunks.get(stored).first();
        parts = IntStream.range(0, shots.size())
                .mapToObj(shot -> shot(shots, shot, frames))
                .flatMap(shot -> parts(shot).stream())
                .filter(part -> part.end() > missing)
                .toList();
        done = parts.isEmpty() ? frames : parts.get(0).first();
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
        }
    }
}
