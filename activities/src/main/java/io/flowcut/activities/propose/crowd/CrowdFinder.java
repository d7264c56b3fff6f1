package io.flowcut.activities.propose.crowd;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.runtime.BatchSize;
import io.flowcut.activities.models.solo.InstanceNetwork;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.propose.api.DetectStep;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.VideoInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Finds the instances that motion misses or merges. The {@link InstanceNetwork} runs on key frames in a {@link TileLayout}, and {@link Resemblance}
 * keeps what looks like the things that move. That is slow and adds little to a few objects, so a sample of each part first has to show a crowd.
 *
 * @param moving what motion found in each frame of the part
 */
record CrowdFinder(
        Host host,
        InstanceNetwork network,
        VideoKeys keys,
        FrameRange part,
        List<List<FrameObject>> moving,
        StepProgress progress) {

    /** A frame with so many instances is no sign of a crowd: they may be a pair, or the halves of one object. */
    private static final int FEW = 2;

    /** The instances beyond these that the frames of a sample must have together. A single one is often a mistake. */
    private static final int SURPLUS = 2;

    /** Frames between the empty key frames of the other parts, which end the tracks of their neighbours. */
    private static final int IDLE_STEP = 8;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    /** Weaker instances continue no track. */
    private static final double WEAKEST = 0.25;

    /** The record of each frame. */
    List<byte[]> process(IntToDoubleFunction seconds) {
        VideoInfo video = WorkingFrames.of(keys.video());
        double duration = seconds.applyAsDouble(part.end() - 1) - seconds.applyAsDouble(part.first());
        double rate = duration > 0 ? (part.size() - 1) / duration : 0;
        boolean always = keys.config().instances().alwaysTiled();
        Map<Integer, FrameObjects> found = TileLayout.of(moving, video.width(), video.height(), rate)
                .filter(layout -> always || isCrowd(find(layout.sampleOf(part.size()), video)))
                .map(layout -> find(layout, video))
                .orElseGet(() -> idle(video));
        return IntStream.range(part.first(), part.end())
                .mapToObj(frame -> CODEC.encode(Optional.ofNullable(found.get(frame))))
                .toList();
    }

    private Map<Integer, FrameObjects> idle(VideoInfo video) {
        Map<Integer, FrameObjects> empty = new HashMap<>();
        for (int frame = part.first(); frame < part.end(); frame += IDLE_STEP) {
            empty.put(frame, new FrameObjects(frame, video.width(), video.height(), List.of()));
        }
        return empty;
    }

    private static boolean isCrowd(Map<Integer, FrameObjects> sample) {
        int surplus = 0;
        for (FrameObjects frame : sample.values()) {
            FrameObjects strong = frame.from(MatchingConfig.DEFAULT.minMaskScore());
            surplus += Math.max(0, strong.objects().size() - FEW);
        }
        return surplus >= SURPLUS;
    }

    /** The instances of each key frame, with their final scores. */
    private Map<Integer, FrameObjects> find(TileLayout layout, VideoInfo video) {
        Resemblance resemblance = new Resemblance();
        Map<Integer, List<FrameObject>> wanted = new HashMap<>();
        for (FrameObjects key : detect(layout, video)) {
            List<FrameObject> enlarged = moving.get(key.frame() - part.first()).stream()
                    .map(one -> one.resized(video.width(), video.height()))
                    .toList();
            List<FrameObject> confirmed = key.objects().stream()
                    .filter(one -> Resemblance.isConfirmed(one, enlarged))
                    .toList();
            confirmed.forEach(resemblance::confirm);
            wanted.put(key.frame(), keys.config().instances().movingOnly() ? confirmed : key.objects());
        }
        Map<Integer, FrameObjects> found = new HashMap<>();
        wanted.forEach((frame, instances) -> {
            List<FrameObject> rated = instances.stream().map(resemblance::rate).toList();
            found.put(frame, new FrameObjects(frame, video.width(), video.height(), rated).from(WEAKEST));
        });
        return found;
    }

    private List<FrameObjects> detect(TileLayout layout, VideoInfo video) {
        FrameSource source = host.videos().apply(keys.video());
        List<FrameObjects> found = new ArrayList<>();
        // Each batch has one key frame, so that these are computed side by side.
        DetectStep.Frames frames =
                new DetectStep.Frames(source, part.first(), t -> layout.isKeyFrame(t, part.size()), layout.step());
        // The image, its window, the owner of each pixel and the network's buffers.
        long bytes = (14L * video.width() * video.height() + (64 << 20)) / layout.step();
        try (DetectStep step = new DetectStep(frames, new InWindow(network, layout), 1, bytes)) {
            Consumer<byte[]> keep = record -> CODEC.decode(record).ifPresent(found::add);
            host.runner().runParts(step, part.size(), progress.attempt(), keep, () -> progress.finished(0));
        }
        return found;
    }

    private record InWindow(InstanceNetwork network, TileLayout layout) implements Detector {
        @Override
        public List<List<FrameObject>> detectAll(List<RgbImage> images) {
            Box window = layout.window();
            RgbImage first = images.get(0);
            UnaryOperator<FrameObject> inFrame =
                    one -> one.with(one.mask().placed(window.left(), window.top(), first.width(), first.height()));
            List<RgbImage> windows =
                    images.stream().map(image -> image.cut(window)).toList();
            return network.detect(windows, layout.rows(), layout.columns(), WEAKEST).stream()
                    .map(objects -> objects.stream().map(inFrame).toList())
                    .toList();
        }

        @Override
        public BatchSize batch() {
            return network.batch();
        }

        @Override
        public void close() {}
    }
}
