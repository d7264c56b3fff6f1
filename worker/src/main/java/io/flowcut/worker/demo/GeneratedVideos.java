package io.flowcut.worker.demo;

import io.flowcut.activities.base.random.SeededRandom;
import io.flowcut.activities.base.storage.DiskFiles;
import io.flowcut.activities.base.storage.JsonLines;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.LabelMap;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.output.OutputFolder;
import io.flowcut.activities.output.OverwriteGuard;
import io.flowcut.activities.track.SegmentBuilder;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.probe.VideoProber;
import io.flowcut.workflows.ArtifactRef;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoResult;
import io.flowcut.workflows.video.VideoSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Renders generated clips to {@code frames/VIDEO/00000.png}, and keeps their truth as a labelling run keeps labels.
 *
 * @param frames folder of all videos
 * @param storage takes tracks and segments
 * @param matching which frames become segments
 */
public record GeneratedVideos(Path frames, Storage storage, MatchingConfig matching) {
    /** What the clips show. */
    public enum Kind {
        SHAPES,
        MICE;

        private IntFunction<DemoClip.Frame> renderer(DemoClip.Options options) {
            return switch (this) {
                case SHAPES -> new DemoClip(options)::frame;
                case MICE -> new MiceClip(options)::frame;
            };
        }
    }

    /**
     * Many clips. No two seeds share a clip, and of shapes, clip k of seed s is that of {@code flowcut demo --seed}
     * {@code s * 100000 + k}.
     *
     * @param fewest objects in a clip, which has {@code most} at most
     * @param like length and size of each
     */
    public record Clips(long seed, int clips, int fewest, int most, DemoClip.Options like, Kind kind) {
        private static final int MOST_CLIPS = 100_000;

        public Clips {
            DemoClip.Options.check("seed", seed, 0, 1_000_000_000);
            DemoClip.Options.check("clips", clips, 1, MOST_CLIPS);
            DemoClip.Options.check("frames", like.frames(), 2, 10_000);
            DemoClip.Options.check("objects", fewest, 1, 20);
            DemoClip.Options.check("objects", most, fewest, 20);
        }

        /** What clip {@code k} is made from, from 0. */
        public DemoClip.Options clip(int k) {
            long clipSeed = seed * MOST_CLIPS + Objects.checkIndex(k, clips);
            int objects = fewest + new SeededRandom(~clipSeed).integer(most - fewest + 1);
            return new DemoClip.Options(clipSeed, like.frames(), objects, like.width(), like.height());
        }
    }

    /** Writes all clips, several at a time, and returns their results in order. {@code finished} is told how many are done. */
    public List<VideoResult> write(Clips clips, IntConsumer finished) {
        Location folder = Location.of(frames);
        // Earlier frames would be labelled together with the new ones.
        List<Supplier<VideoResult>> drawn = OverwriteGuard.publish(
                DiskFiles.FAST,
                folder.parent(),
                clips.toString(),
                List.of(folder.name()),
                "",
                draft -> draw(clips, draft, finished));
        return drawn.parallelStream().map(Supplier::get).toList();
    }

    /** Each result can be had once the frames are in their place. */
    private List<Supplier<VideoResult>> draw(Clips clips, OutputFolder draft, IntConsumer finished) {
        String prefix = clips.kind() == Kind.MICE ? "mice" : "seed";
        AtomicInteger done = new AtomicInteger();
        return IntStream.range(0, clips.clips())
                .parallel()
                .mapToObj(number -> {
                    // The id names the seed, so that outputs of several seeds can be put together.
                    String id = String.format(Locale.ROOT, "%s%d-%05d", prefix, clips.seed(), number);
                    Supplier<VideoResult> result = draw(id, clips.kind(), clips.clip(number), draft);
                    finished.accept(done.incrementAndGet());
                    return result;
                })
                .toList();
    }

    private Supplier<VideoResult> draw(String id, Kind kind, DemoClip.Options options, OutputFolder draft) {
        IntFunction<DemoClip.Frame> renderer = kind.renderer(options);
        long start = System.nanoTime();
        Path folder = frames.resolve(id);
        SortedMap<Integer, List<TrackMask>> objects = new TreeMap<>();
        try (JsonLines segments = new JsonLines(storage.artifacts())) {
            SegmentBuilder builder = new SegmentBuilder(matching, segments::write);
            for (int t = 0; t < options.frames(); t++) {
                DemoClip.Frame frame = renderer.apply(t);
                draft.write(frames.getFileName() + "/" + id + "/" + FrameSource.numbered(t) + ".png", frame.png());
                LabelMap truth = frame.truth();
                List<FrameObject> inFrame = new ArrayList<>();
                for (Map.Entry<Integer, Rle> object : truth.objects().entrySet()) {
                    List<TrackMask> masks = objects.computeIfAbsent(object.getKey(), label -> new ArrayList<>());
                    masks.add(new TrackMask(t, object.getValue(), 1));
                    inFrame.add(new FrameObject(object.getValue(), 1));
                }
                builder.add(new FrameObjects(t, truth.width(), truth.height(), inFrame));
            }
            List<Track> tracks = new ArrayList<>();
            objects.forEach((label, masks) -> tracks.add(new Track(label, 1, masks)));
            ArtifactRef storedTracks = JsonLines.store(storage.artifacts(), tracks);
            ArtifactRef storedSegments = segments.commit();
            int masks = objects.values().stream().mapToInt(List::size).sum();
            int trackCount = tracks.size();
            int segmentCount = segments.count();
            double seconds = (System.nanoTime() - start) * 1e-9;
            return () -> new VideoResult(
                    new VideoProber(storage)
                            .probe(new VideoSource(id, folder.toUri().toString(), Optional.empty())),
                    storage.artifacts().put("application/json", new byte[] {'[', ']'}),
                    storedTracks,
                    storedSegments,
                    masks,
                    trackCount,
                    segmentCount,
                    List.of(new StepStats("generate", options.frames(), 0, seconds)),
                    List.of(0),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }
    }
}
