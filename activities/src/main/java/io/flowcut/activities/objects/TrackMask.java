package io.flowcut.activities.objects;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.flowcut.workflows.video.Bisection;
import java.util.List;
import java.util.Optional;

/**
 * A track's mask in one frame, at the size of the frame.
 *
 * @param score quality score of the mask, in [0, 1]
 * @param filled whether FlowCut interpolated or copied it from other frames
 * @param doubtful whether the track may show another object from here on
 */
public record TrackMask(
        int frame,
        Rle mask,
        double score,

        @JsonInclude(JsonInclude.Include.NON_DEFAULT) @JsonSetter(nulls = Nulls.AS_EMPTY)
        boolean filled,

        @JsonInclude(JsonInclude.Include.NON_DEFAULT) @JsonSetter(nulls = Nulls.AS_EMPTY)
        boolean doubtful) {
    /** The score of a doubtful mask that is no detection. Exactly this score marks it in the outputs of all releases. */
    private static final double DOUBTFUL = 0.55;

    public TrackMask(int frame, Rle mask, double score) {
        this(frame, mask, score, /* filled= */ false, /* doubtful= */ false);
    }

    /** This mask, marked as the place where the tracker may have confused two objects. */
    public TrackMask doubted() {
        return new TrackMask(frame, mask, DOUBTFUL);
    }

    /** Like {@link #doubted}, for a detection, which keeps its confidence. */
    public TrackMask doubtedDetection() {
        return new TrackMask(frame, mask, score, filled, /* doubtful= */ true);
    }

    public boolean hasDoubt() {
        return doubtful || score == DOUBTFUL;
    }

    public TrackMask with(Rle other) {
        return new TrackMask(frame, other, score, filled, doubtful);
    }

    /** This mask in a frame that is counted in another way. */
    public TrackMask inFrame(int other) {
        return new TrackMask(other, mask, score, filled, doubtful);
    }

    public TrackMask filledIn() {
        return new TrackMask(frame, mask, score, /* filled= */ true, doubtful);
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
