package io.flowcut.activities.propose.motion;

import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.models.fusion.FusionNetwork;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.shots.VideoRecords;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Finds the objects of a video, shot by shot. The package {@code foreground} says which pixels are objects, and
 * {@link InstanceMasks} divides them into instances.
 */
public final class ObjectFinder {
    public static final String STEP = Shots.STEP;
    static final int VERSION = 24;

    /** That of 0.2.0, and of the third build of 0.1.0. */
    static final int RELEASED_VERSION = 20;

    private final Host host;
    private final FusionNetwork fusion;
    private final InstancesConfig config;

    public ObjectFinder(Host host, FusionNetwork fusion, InstancesConfig config) {
        this.host = host;
        this.fusion = fusion;
        this.config = config;
    }

    /**
     * The key of the objects of a chunk: they depend on the whole video.
     *
     * @param tokens key of the tokens of the whole video
     * @param fusion digest of the {@link FusionNetwork}, or nothing
     */
    static StepKey key(int version, StepKey tokens, String fusion, InstancesConfig config, FrameRange chunk) {
        return StepKey.of(STEP, version)
                .input(tokens.hex())
                .input(fusion)
                .config(config)
                .frames(chunk);
    }

    /**
     * Stores token masks for each frame. It goes on at the first chunk whose masks are missing.
     *
     * @param objects the key of a chunk
     * @param shots the first frame of each shot
     * @param progress is told the frames whose objects are found; one that has passed half of the search counts a half
     */
    public StepStats process(
            VideoKeys keys, Function<FrameRange, StepKey> objects, List<Integer> shots, StepProgress progress) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            int frames = keys.video().frames();
            int reused =
                    findObjects(keys, new PartWriter(host.store(), keys.chunks(), objects, shots, progress), progress);
            return new StepStats(STEP, frames - reused, reused, time.seconds());
        }
    }

    /** Returns the number of frames before the first part that had to be looked at. */
    private int findObjects(VideoKeys keys, PartWriter writer, StepProgress progress) {
        List<FrameRange> parts = writer.parts();
        if (parts.isEmpty()) {
            return keys.video().frames();
        }
        int first = parts.get(0).first();
        try (VideoRecords records = new VideoRecords(host.store(), keys, first);
                FrameSource source = host.videos().apply(keys.video())) {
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
            host.runner()
                    .runParts(
                            new PartStep(parts, records, source, fusion, config, advance),
                            parts.size(),
                            progress.attempt(),
                            keep,
                            report);
        }
        return first;
    }
}
