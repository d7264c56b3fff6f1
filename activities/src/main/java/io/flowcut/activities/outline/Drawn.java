package io.flowcut.activities.outline;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.models.sam2.Proposal;

/** What SAM drew of an object in one frame. Not thread-safe. */
final class Drawn {
    /** Logits count up to this: one sure answer is not to outweigh all others. */
    static final float SUREST = 8;

    private final View view;
    private final Proposal proposal;
    private final Rle mask;
    private final BilinearSampler place = new BilinearSampler(Hints.SIDE, Hints.SIDE);

    /**
     * @param proposal covers the view
     * @param width of the frame
     */
    Drawn(View view, Proposal proposal, int width, int height) {
        this.view = view;
        this.proposal = proposal;
        BinaryMask inside = BinaryMask.where(
                width, height, view.box(), pixel -> at(pixel % width, Math.floorDiv(pixel, width)) > 0);
        Specks.remove(inside);
        mask = Rle.encode(inside);
    }

    View view() {
        return view;
    }

    int frame() {
        return view.frame();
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

    /** How surely a place of the frame belongs to the object, as a logit. */
    float at(float x, float y) {
        Box box = view.box();
        float across = (x + 0.5f - box.left()) / box.width();
        float down = (y + 0.5f - box.top()) / box.height();
        if (proposal.presence() <= 0 || across < 0 || across > 1 || down < 0 || down > 1) {
            return -SUREST;
        }
        place.moveTo(across * Hints.SIDE - 0.5f, down * Hints.SIDE - 0.5f);
        return Math.max(-SUREST, Math.min(SUREST, place.value(proposal.logits(), 1, 0)));
    }
}
