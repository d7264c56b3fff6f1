package io.flowcut.activities.objects;

import io.flowcut.workflows.video.Bisection;
import java.util.List;
import java.util.Optional;

/**
 * A track's mask in one frame, at the size of the frame.
 *
 * @param score quality score of the mask, in [0, 1]
 */
public record TrackMask(int frame, Rle mask, double score) {

    /** Exactly this score marks a mask from which on a track may show another object. Outputs of all releases have it so. */
    private static final double DOUBTFUL = 0.55;

    /** The same, marked as the place where the tracker may have confused two objects. */
    public TrackMask doubted() {
        return new TrackMask(frame, mask, DOUBTFUL);
    }

    public boolean hasDoubt() {
        return score == DOUBTFUL;
    }

    public TrackMask with(Rle other) {
        return new TrackMask(frame, other, score);
    }

    /** The mask that a track has in a frame. */
    public static Optional<TrackMask> at(List<TrackMask> masks, int frame) {
        int index = before(masks, frame);
        return index < masks.size()
                ? Optional.of(masks.get(index)).filter(mask -> mask.frame == frame)
                : Optional.empty();
    }

    /** How many masks of a track lie before a frame. */
    public static int before(List<TrackMask> masks, int frame) {
        if (masks instanceof MaskSpill.Paged paged) {
            return paged.before(frame);
        }
        return Bisection.count(masks.size(), i -> masks.get(i).frame() < frame);
    }
}
