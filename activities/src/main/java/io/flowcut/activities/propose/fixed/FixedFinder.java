package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.step.Work;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.FrameObjectsCodec;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Stores the objects of each frame of a fixed camera: final masks of the view's size, with identities that hold for a whole shot. After a kill
 * it goes on with the part that it was working on, from the checkpoint that the part before has left.
 */
public final class FixedFinder {
    public static final String STEP = "background";

    /** Part of the keys of what it stores. */
    public static final int VERSION = 1;

    private static final FrameObjectsCodec CODEC = new FrameObjectsCodec();

    private final Host host;
    private final VideoKeys keys;
    private final FrameSize frame;

    public FixedFinder(Host host, VideoKeys keys) {
        this.host = host;
        this.keys = keys;
        frame = new FrameSize(keys.video().width(), keys.video().height());
    }

    /**
     * @param objects the key of a chunk
     * @param shots the first frame of each shot
     * @param chosen whether a shot is this proposer's; the frames of the others get no objects
     */
    public StepStats process(
            Function<FrameRange, StepKey> objects,
            List<Integer> shots,
            Predicate<FrameRange> chosen,
            Counts counts,
            StepProgress progress) {
        int frames = keys.video().frames();
        try (SharedTime.Share time = SharedTime.PROCESS.begin();
                FrameSource source = host.videos().apply(keys.video())) {
            PartWriter writer = new PartWriter(host.store(), keys.chunks(), objects, shots, progress);
            int resumed =
                    writer.parts().isEmpty() ? frames : writer.parts().get(0).first();

            StepKey checkpoints = objects.apply(keys.chunks().get(0));
            int[] done = {resumed};
            long[] reads = {0};
            IntFunction<RgbImage> read = t -> {
                progress.done(
                        new StepStats(STEP, done[0] - resumed, resumed, time.seconds()),
                        new Work("frames read for subtraction", ++reads[0], 0));
                return source.read(t);
            };
            Consumer<List<FrameObjects>> sink = part -> {
                writer.add(part.stream().map(CODEC::encode).toList());
                done[0] += part.size();
            };
            for (int index = 0; index < shots.size(); index++) {
                FrameRange shot = PartWriter.shot(shots, index, frames);
                List<FrameRange> parts = PartWriter.parts(shot);
                int first = (int)
                        parts.stream().filter(part -> part.first() < resumed).count();
                if (first < parts.size() && chosen.test(shot)) {
                    boolean movingOnly = keys.config().instances().movingOnly();
                    find(
                            new FixedShot(Scene.of(keys.video(), shot, read), shot, frame, counts, movingOnly, read),
                            parts,
                            first,
                            checkpoints,
                            sink);
                } else {
                    parts.subList(first, parts.size()).forEach(part -> sink.accept(empty(part)));
                }
            }
            return new StepStats(STEP, frames - resumed, resumed, time.seconds());
        }
    }

    /** Finds the objects of a shot's parts, from one on. Where checkpoints were removed from the store, the parts since the last one are computed again. */
    private void find(
            FixedShot shot, List<FrameRange> parts, int first, StepKey checkpoints, Consumer<List<FrameObjects>> sink) {
        IntFunction<StepKey> key =
                part -> StepKey.of(STEP, VERSION).input(checkpoints.hex()).frames(parts.get(part));
        int from = first;
        while (from > 0 && !host.store().has(key.apply(from).hex())) {
            from--;
        }
        FixedShot.Checkpoint checkpoint = from == 0 ? shot.start() : load(key.apply(from));
        for (int part = from; part < parts.size(); part++) {
            FixedShot.Found found = shot.process(parts.get(part), checkpoint);
            checkpoint = found.next();
            if (part + 1 < parts.size()) {
                host.store()
                        .write(
                                key.apply(part + 1).hex(),
                                out -> Records.append(out, found.next().encode()));
            }
            if (part >= first) {
                sink.accept(found.frames());
            }
        }
    }

    private FixedShot.Checkpoint load(StepKey key) {
        try (Records records = Records.open(host.store(), key)) {
            return FixedShot.Checkpoint.decode(records.next());
        }
    }

    private List<FrameObjects> empty(FrameRange part) {
        return IntStream.range(part.first(), part.end())
                .mapToObj(t -> new FrameObjects(t, frame.width(), frame.height(), List.of()))
                .toList();
    }
}
