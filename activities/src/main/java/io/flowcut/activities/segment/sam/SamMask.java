package io.flowcut.activities.segment.sam;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;

/**
 * The mask that SAM predicts for an object in one frame.
 *
 * @param proposal covers the crop
 * @param mask at the size of the frame
 */
record SamMask(Crop crop, Proposal proposal, Rle mask) {
    /** A logit that leaves no doubt. */
    static final float SUREST = 8;

    /** The predicted IoU, and the logit of the object's presence, that a reliable mask has at least. */
    private static final double RELIABLE = 0.5;

    private static final double VISIBLE = 1;

    /** Width and height are those of the frame. */
    static SamMask of(Crop crop, Proposal proposal, int width, int height) {
        if (proposal.presence() <= 0) {
            return new SamMask(crop, proposal, Rle.empty(width, height));
        }
        Box box = crop.box();
        int side = proposal.side();
        BinaryMask inside = PlaneFilter.positive(
                proposal.logits(), new FrameSize(side, side), new FrameSize(box.width(), box.height()));
        Specks.remove(inside);
        return new SamMask(crop, proposal, new BoxedMask(box, inside).inFrame(width, height));
    }

    /** Whether SAM is sure that the object is visible, and of its outline. */
    boolean isReliable() {
        return isSeen() && proposal.score() >= RELIABLE && proposal.presence() >= VISIBLE;
    }

    SamMask unseen() {
        return new SamMask(crop, proposal, Rle.empty(mask.width(), mask.height()));
    }

    int frame() {
        return crop.frame();
    }

    boolean isSeen() {
        return mask.area() > 0;
    }
}
