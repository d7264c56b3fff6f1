package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.Optional;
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
     * Looks for it in a frame, and again in a better crop where it is not as it was expected.
     *
     * @param prompt where else it may be
     */
    SamMask find(int frame, Optional<Box> prompt) {
        Crop crop = Stream.concat(expected().stream(), prompt.stream())
                .reduce(Box::with)
                .map(box -> crops.of(frame, box))
                .orElseGet(() -> crops.whole(frame));
        SamMask first = in(crop, memory);
        if (first.isSeen() && crops.showsWell(crop, first.mask().box())) {
            return first;
        }
        Crop better = first.isSeen() ? crops.of(frame, first.mask().box()) : crops.whole(frame);
        SamMask second = better.equals(crop) ? first : in(better, memory);
        return second.isSeen() ? second : first;
    }

    /**
     * The object in one crop.
     *
     * @param near its masks in frames close by, the nearest first
     */
    SamMask in(Crop crop, List<SamMask> near) {
        return crops.mask(crop, segmenter.follow(crop, seed, near));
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
