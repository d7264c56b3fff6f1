package io.flowcut.activities.segment.sam;

import io.flowcut.activities.base.storage.Deflated;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.workflows.video.Box;
import java.io.DataInputStream;

/**
 * An answer of SAM with its logits, in a few kilobytes. Propagation starts from this and not from the binary mask: where a click found only a part of
 * an object, the logits of the rest are just below 0, and SAM recovers it in the next frames. A binary mask would tell it that the rest is background.
 *
 * @param model the identity of the network; no other one can use it
 * @param logits a byte each, deflated
 * @param pointer as {@link Proposal} has it
 */
public record SoftMask(String model, Box crop, byte[] logits, float[] pointer) {
    /** Steps in one unit of a logit. A byte then reaches to 16, far beyond where the sigmoid is flat. */
    private static final float STEPS = 8;

    static SoftMask of(SamMask mask, String model) {
        byte[] logits = Deflated.encode(Deflated.FAST, out -> {
            for (float logit : mask.proposal().logits()) {
                out.writeByte(Math.max(Byte.MIN_VALUE, Math.min(Byte.MAX_VALUE, (int) Math.floor(STEPS * logit))));
            }
        });
        return new SoftMask(model, mask.crop().box(), logits, mask.proposal().pointer());
    }

    SamMask in(int frame, Crops crops) {
        byte[] steps = Deflated.decode("the logits of a mask", logits, DataInputStream::readAllBytes);
        float[] values = new float[steps.length];
        for (int i = 0; i < steps.length; i++) {
            // The middle of a step has the sign of all its values.
            values[i] = (steps[i] + 0.5f) / STEPS;
        }
        return crops.mask(new Crop(frame, crop), new Proposal(values, 1, 1, pointer));
    }
}
