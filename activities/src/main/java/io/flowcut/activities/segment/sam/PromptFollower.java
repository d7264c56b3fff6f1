package io.flowcut.activities.segment.sam;

import com.google.common.collect.Streams;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.models.runtime.Model;
import io.flowcut.activities.models.runtime.ModelRuntime;
import io.flowcut.activities.models.sam2.Sam;
import io.flowcut.activities.objects.ColumnMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import io.flowcut.workflows.video.FrameRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Follows several objects of a video from their prompts, as a review follows one from its clicks. Objects near each other share SAM's encoder. Not thread-safe. */
public final class PromptFollower implements AutoCloseable {

    /** The most steps from one key frame to the next. */
    public static final int STEPS = 4;

    /** IoU of an object's shapes in two key frames, below which it needs two steps between them, and four. Others are interpolated well. */
    private static final double CHANGING = 0.65;

    private static final double FAST = 0.45;

    /** IoU from which two objects have found the same thing, so that one of them is hidden. */
    private static final double SAME = 0.5;

    /** Memory for encoded crops. Each serves the objects of one frame, and then their memories for the next one. */
    private static final long KEPT_BYTES = 80L << 20;

    private final Model<Sam> model;
    private final SamSegmenter segmenter;
    private final SamQuality quality;

    private final ClickChoice clicks;
    private final Map<Integer, Followed> objects = new TreeMap<>();

    /**
     * @param range the frames in which it may be
     * @param shape its mask where it was seen last, as of the last key frame
     * @param steps into how many the way to the next key frame is divided
     */
    private record Followed(ObjectFollower follower, FrameRange range, Rle shape, int steps) {
        Followed atNextKeyFrame() {
            double alike = follower.expected().isEmpty() ? 1 : ColumnMask.shapeIou(shape, follower.recent());
            return new Followed(follower, range, follower.recent(), alike < FAST ? STEPS : alike < CHANGING ? 2 : 1);
        }
    }

    /** @param steadiness IoU of the mask with that of the object's last frame */
    private record Sighting(int number, ObjectFollower follower, SamMask found, double steadiness) {}

    /**
     * What says which object is meant, on the grid of the images.
     *
     * @param object a mask or a box; not used where there are points
     */
    public record Seed(int frame, FrameObject object, List<Click> points) {}

    /**
     * @param name of the model in the cache, or its folder
     * @param frames the images of the video, all of the size given
     * @param alive run before each question; may throw to end the work
     */
    public PromptFollower(
            ModelRuntime runtime,
            String name,
            SamQuality quality,
            IntFunction<RgbImage> frames,
            int width,
            int height,
            Runnable alive) {
        this.quality = quality;
        model = SamSegmenter.open(runtime, name);
        segmenter =
                new SamSegmenter(model, quality, quality::cropSide, SamSegmenter.oneAtATime(frames), KEPT_BYTES, alive);
        clicks = new ClickChoice(segmenter, width, height);
    }

    /** Prepares the crops for objects of one frame. */
    public void share(int frame, List<Box> boxes) {
        clicks.crops().share(frame, boxes);
    }

    /**
     * Begins to follow an object, and returns its mask in the frame of its prompt; empty where SAM sees nothing there.
     *
     * @param range the frames in which it is looked for
     * @param recent where it was seen last, if that was not in this frame
     * @param missed key frames in which it was looked for since
     */
    public Optional<FrameObject> begin(int number, Seed seed, FrameRange range, Optional<Seed> recent, int missed) {
        return mask(seed).map(first -> {
            ObjectFollower follower =
                    clicks.follower(first).from(recent.flatMap(this::mask).orElse(first), missed);
            objects.put(number, new Followed(follower, range, follower.recent(), 2));
            return object(first);
        });
    }

    /** The frame after some of the {@link #STEPS} between two key frames; the same ones in both directions. */
    public static int between(int from, int to, int step) {
        return (int) Math.round(from + (to - from) * (double) step / STEPS);
    }

    /**
     * Goes from one key frame to the next. Objects whose shape changes fast are also looked for in frames between them.
     *
     * @return by frame, the objects that are seen in it, by their numbers
     */
    public Map<Integer, Map<Integer, FrameObject>> advance(int from, int to) {
        objects.values().removeIf(object -> object.follower.isLostFor(quality.patience()));
        NavigableMap<Integer, Map<Integer, ObjectFollower>> due = new TreeMap<>();
        objects.forEach((number, object) -> {
            for (int step = 1; step <= object.steps; step++) {
                int frame = between(from, to, step * STEPS / object.steps);
                if (frame != from && object.range.first() <= frame && frame < object.range.end()) {
                    due.computeIfAbsent(frame, none -> new TreeMap<>()).put(number, object.follower);
                }
            }
        });
        Map<Integer, Map<Integer, FrameObject>> seen = new TreeMap<>();
        (from < to ? due : due.descendingMap()).forEach((frame, some) -> seen.put(frame, look(frame, some)));
        objects.replaceAll((number, object) -> object.atNextKeyFrame());
        return seen;
    }

    private Map<Integer, FrameObject> look(int frame, Map<Integer, ObjectFollower> some) {
        share(
                frame,
                some.values().stream().flatMap(one -> one.expected().stream()).toList());
        List<SamMask> masks = ObjectFollower.findAll(some.values().stream()
                .map(follower -> new ObjectFollower.Search(follower, frame, Optional.empty()))
                .toList());
        List<Sighting> sightings = new ArrayList<>();
        Streams.forEachPair(some.entrySet().stream(), masks.stream(), (object, found) -> {
            ObjectFollower follower = object.getValue();
            double steadiness = follower.expected().isEmpty() ? 0 : found.mask().iou(follower.recent());
            sightings.add(new Sighting(object.getKey(), follower, found, steadiness));
        });
        // SAM takes a neighbour for an object that is hidden. The one that has changed least is the true one.
        sightings.sort(Comparator.comparingDouble(Sighting::steadiness).reversed());
        Map<Integer, FrameObject> seen = new TreeMap<>();
        for (Sighting one : sightings) {
            Rle mask = one.found.mask();
            boolean own = mask.area() > 0
                    && seen.values().stream().allMatch(other -> other.mask().iou(mask) < SAME);
            one.follower.take(own ? Optional.of(one.found) : Optional.empty());
            if (own) {
                seen.put(one.number, object(one.found));
            }
        }
        return seen;
    }

    private static FrameObject object(SamMask mask) {
        return new FrameObject(mask.mask(), Math.clamp(mask.proposal().score(), 0, 1));
    }

    private Optional<SamMask> mask(Seed seed) {
        if (seed.object().mask().area() == 0) {
            // It is too small for the size of the images.
            return Optional.empty();
        }
        if (!seed.points().isEmpty()) {
            return clicks.first(seed.frame(), seed.points(), List.of(), Optional.empty(), 0)
                    .map(mask -> clicks.refined(mask, seed.points(), List.of()));
        }
        if (!seed.object().boxOnly()) {
            return Optional.of(clicks.given(seed.frame(), seed.object().mask())).filter(SamMask::isSeen);
        }
        return clicks.ofBox(seed.frame(), seed.object().mask().box());
    }

    @Override
    public void close() {
        segmenter.close();
        model.close();
    }
}
