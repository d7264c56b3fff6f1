package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;

/** The mask that SAM predicts for an object in one frame. Immutable. */
final class SamMask {
    /** Logits count up to this: one sure answer is not to outweigh all others. */
    static final float SUREST = 8;

    private final Crop crop;
    private final Proposal proposal;
    private final Rle mask;
    private final int side;

    /** The proposal covers the crop; width and height are those of the frame. */
    SamMask(Crop crop, Proposal proposal, int width, int height) {
        this.crop = crop;
        this.proposal = proposal;
        side = (int) Math.round(Math.sqrt(proposal.logits().length));
        BilinearSampler place = sampler();
        BinaryMask inside = BinaryMask.where(
                width, height, crop.box(), pixel -> at(place, pixel % width, Math.floorDiv(pixel, width)) > 0);
        Specks.remove(inside);
        mask = Rle.encode(inside);
    }

    Crop crop() {
        return crop;
    }

    int frame() {
        return crop.frame();
    }

    Proposal proposal() {
        return proposal;
    }

    /** At the size of the frame. */
    Rle mask() {
        return mask;
    }

    boolean isSeen() {
        return mask.area() > 0;
    }

    /** What one thread needs to ask {@link #at}. */
    BilinearSampler sampler() {
        return new BilinearSampler(side, side);
    }

    /** How surely a place of the frame belongs to the object, as a logit. */
    float at(BilinearSampler place, float x, float y) {
        Box box = crop.box();
        float across = (x + 0.5f - box.left()) / box.width();
        float down = (y + 0.5f - box.top()) / box.height();
        if (proposal.presence() <= 0 || across < 0 || across > 1 || down < 0 || down > 1) {
            return -SUREST;
        }
        place.moveTo(across * side - 0.5f, down * side - 0.5f);
        return Math.max(-SUREST, Math.min(SUREST, place.value(proposal.logits(), 1, 0)));
    }
}
