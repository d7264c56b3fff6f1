package io.flowcut.activities.track;

import com.google.common.primitives.Ints;
import io.flowcut.activities.flow.CameraMotion.Homography;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.FrameObjects;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.MaskSpill;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackClass;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.objects.TrackSheet;
import io.flowcut.activities.track.ExtentSmoothing.CameraStep;
import io.flowcut.activities.video.VideoIndex;
import io.flowcut.workflows.config.MatchingConfig;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks objects that are known in key frames only. The {@link Tracker} takes the key frames of a shot as a video of their own, with the flow
 * of the frames between them chained. {@link MaskInterpolation} then fills those frames.
 */
final class KeyFrameTracking {
    private final MatchingConfig config;
    private final MaskSpill spill;
    private final Tracker tracker;
    private final TrackingRules rules;

    /** The objects whose identities the user gave, which need no matching. */
    private final TrackSheet given;

    private final List<Integer> keys = new ArrayList<>();

    /** The time of each key frame, as for {@link TrackBuilder}. */
    private final IntToDoubleFunction clock;

    private final DistinctDetections detections;
    private final List<CameraStep> cameras = new ArrayList<>();

    /** The key frames, by their indices, in which only some objects were looked for. */
    private final BitSet partial = new BitSet();

    /** The last key frame, which waits for its motion to the next one. */
    private @Nullable FrameObjects waiting;

    /** The flow from it back to the key frame before. */
    private Optional<FlowField> back = Optional.empty();

    /** The motion of the frames since then, itself first. */
    private final List<Motion> since = new ArrayList<>();

    private int frames;
    private int tracked;

    KeyFrameTracking(MatchingConfig config, TrackingRules rules, ObjectCount count, MaskSpill spill) {
        this(config, rules, count, spill, frame -> frame / VideoIndex.USUAL_RATE, new DetectionTally());
    }

    /** @param seconds the time of each frame of the shot */
    KeyFrameTracking(
            MatchingConfig config,
            TrackingRules rules,
            ObjectCount count,
            MaskSpill spill,
            IntToDoubleFunction seconds,
            DetectionTally tally) {
        clock = rules.detections()
                ? key -> TrackingRules.STEPS_A_SECOND * seconds.applyAsDouble(keys.get(Math.min(key, keys.size() - 1)))
                : key -> key;
        detections = new DistinctDetections(rules, tally);
        this.config = config;
        this.spill = spill;
        tracker = new Tracker(config, rules, count, spill, clock, tally);
        this.rules = rules;
        given = new TrackSheet(spill);
    }

    /**
     * Takes the next frame of the shot.
     *
     * @param objects empty unless it is a key frame; masks may overlap
     */
    void add(Optional<FrameObjects> objects, Motion motion) {
        if (objects.isPresent()) {
            track();
            List<Motion> steps =
                    Stream.concat(since.stream().skip(1), Stream.of(motion)).toList();
            back = FlowPath.chain(steps.reversed(), FlowPair::backward);
            waiting = objects.get();
            since.clear();
            keys.add(frames);
            partial.set(tracked, waiting.partial());
        }
        since.add(motion);
        frames++;
    }

    private void track() {
        if (waiting != null) {
            Homography camera =
                    since.stream().map(Motion::camera).reduce(Homography.IDENTITY, (first, next) -> next.after(first));
            List<FrameObject> open = new ArrayList<>();
            for (FrameObject object : objects(waiting)) {
                if (Identity.isGiven(object.identity())) {
                    int id = Objects.requireNonNull(object.identity()).number();
                    TrackClass named = object.category() == null ? null : new TrackClass(object.category(), null);
                    given.add(id, named, new TrackMask(tracked, object.mask(), object.score()));
                } else {
                    open.add(object);
                }
            }
            Motion motion = new Motion(new FlowPair(FlowPath.chain(since, FlowPair::forward), back), camera);
            int width = waiting.width();
            int columns = motion.flow().any().map(FlowField::width).orElse(width);
            cameras.add(new CameraStep(camera, (double) columns / width));
            tracker.add(new FrameObjects(tracked++, waiting.width(), waiting.height(), open), motion);
        }
    }

    private List<FrameObject> objects(FrameObjects frame) {
        return rules.prompts() || rules.individuals() ? frame.objects() : detections.process(frame.objects());
    }

    /**
     * The tracks of the shot with masks in all frames; to be called once. Only the masks of a detector may overlap. Those with given identities come first,
     * under their numbers, and then the best of the others.
     *
     * @param motions gives the motion of the shot's frames once more
     */
    List<Track> finish(Supplier<Motion> motions) {
        track();
        List<Track> tracks = new ArrayList<>(given.tracks());
        int last = tracks.stream().mapToInt(Track::id).max().orElse(0);
        int[] keyFrames = Ints.toArray(keys);
        ExtentSmoothing smoothing = new ExtentSmoothing(keyFrames, cameras);
        for (Track track : tracker.finish()) {
            tracks.add((rules.smoothsExtents() ? smoothing.process(track, spill) : track).numbered(++last));
        }
        return new MaskInterpolation(keyFrames, partial, frames, rules.longestFilled(config), rules, clock)
                .process(tracks, motions, spill);
    }

    boolean isGiven(Track track) {
        return given.has(track.id());
    }
}
