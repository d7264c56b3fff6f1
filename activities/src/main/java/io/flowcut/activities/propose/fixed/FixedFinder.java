package io.flowcut.activities.propose.fixed;

import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.step.Work;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.ComputedList;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.ObjectCount;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Stores the objects of each frame of a fixed camera: final masks of the view's size, each with an embedding. After a kill
 * it goes on with the part that it was working on, from the checkpoint that the part before has left.
 */
record FixedFinder(Host host, VideoKeys keys) {
    static final String STEP = "background";
    /** Part of the keys of what it stores. */
    static final int VERSION = 2;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    /**
     * @param objects the key of a chunk
     * @param shots the first frame of each shot
     * @param chosen whether a shot is this proposer's; the frames of the others get no objects
     */
    StepStats process(
            Function<FrameRange, StepKey> objects,
            List<Integer> shots,
            Predicate<FrameRange> chosen,
            ObjectCount count,
            StepProgress progress) {
        int frames = keys.video().frames();
        FrameSize size = new FrameSize(keys.video().width(), keys.video().height());
        try (SharedTime.Share time = SharedTime.PROCESS.begin();
                FrameSource source = host.videos().apply(keys.video())) {
            PartWriter writer = new PartWriter(host.store(), keys.chunks(), objects, shots, progress);
            int resumed =
                    writer.parts().isEmpty() ? frames : writer.parts().get(0).first();

            StepKey checkpoints = objects.apply(keys.chunks().get(0));
            AtomicInteger done = new AtomicInteger();
            AtomicLong reads = new AtomicLong();
            IntFunction<RgbImage> read = t -> {
                StepStats soFar = new StepStats(STEP, done.get(), resumed, time.seconds());
                progress.done(soFar, new Work("frames read for subtraction", reads.incrementAndGet(), 0));
                return source.read(t);
            };
            Consumer<List<FrameObjects>> sink = part -> {
                writer.add(part.stream().map(Optional::of).map(CODEC::encode).toList());
                done.addAndGet(part.size());
            };
            for (int index = 0; index < shots.size(); index++) {
                FrameRange shot = PartWriter.shot(shots, index, frames);
                if (shot.end() > resumed && chosen.test(shot)) {
                    Scene scene = Scene.of(keys.video(), shot, read);
                    boolean movingOnly = keys.config().instances().movingOnly();
                    find(new FixedShot(scene, shot, size, count, movingOnly, read), resumed, checkpoints, sink);
                } else {
                    PartWriter.parts(shot).stream()
                            .filter(part -> part.first() >= resumed)
                            .forEach(part -> sink.accept(empty(part, size)));
                }
            }
            return new StepStats(STEP, frames - resumed, resumed, time.seconds());
        }
    }

    private static List<FrameObjects> empty(FrameRange part, FrameSize size) {
        return new ComputedList<>(
                part.size(), t -> new FrameObjects(part.first() + t, size.width(), size.height(), List.of()));
    }

    /** Finds the objects of a shot from a frame on. Where checkpoints were removed from the store, the parts since the last one are computed again. */
    private void find(FixedShot shot, int resumed, StepKey checkpoints, Consumer<List<FrameObjects>> sink) {
        ArtifactStore store = host.store();
        List<FrameRange> parts = PartWriter.parts(shot.shot());
        IntFunction<StepKey> key =
                part -> StepKey.of(STEP, VERSION).input(checkpoints.hex()).frames(parts.get(part));
        int first = (int) parts.stream().filter(part -> part.first() < resumed).count();
        int from = first;
        while (from > 0 && !store.has(key.apply(from).hex())) {
            from--;
        }
        FixedShot.Checkpoint checkpoint = shot.start();
        if (from > 0) {
            try (Records records = Records.open(store, key.apply(from))) {
                checkpoint = FixedShot.Checkpoint.decode(records.next());
            }
        }
        for (int part = from; part < parts.size(); part++) {
            FixedShot.Found found = shot.process(parts.get(part), checkpoint);
            checkpoint = found.next();
            if (part + 1 < parts.size()) {
                byte[] record = checkpoint.encode();
                store.write(key.apply(part + 1).hex(), out -> Records.append(out, record));
            }
            if (part >= first) {
                sink.accept(found.frames());
            }
        }
    }
}
