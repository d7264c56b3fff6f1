package io.flowcut.activities.instances.sam;

import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.matching.TrackMask;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Follows the objects of a shot through its key frames, the surest prompt first. What an object covers is taken from all prompts: so
 * tracks that were pieces of it go, and what is left of a track that held two objects prompts the second. Not thread-safe.
 */
final class ObjectTracker {
    /** Frames from one key frame to the next. */
    private static final int STRIDE = 4;

    /** Leads that are tried, which bounds the time of a crowded shot. */
    private static final int MOST_LEADS = 8;

    /** Share of the weight of the first prompt from which another is tried. */
    private static final double LEAST_WEIGHT = 0.35;

    /** Fit of a seed below which SAM makes nothing of a prompt. */
    private static final double LEAST_FIT = 0.15;

    /** Key frames in a row without the object, after which it is looked for only where a prompt is. */
    private static final int PATIENCE = 2;

    /** Share of a mask that prompts have to cover to speak for it in full. */
    private static final double COVERED = 0.5;

    private final Segmenter segmenter;
    private final Crops crops;
    private final NavigableSet<Integer> keys = new TreeSet<>();

    ObjectTracker(Segmenter segmenter, Crops crops, int frames) {
        this.segmenter = segmenter;
        this.crops = crops;
        for (int frame = 0; frame < frames; frame += STRIDE) {
            keys.add(frame);
        }
        keys.add(frames - 1);
    }

    /** @param score of each of its masks */
    record Found(TrackedObject object, double score) {}

    /** The first and the last frame are among them. */
    NavigableSet<Integer> keyFrames() {
        return keys;
    }

    /** The objects that tracks prompt. */
    List<Found> process(List<PromptTrack> tracks) {
        List<PromptTrack> prompts =
                new ArrayList<>(tracks.stream().map(track -> track.in(keys)).toList());
        double least = LEAST_WEIGHT
                * prompts.stream().mapToDouble(PromptTrack::weight).max().orElse(0);
        List<Found> found = new ArrayList<>();
        for (int tried = 0; tried < MOST_LEADS; tried++) {
            prompts.sort(Comparator.comparingDouble(PromptTrack::weight).reversed());
            if (prompts.isEmpty() || prompts.get(0).weight() <= least) {
                break;
            }
            List<TrackedObject> others = found.stream().map(Found::object).toList();
            Optional<SeedChoice.Seed> seed = new SeedChoice(segmenter, crops).process(prompts.get(0), others);

            if (seed.isEmpty() || seed.get().fit() < LEAST_FIT) {
                prompts.remove(0);
                continue;
            }
            TrackedObject object = new TrackedObject(prompts.get(0), seed.get().drawn());
            follow(object, keys.tailSet(object.seed().frame(), false), prompts);
            follow(object, keys.headSet(object.seed().frame(), false).descendingSet(), prompts);
            if (!object.isPartOf(others)) {
                found.add(new Found(object, score(object, prompts)));
            }
            prompts.replaceAll(prompt -> prompt.without(object));
        }
        return found;
    }

    private void follow(TrackedObject object, Set<Integer> frames, List<PromptTrack> prompts) {
        SamMask recent = object.seed();
        int missed = 0;
        for (int frame : frames) {
            if (missed >= PATIENCE
                    && prompts.stream().allMatch(prompt -> prompt.at(frame).isEmpty())) {
                continue;
            }
            Optional<Box> last = missed == 0 ? Optional.of(recent.mask().box()) : Optional.empty();
            Crop crop = Stream.concat(last.stream(), object.prompt().at(frame).map(Rle::box).stream())
                    .reduce(Box::with)
                    .map(expected -> crops.of(frame, expected))
                    .orElseGet(() -> crops.whole(frame));
            SamMask drawn = find(crop, object, List.of(recent));
            object.add(drawn);
            missed = drawn.isSeen() ? 0 : missed + 1;
            if (drawn.isSeen()) {
                recent = drawn;
            }
        }
    }

    /** Looks a second time where the object is not as it was expected. */
    private SamMask find(Crop crop, TrackedObject object, List<SamMask> recent) {
        SamMask first = segmenter.follow(crop, object.seed(), recent);
        if (first.isSeen() && crops.showsWell(crop, first.mask().box())) {
            return first;
        }
        Crop better = first.isSeen() ? crops.of(crop.frame(), first.mask().box()) : crops.whole(crop.frame());
        SamMask second = better.equals(crop) ? first : segmenter.follow(better, object.seed(), recent);
        return second.isSeen() ? second : first;
    }

    /**
     * Draws an object in one more frame.
     *
     * @param around masks at one or both sides that show it
     */
    void drawBetween(TrackedObject object, int frame, List<SamMask> around) {
        Box expected = around.stream()
                .map(drawn -> drawn.mask().box())
                .reduce(Box::with)
                .orElseThrow();
        object.add(segmenter.follow(crops.of(frame, expected), object.seed(), around));
    }

    /** SAM follows a tree as well as a dog. So an object ranks as one track of the prompts that it covers would, however long it is seen. */
    private static double score(TrackedObject object, List<PromptTrack> prompts) {
        double scores = 0;
        double frames = 0;
        for (SamMask drawn : object.seen()) {
            double covered = 0;
            double sum = 0;
            for (PromptTrack prompt : prompts) {
                TrackMask mask = prompt.masks().get(drawn.frame());
                if (mask != null) {
                    double share = Rle.intersection(mask.mask(), drawn.mask())
                            / (double) drawn.mask().area();
                    covered += share;
                    sum += share * mask.score();
                }
            }
            scores += sum / Math.max(COVERED, covered);
            frames += covered / Math.max(COVERED, covered);
        }
        return frames == 0
                ? 0
                : Math.min(1, scores / Math.sqrt(frames * object.seen().size()));
    }
}
