package io.flowcut.activities.instances;

import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.instances.ObjectFinder.Chunk;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.FrameObject;
import io.flowcut.activities.mask.FrameObjects;
import io.flowcut.activities.mask.KeyFrameCodec;
import io.flowcut.activities.mask.ProposalCodec;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.step.ChunkedRecords;
import io.flowcut.activities.step.FrameRunner;
import io.flowcut.activities.step.FrameStep;
import io.flowcut.activities.step.SharedTime;
import io.flowcut.activities.step.StepProgress;
import io.flowcut.activities.storage.RecordStore;
import io.flowcut.activities.storage.StepKey;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Finds the instances that motion misses or merges, in the shots whose objects are {@linkplain Census small or many}. The {@link InstanceNetwork}
 * takes a {@link CloserLook} at their key frames, and {@link Resemblance} keeps what looks like the things that move.
 */
public final class CrowdFinder {
    private static final int VERSION = 3;

    /** Weaker instances continue no track. */
    private static final double WEAKEST = 0.25;

    /** Frames between the empty key frames of the other parts, which end the tracks of their neighbours. */
    private static final int IDLE_STEP = 8;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    private final RecordStore store;
    private final FrameRunner runner;
    private final InstanceNetwork network;
    private final VideoInfo video;
    private final IntToDoubleFunction seconds;
    private final boolean movingOnly;

    /** @param seconds the time of each frame */
    public CrowdFinder(
            RecordStore store,
            FrameRunner runner,
            InstanceNetwork network,
            VideoInfo video,
            IntToDoubleFunction seconds,
            boolean movingOnly) {
        this.store = store;
        this.runner = runner;
        this.network = network;
        this.video = WorkingFrames.of(video);
        this.seconds = seconds;
        this.movingOnly = movingOnly;
    }

    /** @param motion key of what {@link ObjectFinder} found in the same chunk */
    public static StepKey key(StepKey motion) {
        return StepKey.of(ObjectFinder.STEP, VERSION)
                .input("crowds")
                .input(motion.hex())
                .input(ShippedModel.INSTANCES.use().sha256());
    }

    /** Whether it has stored any object. */
    public static boolean foundAny(RecordStore store, List<Chunk> chunks) {
        try (ChunkedRecords records = new ChunkedRecords(0, store, chunks, Chunk::frames, Chunk::objects)) {
            return IntStream.range(0, chunks.get(chunks.size() - 1).frames().end())
                    .anyMatch(frame -> CODEC.decode(records.next())
                            .filter(found -> !found.objects().isEmpty())
                            .isPresent());
        }
    }

    /**
     * Stores the objects of each key frame. It goes on at the first chunk that is missing.
     *
     * @param motion the same chunks, with the keys of what {@link ObjectFinder} found
     * @param shots the first frame of each shot
     */
    public StepStats process(
            List<Chunk> chunks,
            List<Chunk> motion,
            List<Integer> shots,
            Supplier<FrameSource> frames,
            StepProgress progress) {
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            PartWriter writer = new PartWriter(store, chunks, shots, progress);
            StepProgress searched = progress.tally("frames searched for more objects");
            int counted = 0;
            Census census = new Census();
            for (FrameRange part : writer.parts()) {
                if (part.first() >= counted) {
                    int found = Collections.binarySearch(shots, part.first());
                    FrameRange shot = PartWriter.shot(shots, found >= 0 ? found : -found - 2, video.frames());
                    counted = shot.end();
                    census = new Census();
                    for (FrameRange each : PartWriter.parts(shot)) {
                        census.add(read(motion, each, searched));
                    }
                }
                if (!census.isSmallOrMany()) {
                    writer.add(idle(part));
                    continue;
                }
                List<List<FrameObject>> moving = read(motion, part, searched);
                double duration = seconds.applyAsDouble(part.end() - 1) - seconds.applyAsDouble(part.first());
                writer.add(CloserLook.of(
                                moving, video.width(), video.height(), duration > 0 ? (part.size() - 1) / duration : 0)
                        .map(look -> rated(detect(new KeyFrameStep(look, part, frames.get()), searched), moving))
                        .orElseGet(() -> idle(part)));
            }
            return StepStats.timed(ObjectFinder.STEP, time.seconds());
        }
    }

    private List<List<FrameObject>> read(List<Chunk> motion, FrameRange part, StepProgress progress) {
        List<List<FrameObject>> masks = new ArrayList<>();
        try (ChunkedRecords records = new ChunkedRecords(part.first(), store, motion, Chunk::frames, Chunk::objects)) {
            while (masks.size() < part.size()) {
                masks.add(ProposalCodec.decode(records.next()));
            }
        }
        progress.finished(0);
        return masks;
    }

    private List<Optional<FrameObjects>> detect(KeyFrameStep step, StepProgress progress) {
        List<Optional<FrameObjects>> found = new ArrayList<>();
        try (step) {
            runner.runParts(
                    step,
                    step.part.size(),
                    progress.attempt(),
                    record -> found.add(CODEC.decode(record)),
                    () -> progress.finished(0));
        }
        return found;
    }

    private List<byte[]> rated(List<Optional<FrameObjects>> found, List<List<FrameObject>> moving) {
        Resemblance resemblance = new Resemblance();
        Set<FrameObject> confirmed = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int t = 0; t < found.size(); t++) {
            for (FrameObject instance : found.get(t).map(FrameObjects::objects).orElse(List.of())) {
                if (Resemblance.isConfirmed(instance, moving.get(t))) {
                    resemblance.confirm(instance);
                    confirmed.add(instance);
                }
            }
        }

        return found.stream()
                .map(frame -> CODEC.encode(frame.map(key -> objects(
                        key.frame(),
                        key.objects().stream()
                                .filter(instance -> !movingOnly || confirmed.contains(instance))
                                .map(resemblance::rate)
                                .filter(instance -> instance.score() >= WEAKEST)
                                .toList()))))
                .toList();
    }

    private List<byte[]> idle(FrameRange part) {
        return IntStream.range(part.first(), part.end())
                .mapToObj(frame -> CODEC.encode(
                        (frame - part.first()) % IDLE_STEP == 0
                                ? Optional.of(objects(frame, List.of()))
                                : Optional.empty()))
                .toList();
    }

    private FrameObjects objects(int frame, List<FrameObject> objects) {
        return new FrameObjects(frame, video.width(), video.height(), objects);
    }

    /** @param image the window of a key frame */
    private record Input(int frame, Optional<RgbImage> image) {}

    /** The network's instances in each key frame of a part, whose frames it counts from 0. */
    private final class KeyFrameStep implements FrameStep<Input> {
        private final CloserLook look;
        private final FrameRange part;
        private final FrameSource source;

        /** @param source closed with this */
        KeyFrameStep(CloserLook look, FrameRange part, FrameSource source) {
            this.look = look;
            this.part = part;
            this.source = source;
        }

        @Override
        public Input read(int index) {
            int frame = part.first() + index;
            return new Input(
                    frame,
                    look.isKeyFrame(index, part.size())
                            ? Optional.of(source.read(frame).cut(look.window()))
                            : Optional.empty());
        }

        @Override
        public List<byte[]> compute(List<Input> inputs) {
            return inputs.stream()
                    .map(input -> CODEC.encode(input.image().map(image -> objects(input.frame(), instances(image)))))
                    .toList();
        }

        private List<FrameObject> instances(RgbImage image) {
            Box window = look.window();
            return network.detect(image, look.rows(), look.columns(), WEAKEST).stream()
                    .map(one -> one.with(one.mask().placed(window.left(), window.top(), video.width(), video.height())))
                    .toList();
        }

        /** One key frame in each, so that they are computed side by side. */
        @Override
        public int batch() {
            return look.step();
        }

        /** The image, its window, the owner of each pixel and the network's buffers, shared among the frames of a step. */
        @Override
        public long bytes() {
            return (14L * video.width() * video.height() + (64 << 20)) / look.step();
        }

        @Override
        public int place() {
            return 2;
        }

        @Override
        public void close() {
            source.close();
        }
    }
}
