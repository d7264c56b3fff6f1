package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * Finds the objects of a shot and tracks them through its key frames, the surest prompt first. What an object covers is taken from all prompts.
 * So tracks that were pieces of it go, and what is left of a track that held two objects prompts the second. Not thread-safe.
 */
final class ShotTracker {
    /** Frames from one key frame to the next. */
    private static final int STRIDE = 4;

    /** Masks that must be left of a track for it to prompt a further object. */
    private static final double LEAST_LEFT = 1;

    /** Mean objectness below which a prompt or an object is smoke, a shadow or a reflection. */
    private static final double LEAST_OBJECTNESS = 0.3;

    /** Key frames in a row without the object, after which it is looked for only where a prompt is. */
    private static final int PATIENCE = 2;

    /** Share of a mask that prompts have to cover to speak for it in full. */
    private static final double COVERED = 0.5;

    private final Segmenter segmenter;
    private final Crops crops;

    private final Shot shot;
    private final NavigableSet<Integer> keys = new TreeSet<>();

    /** What the objects that were found have left of the tracks. */
    private final List<PromptTrack> prompts = new ArrayList<>();

    ShotTracker(Segmenter segmenter, Shot shot) {
        this.segmenter = segmenter;
        this.shot = shot;
        crops = new Crops(shot.images().get(0).width(), shot.images().get(0).height());
        int frames = shot.images().size();
        // Counted in the video, so that the frames with objectness are among them.
        for (int frame = Math.floorMod(-shot.first(), STRIDE); frame < frames; frame += STRIDE) {
            keys.add(frame);
        }
        keys.add(0);
        keys.add(frames - 1);
    }

    /** The first and the last frame are among them. */
    NavigableSet<Integer> keyFrames() {
        return keys;
    }

    /** The objects that the tracks of the shot prompt. */
    List<TrackedObject> process() {
        shot.tracks().forEach(track -> prompts.add(PromptTrack.of(track, keys)));
        List<TrackedObject> found = new ArrayList<>();
        while (true) {
            prompts.removeIf(prompt -> prompt.left() < LEAST_LEFT);
            if (prompts.isEmpty()) {
                return found;
            }
            prompts.sort(Comparator.comparingDouble(PromptTrack::weight).reversed());
            PromptTrack prompt = prompts.get(0);
            boolean isBest = found.isEmpty();
            Optional<SamMask> seed = hasObjectness(prompt::at)
                    ? new SeedChoice(segmenter, crops).process(prompt, frame -> Rle.union(masks(frame)), found)
                    : Optional.empty();
            if (seed.isEmpty()) {
                prompts.remove(0);
                continue;
            }
            SamMask first = seed.get();
            TrackedObject object = new TrackedObject(prompt, first);
            if (!crops.showsWell(first.crop(), first.mask().box())) {
                // The crop was chosen for the prompt, which may be a small piece of the object.
                object.add(follower(object).find(first.frame(), Optional.empty()));
            }
            // The two directions share no frame, so neither sees what the other one does.
            Concurrently.run(
                    () -> follow(object, keys.tailSet(first.frame(), false)),
                    () -> follow(object, keys.headSet(first.frame(), false).descendingSet()));
            if (!object.isPartOf(found)
                    && hasObjectness(frame -> object.at(frame).map(SamMask::mask))) {
                found.add(new TrackedObject(prompt, first, object.masks(), score(object)));
            }
            prompts.replaceAll(one -> one.without(object));
            // A prompt that is nearly as it was would give the same object again.
            if (prompts.get(0).left() > 0.9 * prompt.left()) {
                prompts.remove(0);
            }
            if (isBest) {
                // The best object has had a close look. The others share the encoder's work.
                keys.forEach(frame ->
                        crops.share(frame, masks(frame).stream().map(Rle::box).toList()));
            }
        }
    }

    private boolean hasObjectness(IntFunction<Optional<Rle>> masks) {
        return shot.objectness(masks).orElse(1) >= LEAST_OBJECTNESS;
    }

    private List<Rle> masks(int frame) {
        return prompts.stream().flatMap(prompt -> prompt.at(frame).stream()).toList();
    }

    private ObjectFollower follower(TrackedObject object) {
        return new ObjectFollower(segmenter, crops, object.seed());
    }

    private void follow(TrackedObject object, Set<Integer> frames) {
        ObjectFollower follower = follower(object);
        for (int frame : frames) {
            if (!follower.isLostFor(PATIENCE) || !masks(frame).isEmpty()) {
                object.add(follower.next(frame, object.prompt().at(frame).map(Rle::box)));
            }
        }
    }

    /**
     * Segments an object in one more frame.
     *
     * @param around masks at one or both sides that show it
     */
    void segmentBetween(TrackedObject object, int frame, List<SamMask> around) {
        Box expected = Rle.union(around.stream().map(SamMask::mask).toList()).box();
        object.add(follower(object).in(crops.of(frame, expected), around));
    }

    /**
     * SAM tracks a tree as well as a dog. So an object scores as the prompts that it covers do, however long it is seen, and by the IoU that SAM
     * predicts.
     */
    private double score(TrackedObject object) {
        double scores = 0;
        double frames = 0;
        for (SamMask predicted : object.seen()) {
            Rle own = predicted.mask();
            double covered = 0;
            double sum = 0;
            for (PromptTrack prompt : prompts) {
                TrackMask mask = prompt.masks().get(predicted.frame());
                if (mask != null) {
                    double share = Rle.intersection(mask.mask(), own) / (double) own.area();
                    covered += share;
                    sum += share * mask.score();
                }
            }
            scores += sum / Math.max(COVERED, covered);
            frames += covered / Math.max(COVERED, covered);
        }
        double predictedIou = object.seen().stream()
                .mapToDouble(predicted -> predicted.proposal().score())
                .average()
                .orElse(0);
        // The root, because the score of a track is the square of that of its masks.
        double root = Math.sqrt(predictedIou / (frames * object.seen().size()));
        return frames == 0 ? 0 : Math.min(1, scores * root);
    }
}
