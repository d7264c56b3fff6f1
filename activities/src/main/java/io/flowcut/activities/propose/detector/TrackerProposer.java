package io.flowcut.activities.propose.detector;

import com.google.common.primitives.Ints;
import io.flowcut.activities.base.step.Records;
import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.base.storage.ArtifactStore;
import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.detector.Detector;
import io.flowcut.activities.models.detector.FaultyResult;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.KeyFrameCodec;
import io.flowcut.activities.propose.api.Proposer;
import io.flowcut.activities.propose.api.Stage;
import io.flowcut.activities.segment.FinalMasks;
import io.flowcut.activities.segment.Segmenter;
import io.flowcut.activities.shots.Shots;
import io.flowcut.activities.shots.VideoKeys;
import io.flowcut.activities.track.TrackingRules;
import io.flowcut.activities.track.WindowJoining;
import io.flowcut.activities.video.FrameSource;
import io.flowcut.activities.video.Host;
import io.flowcut.activities.video.WorkingFrames;
import io.flowcut.workflows.TaskQueues;
import io.flowcut.workflows.config.DetectorConfig;
import io.flowcut.workflows.config.PipelineConfig;
import io.flowcut.workflows.error.ErrorType;
import io.flowcut.workflows.error.FlowCutException;
import io.flowcut.workflows.video.FrameRange;
import io.flowcut.workflows.video.ModelUse;
import io.flowcut.workflows.video.StepStats;
import io.flowcut.workflows.video.VideoInfo;
import io.flowcut.workflows.video.VideoPlan.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/**
 * Proposes the tracks of a model that keeps a memory of its objects. Each part of a video is a window that the model sees in order, and it begins again
 * at each cut. {@link WindowJoining} joins the windows, and describes their records.
 *
 * @param detector the same model frame by frame, which knows its classes and its threshold
 */
record TrackerProposer(DetectorProposer detector) implements Proposer {
    /** To be raised whenever the same frames and model give other records. */
    private static final int VERSION = 1;

    private static final String STEP = "track";

    /** A window repeats at most this share of its own length. */
    private static final int OVERLAP_ONE_IN = 4;

    /** The frames that this process holds at a time: a batch, and the decoder's. */
    private static final int FRAMES_HELD = 16;

    private static final KeyFrameCodec CODEC = new KeyFrameCodec();

    /** @throws FlowCutException of type Config for a setting that needs FlowCut's own tracker or single frames */
    static TrackerProposer of(DetectorProposer detector) {
        PipelineConfig config = detector.config();
        DetectorConfig model = config.detector();
        String unusable = model.rate() > 0
                ? "detector.rate"
                : model.tiles() > 1 ? "detector.tiles" : config.fixed().count() > 0 ? "--count" : "";
        if (!unusable.isEmpty()) {
            throw FlowCutException.config(
                    unusable + " cannot be used with " + model.name() + ", which tracks whole frames by itself");
        }
        return new TrackerProposer(detector);
    }

    @Override
    public Factory traits() {
        return detector.traits();
    }

    @Override
    public List<Stage> stages() {
        Stage.Results results = (keys, window) -> List.of(tracked(keys, window), key(keys, window));
        return List.of(Stage.of(STEP, Scope.PART, TaskQueues.GPU, results, this::track)
                .using(detector.model().uses())
                .reading(detector.settings()));
    }

    @Override
    public Needs needs() {
        return Needs.SHOTS;
    }

    @Override
    public Segmenter segmenter() {
        return FinalMasks.BY_PART;
    }

    @Override
    public boolean isRefinedBySam() {
        return false;
    }

    @Override
    public TrackingRules tracking() {
        return TrackingRules.ofTracker(detector.minScore());
    }

    @Override
    public Classes classes(ArtifactStore store) {
        return detector.classes(store);
    }

    private static int overlap(VideoKeys keys) {
        return Math.min(WindowJoining.LONGEST_OVERLAP, keys.parts().getFirst().size() / OVERLAP_ONE_IN);
    }

    /** The key of all that the model returns, so that other classes or another threshold do not run it again. */
    private StepKey tracked(VideoKeys keys, FrameRange window) {
        return StepKey.of(STEP, VERSION)
                .input(keys.video().digest())
                .input(keys.shots().hex())
                .input(detector.model().identity())
                .input("overlap " + overlap(keys))
                .frames(window);
    }

    @Override
    public StepKey key(VideoKeys keys, FrameRange window) {
        return detector.chosenOf(tracked(keys, window));
    }

    private StepStats track(VideoKeys keys, FrameRange window, Host host, StepProgress progress) {
        ArtifactStore store = host.store();
        List<FrameRange> shots = shots(keys, window, store);
        int repeated = window.first() - shots.getFirst().first();
        List<ModelUse> uses = new ArrayList<>();
        Function<IntConsumer, List<byte[]>> tracking = finished -> {
            List<byte[]> records = new ArrayList<>(List.of(Ints.toByteArray(repeated)));
            try (Detector model = detector.model().open().apply(host.scratch());
                    FrameSource source = host.videos().apply(keys.video())) {
                source.passThrough();
                for (FrameRange shot : shots) {
                    IntConsumer done = count -> finished.accept(Math.max(0, shot.first() + count - window.first()));
                    records.addAll(track(model, source, shot, keys.video(), done));
                }
                uses.addAll(model.ranAs());
            }
            return records;
        };
        VideoInfo worked = WorkingFrames.of(keys.video());
        long bytes = 3L * FRAMES_HELD * worked.width() * worked.height();
        StepKey tracked = tracked(keys, window);
        StepStats stats = host.runner().runWhole(tracked, window, bytes, "frames tracked", tracking, store, progress);

        DetectionFilter filter = detector.filter(store);
        List<byte[]> chosen = new ArrayList<>();
        Records.forEach(
                store,
                tracked,
                1 + repeated + window.size(),
                record -> chosen.add(chosen.isEmpty() ? record : filter.process(record)));
        Records.write(store, key(keys, window).hex(), chosen);
        return stats.with(uses);
    }

    /** The frames that the model sees for a window, divided at the cuts. The first ones belong to the previous window, unless a cut lies between. */
    private static List<FrameRange> shots(VideoKeys keys, FrameRange window, ArtifactStore store) {
        NavigableSet<Integer> starts = new TreeSet<>(new Shots(store, keys).starts());
        int first = Math.max(window.first() - overlap(keys), Objects.requireNonNull(starts.floor(window.first())));
        List<FrameRange> shots = new ArrayList<>();
        for (int cut : starts.subSet(first, false, window.end(), false)) {
            shots.add(new FrameRange(first, cut));
            first = cut;
        }
        shots.add(new FrameRange(first, window.end()));
        return shots;
    }

    private static List<byte[]> track(
            Detector model, FrameSource source, FrameRange shot, VideoInfo video, IntConsumer done) {
        IntFunction<RgbImage> frames = index -> source.readQuickly(shot.first() + index, byte[]::new);
        List<List<FrameObject>> found;
        try {
            found = model.track(frames, shot.size(), done);
        } catch (FlowCutException e) {
            e.rethrowUnless(ErrorType.BAD_MODEL);
            String where = e instanceof FaultyResult fault
                    ? "frame " + source.name(shot.first() + fault.image())
                    : "frames " + source.name(shot.first()) + " to " + source.name(shot.end() - 1);
            throw new FlowCutException(ErrorType.BAD_MODEL, where + ": " + e.getMessage(), e);
        }
        List<byte[]> records = new ArrayList<>();
        for (List<FrameObject> objects : found) {
            List<FrameObject> placed = objects.stream()
                    .map(object -> inShot(object, shot).resized(video.width(), video.height()))
                    .toList();
            int frame = shot.first() + records.size();
            records.add(
                    CODEC.encodeBinary(Optional.of(new FrameObjects(frame, video.width(), video.height(), placed))));
        }
        return records;
    }

    /** The model numbers the objects of each call from the beginning. */
    private static FrameObject inShot(FrameObject object, FrameRange shot) {
        int number = Objects.requireNonNull(object.identity()).number();
        return object.with(new Identity(shot.first(), number, /* whole= */ true), object.category(), null);
    }
}
