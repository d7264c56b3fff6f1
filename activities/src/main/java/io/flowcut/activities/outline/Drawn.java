package io.flowcut.activities.outline;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;

/** What SAM drew for a mask. Not thread-safe. */
final class Drawn {
    /** Logits count up to this: one sure answer is not to outweigh all others. */
    static final float SUREST = 8;

    private final Rle mask;
    private final Box view;
    private final float[] logits;
    private final BilinearSampler place = new BilinearSampler(Hints.SIDE, Hints.SIDE);

    /** @param logits a plane of SAM's, which covers the view */
    Drawn(Rle mask, Box view, float[] logits) {
        this.mask = mask;
        this.view = view;
        this.logits = logits;
    }

    /** What it was drawn for. */
    Rle mask() {
        return mask;
    }

    /** The part of the frame that it covers. */
    Box view() {
        return view;
    }

    /** How surely a place of the frame belongs to the object, as a logit. */
    float at(float x, float y) {
        float across = (x + 0.5f - view.left()) / view.width();
        float down = (y + 0.5f - view.top()) / view.height();
        if (across < 0 || across > 1 || down < 0 || down > 1) {
            return -SUREST;
        }
        place.moveTo(across * Hints.SIDE - 0.5f, down * Hints.SIDE - 0.5f);
        return Math.max(-SUREST, Math.min(SUREST, place.value(logits, 1, 0)));
    }
}
