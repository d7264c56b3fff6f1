package io.flowcut.activities.instances.sam;

import io.flowcut.activities.mask.Rle;
import io.flowcut.workflows.video.FrameRange;

/** Carries a mask through a range of frames, one frame at a time: forwards to its end, then backwards to its start. Not thread-safe. */
public final class Propagation {

    private final ObjectSearch search;
    private final SamMask seed;
    private final FrameRange range;
    private ObjectFollower follower;
    private int direction = 1;
    private int frame;

    /** @param mask empty where the object is not seen */
    public record Step(int frame, Rle mask) {}

    Propagation(ObjectSearch search, SamMask seed, FrameRange range) {
        this.search = search;
        this.seed = seed;
        this.range = range;
        follower = new ObjectFollower(search, seed, seed, 0);
        frame = seed.frame();
    }

    /** The number of frames that are still to do; it is done at 0. */
    public int remaining() {
        return direction > 0 ? range.end() - frame + seed.frame() - range.first() : frame - range.first() + 1;
    }

    /** The next frame, while some remain; the first is that of the clicks. */
    public Step next() {
        SamMask found = frame == seed.frame() ? seed : follower.next(frame);
        frame += direction;
        if (direction > 0 && (frame == range.end() || follower.isLost())) {
            direction = -1;
            frame = seed.frame() - 1;
            follower = new ObjectFollower(search, seed, seed, 0);
        } else if (follower.isLost()) {
            frame = range.first() - 1;
        }
        return new Step(found.frame(), found.mask());
    }
}
