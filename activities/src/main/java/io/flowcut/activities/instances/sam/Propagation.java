package io.flowcut.activities.instances.sam;

import io.flowcut.activities.mask.Rle;
import io.flowcut.workflows.video.FrameRange;
import java.util.List;

/** Carries a mask through a range of frames, one frame at a time: forwards to its end, then backwards to its start. Not thread-safe. */
public final class Propagation {
    /** Frames in a row without the object, after which it is not looked for further in that direction. */
    private static final int PATIENCE = 12;

    private final ObjectSearch search;
    private final SamMask seed;
    private final FrameRange range;
    private SamMask recent;
    private int direction = 1;
    private int frame;
    private int missed;

    /** @param mask empty where the object is not seen */
    public record Step(int frame, Rle mask) {}

    Propagation(ObjectSearch search, SamMask seed, FrameRange range) {
        this.search = search;
        this.seed = seed;
        this.range = range;
        recent = seed;
        frame = seed.frame();
    }

    /** The number of frames that are still to do; it is done at 0. */
    public int remaining() {
        return direction > 0 ? range.end() - frame + seed.frame() - range.first() : frame - range.first() + 1;
    }

    /** The next frame, while some remain; the first is that of the clicks. */
    public Step next() {
        SamMask found = frame == seed.frame() ? seed : search.find(expected(), seed, List.of(recent));
        missed = found.isSeen() ? 0 : missed + 1;
        recent = found.isSeen() ? found : recent;
        frame += direction;
        if (direction > 0 && (frame == range.end() || missed == PATIENCE)) {
            direction = -1;
            frame = seed.frame() - 1;
            recent = seed;
            missed = 0;
        } else if (missed == PATIENCE) {
            frame = range.first() - 1;
        }
        return new Step(found.frame(), found.mask());
    }

    private Crop expected() {
        return missed == 0
                ? search.crops().of(frame, recent.mask().box())
                : search.crops().whole(frame);
    }
}
