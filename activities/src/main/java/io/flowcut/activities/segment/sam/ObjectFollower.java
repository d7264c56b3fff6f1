package io.flowcut.activities.segment.sam;

import com.google.common.collect.Streams;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Follows one object with SAM's memory from frame to frame, in either direction of time. Tracks from motion, from prompts and from clicks all
 * come from here. Not thread-safe.
 */
final class ObjectFollower {

    /** Frames in a row without the object, after which it is not looked for any more. */
    static final int PATIENCE = 12;

    private final Segmenter segmenter;
    private final Crops crops;
    private final SamMask seed;
    private final Predicate<SamMask> isRemembered;
    private SamMask recent;
    private int missed;

    /** The masks that SAM remembers beside the seed, the nearest first. */
    private List<SamMask> memory = List.of();

    /** @param seed says which object is meant */
    private ObjectFollower(Segmenter segmenter, Crops crops, SamMask seed, Predicate<SamMask> isRemembered) {
        this.segmenter = segmenter;
        this.crops = crops;
        this.seed = seed;
        this.isRemembered = isRemembered;
        recent = seed;
    }

    /**
     * Follows an object that FlowCut has found. A doubtful or occluded mask says where to look next, but does not enter the memory, from where it would lead
     * SAM to the occluder (Jiang and others, 2025, SAM2MOT).
     */
    static ObjectFollower ofFound(Segmenter segmenter, Crops crops, SamMask seed) {
        return new ObjectFollower(segmenter, crops, seed, SamMask::isReliable);
    }

    /**
     * Follows an object that a person has chosen, and remembers all its masks. SAM may never be sure of such an object, as of a rope, and an outdated memory
     * would lead it to a neighbour.
     */
    static ObjectFollower ofChosen(Segmenter segmenter, Crops crops, SamMask seed) {
        return new ObjectFollower(segmenter, crops, seed, SamMask::isSeen);
    }

    /**
     * A new follower of the same object.
     *
     * @param last where it was seen last
     * @param missedSince frames in which it was looked for since
     */
    ObjectFollower from(SamMask last, int missedSince) {
        ObjectFollower follower = new ObjectFollower(segmenter, crops, seed, isRemembered);
        follower.recent = last;
        follower.memory = List.of(last);
        follower.missed = missedSince;
        return follower;
    }

    /** Where it is expected; empty while it is not seen. */
    Optional<Box> expected() {
        return missed == 0 ? Optional.of(recent.mask().box()) : Optional.empty();
    }

    /** Looks for it in the next frame, and takes what is found. */
    SamMask next(int frame, Optional<Box> prompt) {
        SamMask found = find(frame, prompt);
        take(Optional.of(found).filter(SamMask::isSeen));
        return found;
    }

    /**
     * An object that is looked for in a frame.
     *
     * @param prompt where else it may be
     */
    record Search(ObjectFollower follower, int frame, Optional<Box> prompt) {
        private FollowQuery query() {
            return follower.query(Stream.concat(follower.expected().stream(), prompt.stream())
                    .reduce(Box::with)
                    .map(box -> follower.crops.of(frame, box))
                    .orElseGet(() -> follower.crops.whole(frame)));
        }
    }

    /** Looks for it in a frame, as {@link #findAll} does. */
    SamMask find(int frame, Optional<Box> prompt) {
        return findAll(List.of(new Search(this, frame, prompt))).get(0);
    }

    /**
     * Looks for objects, and again in a better crop for those that are not as they were expected.
     *
     * @param searches of followers that share their segmenter and their crops
     */
    static List<SamMask> findAll(List<Search> searches) {
        if (searches.isEmpty()) {
            return List.of();
        }
        Segmenter segmenter = searches.get(0).follower().segmenter;
        Crops crops = searches.get(0).follower().crops;
        List<SamMask> found = new ArrayList<>(
                crops.masks(segmenter, searches.stream().map(Search::query).toList()));
        Map<Integer, FollowQuery> again = new TreeMap<>();
        for (int i = 0; i < searches.size(); i++) {
            Crop better = betterCrop(crops, found.get(i));
            if (!better.equals(found.get(i).crop())) {
                again.put(i, searches.get(i).follower().query(better));
            }
        }
        Streams.forEachPair(
                again.keySet().stream(), crops.masks(segmenter, List.copyOf(again.values())).stream(), (i, second) -> {
                    if (second.isSeen()) {
                        found.set(i, second);
                    }
                });
        return found;
    }

    /** The mask's own crop where that is good. */
    private static Crop betterCrop(Crops crops, SamMask found) {
        if (!found.isSeen()) {
            return crops.whole(found.frame());
        }
        Box box = found.mask().box();
        return crops.showsWell(found.crop(), box) ? found.crop() : crops.of(found.frame(), box);
    }

    private FollowQuery query(Crop crop) {
        return new FollowQuery(crop, seed, memory);
    }

    /** @param found empty where it was not seen */
    void take(Optional<SamMask> found) {
        missed = found.isPresent() ? 0 : missed + 1;
        recent = found.orElse(recent);
        found.filter(isRemembered)
                .ifPresent(mask -> memory = Stream.concat(Stream.of(mask), memory.stream())
                        .limit(segmenter.quality().memories())
                        .toList());
    }

    /** Its mask where it was seen last. */
    Rle recent() {
        return recent.mask();
    }

    /** Whether it was not seen in so many frames in a row. */
    boolean isLostFor(int frames) {
        return missed >= frames;
    }
}
