package io.flowcut.activities.models.sam2;

import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;

/**
 * What may have been meant. Where that is open, the three proposals for one question are a whole, a part, and a part of the part, in no
 * fixed order.
 *
 * @param logits at a quarter of the image's height and width, row by row; above 0 on the object
 * @param score how well the mask covers its object, as the network estimates it: intersection over union
 * @param presence logit: above 0 when the object is in the image at all
 * @param pointer what the object is as a whole, for a {@link Sam.Memory}
 */
public record Proposal(float[] logits, float score, float presence, float[] pointer) {
    /** The height and width of the logits. */
    public int side() {
        return (int) Math.round(Math.sqrt(logits.length));
    }

    /** The pixels whose logits are above a threshold, at the size of the logits. With 0, that is the object. */
    public Rle above(float threshold) {
        return Rle.encode(BinaryMask.above(logits, threshold, side(), side()));
    }

    /** The number of those pixels. */
    public int countAbove(float threshold) {
        return BinaryMask.above(logits, threshold, side(), side()).area();
    }
}
