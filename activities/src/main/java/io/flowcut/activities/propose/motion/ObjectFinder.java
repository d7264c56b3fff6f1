package io.flowcut.activities.propose.motion;

import io.flowcut.activities.base.step.FrameRunner;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.RecordStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.StoredChunk;
import io.flowcut.activities.shots.VideoRecords;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Finds the objects of a video, shot by shot. The package {@code foreground} says which pixels are objects, and
 * {@link InstanceMasks} divides them into instances.
 */
public final class ObjectFinder {
    public static final String STEP = Shots.STEP;
    private static final int VERSION = 20;

    private final RecordStore store;
    private final FrameRunner runner;
    private final FusionNetwork fusion;
    private final InstancesConfig config;

    public ObjectFinder(RecordStore store, FrameRunner runner, FusionNetwork fusion, InstancesConfig config) {
        this.store = store;
        this.runner = runner;
        this.fusion = fusion;
        this.config = config;
    }

    /**
     * The key of the objects of a chunk: they depend on the whole video.
     *
     * @param tokens key of the tokens of the whole video
     * @param fusion digest of the {@link FusionNetwork}, or nothing
     */
    public static StepKey key(StepKey tokens, String fusion, InstancesConfig config, FrameRange chunk) {
        return StepKey.of(STEP, VERSION)
                .input(tokens.hex())
                .input(fusion)
                .config(config)
                .frames(chunk);
    }

    /**
     * Stores token masks for each frame. It goes on at the first chunk whose masks are missing.
     *
     * @param chunks all chunks, in the order of the video
     * @param shots the first frame of each shot
     * @param progress is told the frames whose objects are found; one that has passed half of the search counts a half
     */
    public StepStats process(
            List<StoredChunk> chunks, List<Integer> shots, Supplier<FrameSource> video, StepProgress progress) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            int frames = chunks.get(chunks.size() - 1).frames().end();
            int reused = findObjects(chunks, new PartWriter(store, chunks, shots, progress), video, progress);
            return new StepStats(STEP, frames - reused, reused, time.seconds());
        }
    }

    /** Returns the number of frames before the first part that had to be looked at. */
    private int findObjects(
            List<StoredChunk> chunks, PartWriter writer, Supplier<FrameSource> video, StepProgress progress) {
        List<FrameRange> parts = writer.parts();
        if (parts.isEmpty()) {
            return chunks.get(chunks.size() - 1).frames().end();
        }
        int first = parts.get(0).first();
        try (VideoRecords records = new VideoRecords(store, chunks, first);
                FrameSource source = video.get()) {
            AtomicLong passed = new AtomicLong((long) PartStep.STAGES * first);
            IntConsumer advance = frames -> {
                // Parts are computed side by side, and the number must not go back.
                synchronized (passed) {
                    progress.finished((int) (passed.addAndGet(frames) / PartStep.STAGES));
                }
            };
            Runnable report = () -> advance.accept(0);
            Consumer<byte[]> keep = part -> {
                writer.add(PartStep.frames(part));
                report.run();
            };
            runner.runParts(
                    new PartStep(parts, records, source, fusion, config, advance),
                    parts.size(),
                    progress.attempt(),
                    keep,
                    report);
        }
        return first;
    }
}
