package io.flowcut.activities.segment.sam;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.activities.segment.sam.FurtherFrames.Gap;
import io.flowcut.activities.segment.sam.ObjectFollower.Search;
import io.flowcut.workflows.config.MatchingConfig;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Finds the objects of a shot and tracks them through its key frames, the surest prompt first. What an object covers is taken from all prompts.
 * So tracks that were pieces of it go, and what is left of a track that held two objects prompts the second. Not thread-safe.
 */
final class ShotTracker {

    /** Masks that must be left of a track for it to prompt a further object. */
    private static final double LEAST_LEFT = 1;

    /** Mean objectness below which a prompt or an object is smoke, a shadow or a reflection. */
    private static final double LEAST_OBJECTNESS = 0.3;

    /** Key frames in a row without the object, after which it is looked for only where a prompt is. */
    private static final int PATIENCE = 2;

    /** Share of a mask that prompts have to cover to speak for it in full. */
    private static final double COVERED = 0.5;

    private final Budget segmenter;
    private final Crops crops;

    private final Shot shot;
    private final NavigableSet<Integer> keys;

    /** What the objects that were found have left of the tracks. */
    private final List<PromptTrack> prompts = new ArrayList<>();

    ShotTracker(Budget segmenter, Shot shot) {
        this.segmenter = segmenter;
        this.shot = shot;
        crops = new Crops(shot.size().width(), shot.size().height(), segmenter.quality());
        keys = shot.keyFrames(segmenter.quality());
    }

    /** The objects that some tracks prompt; to be called once. */
    List<TrackedObject> process(List<Track> tracks) {
        tracks.forEach(track -> prompts.add(PromptTrack.of(track, keys, shot)));
        List<TrackedObject> found = inKeyFrames();
        // A CPU has the same rounds as a GPU, so that both segment the same frames.
        FurtherFrames.segment(
                found, keys, () -> Math.min(SamSegmenter.MOST_CROPS, segmenter.queriesLeft()), this::segmentBetween);
        return found;
    }

    private List<TrackedObject> inKeyFrames() {

        List<TrackedObject> found = new ArrayList<>();
        while (true) {
            prompts.removeIf(prompt -> prompt.left() < LEAST_LEFT);
            if (prompts.isEmpty() || segmenter.isSpent()) {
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
            follow(object);
            double score = score(object);
            if (!object.isPartOf(found)
                    && score >= MatchingConfig.DEFAULT.minTrackScore()
                    && hasObjectness(frame -> object.at(frame).map(SamMask::mask))) {
                found.add(new TrackedObject(prompt, first, object.masks(), score));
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
        return ObjectFollower.ofFound(segmenter, crops, object.seed());
    }

    /** Follows an object from its seed through the key frames. The two directions share no frame, so SAM gets a query of each at a time. */
    private void follow(TrackedObject object) {
        int seed = object.seed().frame();
        Map<ObjectFollower, Iterator<Integer>> directions = ImmutableMap.of(
                follower(object), keys.tailSet(seed, false).iterator(),
                follower(object), keys.headSet(seed, false).descendingIterator());
        while (directions.values().stream().anyMatch(Iterator::hasNext)) {
            List<Search> searches = new ArrayList<>();
            directions.forEach((follower, frames) -> Iterators.tryFind(
                            frames,
                            frame -> !follower.isLostFor(PATIENCE)
                                    || !masks(frame).isEmpty())
                    .toJavaUtil()
                    .ifPresent(frame -> searches.add(new Search(
                            follower, frame, object.prompt().at(frame).map(Rle::box)))));
            Streams.forEachPair(
                    searches.stream(),
                    ObjectFollower.findAll(searches).stream(),
                    (search, found) -> take(object, search.follower(), found));
        }
    }

    private void take(TrackedObject object, ObjectFollower follower, SamMask found) {
        // When an object has left, SAM takes anything similar for it. So it comes back only where a prompt is.
        boolean believed = found.isSeen()
                && (!follower.isLostFor(1)
                        || masks(found.frame()).stream().anyMatch(mask -> Rle.intersection(mask, found.mask()) > 0));
        follower.take(believed ? Optional.of(found) : Optional.empty());
        object.add(believed ? found : found.unseen());
    }

    private void segmentBetween(List<Gap<TrackedObject>> gaps) {
        List<SamMask> found =
                crops.masks(segmenter, gaps.stream().map(this::query).toList());
        Streams.forEachPair(gaps.stream().map(Gap::subject), found.stream(), TrackedObject::add);
    }

    /** Asks for an object between its key frames, where SAM remembers its reliable masks on both sides. */
    private FollowQuery query(Gap<TrackedObject> gap) {
        TrackedObject object = gap.subject();
        List<SamMask> around = Stream.concat(object.at(gap.from()).stream(), object.at(gap.to()).stream())
                .toList();
        Box expected = Rle.union(around.stream().map(SamMask::mask).toList()).box();
        return new FollowQuery(
                crops.of(gap.middle(), expected),
                object.seed(),
                around.stream().filter(SamMask::isReliable).toList());
    }

    /**
     * SAM tracks a tree as well as a dog. So an object scores as the prompts that it covers do, however long it is seen, and by the IoU that SAM
     * predicts.
     */
    private double score(TrackedObject object) {
        double scores = 0;

        for (SamMask predicted : object.seen()) {
            Rle own = predicted.mask();
            double covered = 0;
            double sum = 0;
            for (PromptTrack prompt : prompts) {
                TrackMask mask = prompt.masks().get(predicted.frame());
                if (mask != null) {
                    double share = Rle.intersection(mask.mask(), own) / (double) own.area();
                    covered += share;
                    sum += share * prompt.track().score();
                }
            }
            scores += sum / Math.max(COVERED, covered);
        }
        double predictedIou = object.seen().stream()
                .mapToDouble(predicted -> predicted.proposal().score())
                .average()
                .orElse(0);
        return Math.min(
                1, Math.sqrt(predictedIou * scores / Math.max(1, object.seen().size())));
    }
}
