package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.base.step.ChunkedRecords;
import io.flowcut.activities.base.step.SharedTime;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.models.store.ShippedModel;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.objects.ProposalCodec;
import io.flowcut.activities.propose.api.DetectStep;
import io.flowcut.activities.propose.motion.ObjectFinder;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.PartWriter;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.InstancesConfig;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Finds the instances that motion misses or merges. The {@link InstanceNetwork} runs on key frames in a {@link TileLayout}, and {@link Resemblance}
 * keeps what looks like the things that move. That is slow and adds little to a few objects, so a sample of each part first has to show a crowd.
 */
final class CrowdFinder {
    private static final int VERSION = 8;

    /** A frame with so many instances is no sign of a crowd: they may be a pair, or the halves of one object. */
    private static final int FEW = 2;

    /** The instances beyond these that the frames of a sample must have together. A single one is often a mistake. */
    private static final int SURPLUS = 2;

    /** Frames between the empty key frames of the other parts, which end the tracks of their neighbours. */
    private static final int IDLE_STEP = 8;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    /** Weaker instances continue no track. */
    private static final double WEAKEST = 0.25;

    private final Host host;
    private final InstanceNetwork network;
    private final Segmenter.Proposals motion;
    private final VideoKeys keys;
    private final VideoInfo video;
    private final InstancesConfig config;

    /** @param motion what {@link ObjectFinder} found */
    CrowdFinder(Host host, InstanceNetwork network, Segmenter.Proposals motion) {
        this.host = host;
        this.network = network;
        this.motion = motion;
        keys = motion.keys();
        video = WorkingFrames.of(keys.video());
        config = keys.config().instances();
    }

    /** @param motion key of what {@link ObjectFinder} found in the same chunk */
    static StepKey key(StepKey motion, InstancesConfig config) {
        return StepKey.of(ObjectFinder.STEP, VERSION)
                .input(config.alwaysTiled() ? "all shots" : "crowds")
                .input(motion.hex())
                .input(ShippedModel.INSTANCES.use().sha256());
    }

    /**
     * Stores the objects of each key frame. It goes on at the first chunk that is missing.
     *
     * @param objects the key of a chunk
     * @param shots the first frame of each shot
     */
    StepStats process(Function<FrameRange, StepKey> objects, List<Integer> shots, StepProgress progress) {
        IntToDoubleFunction seconds = VideoIndex.seconds(keys.video(), host.store());
        try (SharedTime.Share time = SharedTime.PROCESS.begin()) {
            PartWriter writer = new PartWriter(host.store(), keys.chunks(), objects, shots, progress);
            StepProgress searched = progress.tally("frames searched for more objects");
            for (FrameRange part : writer.parts()) {
                List<List<FrameObject>> moving = read(part, searched);
                double duration = seconds.applyAsDouble(part.end() - 1) - seconds.applyAsDouble(part.first());
                double rate = duration > 0 ? (part.size() - 1) / duration : 0;
                Function<TileLayout, List<Optional<FrameObjects>>> find =
                        layout -> rated(detect(layout, part, searched), moving);
                writer.add(TileLayout.of(moving, video.width(), video.height(), rate)
                        .filter(layout -> config.alwaysTiled() || isCrowd(find.apply(layout.sampleOf(part.size()))))
                        .map(find)
                        .orElseGet(() -> idle(part))
                        .stream()
                        .map(CODEC::encode)
                        .toList());
            }
            return StepStats.timed(ObjectFinder.STEP, time.seconds());
        }
    }

    private static boolean isCrowd(List<Optional<FrameObjects>> sample) {
        return sample.stream()
                        .flatMap(Optional::stream)
                        .map(frame -> frame.from(MatchingConfig.DEFAULT.minMaskScore()))
                        .mapToInt(frame -> Math.max(0, frame.objects().size() - FEW))
                        .sum()
                >= SURPLUS;
    }

    private List<List<FrameObject>> read(FrameRange part, StepProgress progress) {
        List<List<FrameObject>> masks = new ArrayList<>();
        try (ChunkedRecords records = keys.records(host.store(), part.first(), motion.objects())) {
            while (masks.size() < part.size()) {
                masks.add(ProposalCodec.decode(records.next()));
            }
        }
        progress.finished(0);
        return masks;
    }

    private List<Optional<FrameObjects>> detect(TileLayout layout, FrameRange part, StepProgress progress) {
        FrameSource source = host.videos().apply(keys.video());
        List<Optional<FrameObjects>> found = new ArrayList<>();
        // Each batch has one key frame, so that these are computed side by side.
        DetectStep.Frames frames =
                new DetectStep.Frames(source, part.first(), t -> layout.isKeyFrame(t, part.size()), layout.step());
        // The image, its window, the owner of each pixel and the network's buffers.
        long bytes = (14L * video.width() * video.height() + (64 << 20)) / layout.step();
        try (DetectStep step = new DetectStep(frames, new InWindow(network, layout), 1, bytes)) {
            host.runner()
                    .runParts(
                            step,
                            part.size(),
                            progress.attempt(),
                            record -> found.add(CODEC.decode(record)),
                            () -> progress.finished(0));
        }
        return found;
    }

    private record InWindow(InstanceNetwork network, TileLayout layout) implements Detector {
        @Override
        public List<List<FrameObject>> detectAll(List<RgbImage> images) {
            Box window = layout.window();
            RgbImage first = images.get(0);
            return network
                    .detect(
                            images.stream().map(image -> image.cut(window)).toList(),
                            layout.rows(),
                            layout.columns(),
                            WEAKEST)
                    .stream()
                    .map(objects -> objects.stream()
                            .map(one -> one.with(
                                    one.mask().placed(window.left(), window.top(), first.width(), first.height())))
                            .toList())
                    .toList();
        }

        @Override
        public BatchSize batch() {
            return network.batch();
        }

        @Override
        public void close() {}
    }

    private List<Optional<FrameObjects>> rated(List<Optional<FrameObjects>> found, List<List<FrameObject>> moving) {
        Resemblance resemblance = new Resemblance();
        Set<FrameObject> confirmed = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int t = 0; t < found.size(); t++) {
            if (found.get(t).isEmpty()) {
                continue;
            }
            List<FrameObject> enlarged = moving.get(t).stream()
                    .map(one -> one.resized(video.width(), video.height()))
                    .toList();
            for (FrameObject instance : found.get(t).orElseThrow().objects()) {
                if (Resemblance.isConfirmed(instance, enlarged)) {
                    resemblance.confirm(instance);
                    confirmed.add(instance);
                }
            }
        }

        return found.stream()
                .map(frame -> frame.map(key -> objects(
                        key.frame(),
                        key.objects().stream()
                                .filter(instance -> !config.movingOnly() || confirmed.contains(instance))
                                .map(resemblance::rate)
                                .filter(instance -> instance.score() >= WEAKEST)
                                .toList())))
                .toList();
    }

    private List<Optional<FrameObjects>> idle(FrameRange part) {
        return IntStream.range(part.first(), part.end())
                .mapToObj(frame ->
                        Optional.of(objects(frame, List.of())).filter(none -> (frame - part.first()) % IDLE_STEP == 0))
                .toList();
    }

    private FrameObjects objects(int frame, List<FrameObject> objects) {
        return new FrameObjects(frame, video.width(), video.height(), objects);
    }
}
