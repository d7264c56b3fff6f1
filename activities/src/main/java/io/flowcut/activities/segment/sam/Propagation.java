package io.flowcut.activities.segment.sam;

import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.FrameRange;
import java.util.Optional;

/** Carries a mask through a range of frames, one frame at a time: forwards to its end, then backwards to its start. Not thread-safe. */
public final class Propagation {

    private final SamMask start;
    private final FrameRange range;
    private ObjectFollower follower;
    private int direction = 1;
    private int frame;

    /** @param mask empty where the object is not seen */
    public record Step(int frame, Rle mask) {}

    /** @param start its mask in the frame at which this begins */
    Propagation(ObjectFollower object, SamMask start, FrameRange range) {
        this.start = start;
        this.range = range;
        follower = object.from(start, 0);
        frame = start.frame();
    }

    /** The number of frames that are still to do; it is done at 0. */
    public int remaining() {
        return direction > 0 ? range.end() - frame + start.frame() - range.first() : frame - range.first() + 1;
    }

    /** The next frame, while some remain; the first is that of the start. */
    public Step next() {
        SamMask found = frame == start.frame() ? start : follower.next(frame, Optional.empty());
        frame += direction;
        if (direction > 0 && (frame == range.end() || follower.isLostFor(ObjectFollower.PATIENCE))) {
            direction = -1;
            frame = start.frame() - 1;
            follower = follower.from(start, 0);
        } else if (follower.isLostFor(ObjectFollower.PATIENCE)) {
            frame = range.first() - 1;
        }
        return new Step(found.frame(), found.mask());
    }
}
