package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;

/**
 * The mask that SAM predicts for an object in one frame.
 *
 * @param proposal covers the crop
 * @param mask at the size of the frame
 */
record SamMask(Crop crop, Proposal proposal, Rle mask) {
    /** Logits count up to this: one sure answer is not to outweigh all others. */
    static final float SUREST = 8;

    /** How surely each place of the frame belongs to the object. Not thread-safe. */
    interface Logits {
        float at(float x, float y);

        /** The pixels of a box that are on the object, in a frame of this size. */
        default BinaryMask positive(int width, int height, Box box) {
            return BinaryMask.where(width, height, box, pixel -> at(pixel % width, Math.floorDiv(pixel, width)) > 0);
        }
    }

    /** Width and height are those of the frame. */
    static SamMask of(Crop crop, Proposal proposal, int width, int height) {
        BinaryMask inside = logits(crop.box(), proposal).positive(width, height, crop.box());
        Specks.remove(inside);
        return new SamMask(crop, proposal, Rle.encode(inside));
    }

    static Logits logits(Box crop, Proposal proposal) {
        int side = proposal.side();
        BilinearSampler place = new BilinearSampler(side, side);
        return (x, y) -> {
            float across = (x + 0.5f - crop.left()) / crop.width();
            float down = (y + 0.5f - crop.top()) / crop.height();
            if (proposal.presence() <= 0 || across < 0 || across > 1 || down < 0 || down > 1) {
                return -SUREST;
            }
            place.moveTo(across * side - 0.5f, down * side - 0.5f);
            return Math.max(-SUREST, Math.min(SUREST, place.value(proposal.logits(), 1, 0)));
        };
    }

    int frame() {
        return crop.frame();
    }

    boolean isSeen() {
        return mask.area() > 0;
    }
}
