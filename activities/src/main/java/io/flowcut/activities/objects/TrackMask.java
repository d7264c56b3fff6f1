package io.flowcut.activities.objects;

import io.flowcut.workflows.video.Bisection;
import java.util.List;

/**
 * A track's mask in one frame.
 *
 * @param frame index of the frame, from 0
 * @param mask the pixels, at the size of the frame
 * @param score quality score of the mask, in [0, 1]
 */
public record TrackMask(int frame, Rle mask, double score) {

    /** How many masks of a track lie before a frame. */
    public static int before(List<TrackMask> masks, int frame) {
        if (masks instanceof MaskSpill.Paged paged) {
            return paged.before(frame);
        }
        return Bisection.count(masks.size(), i -> masks.get(i).frame() < frame);
    }
}
