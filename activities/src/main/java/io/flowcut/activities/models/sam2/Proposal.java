package io.flowcut.activities.models.sam2;

/**
 * What may have been meant. Where that is open, the three proposals for one question are a whole, a part, and a part of the part, in no
 * fixed order.
 *
 * @param logits at a quarter of the image's height and width, row by row; above 0 on the object
 * @param score how well the mask covers its object, as the network estimates it: intersection over union
 * @param presence logit: above 0 when the object is in the image at all
 * @param pointer what the object is as a whole, for a {@link Memory}
 */
public record Proposal(float[] logits, float score, float presence, float[] pointer) {
    /** The same object with another outline. */
    public Proposal with(float[] other) {
        return new Proposal(other, score, presence, pointer);
    }
}
