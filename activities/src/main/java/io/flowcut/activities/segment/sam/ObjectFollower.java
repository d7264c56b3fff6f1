package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.List;
import java.util.Optional;

/** Follows one object with SAM's memory from frame to frame, in either direction of time. Not thread-safe. */
final class ObjectFollower {
    /** Frames in a row without the object, after which it is not looked for any more. */
    static final int PATIENCE = 12;

    private final ObjectSearch search;
    private final SamMask seed;
    private SamMask recent;
    private int missed;

    /**
     * @param seed says which object is meant
     * @param recent where it was seen last
     * @param missed frames in which it was looked for since
     */
    ObjectFollower(ObjectSearch search, SamMask seed, SamMask recent, int missed) {
        this.search = search;
        this.seed = seed;
        this.recent = recent;
        this.missed = missed;
    }

    /** Where it is expected; empty while it is not seen. */
    Optional<Box> expected() {
        return missed == 0 ? Optional.of(recent.mask().box()) : Optional.empty();
    }

    /** Looks for it in the next frame, and takes what is found. */
    SamMask next(int frame) {
        SamMask found = look(frame);
        take(Optional.of(found).filter(SamMask::isSeen));
        return found;
    }

    SamMask look(int frame) {
        Crop crop = expected()
                .map(box -> search.crops().of(frame, box))
                .orElseGet(() -> search.crops().whole(frame));
        return search.find(crop, seed, List.of(recent));
    }

    /** @param found empty where it was not seen */
    void take(Optional<SamMask> found) {
        missed = found.isPresent() ? 0 : missed + 1;
        recent = found.orElse(recent);
    }

    /** Its mask where it was seen last. */
    Rle recent() {
        return recent.mask();
    }

    boolean isLost() {
        return missed >= PATIENCE;
    }
}
