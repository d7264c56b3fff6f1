package io.flowcut.activities.matching;

import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;

/** How near two masks of a frame are; neither is empty. */
final class Nearness {
    /** Share of the frame's longer side that may lie between masks that touch: refinement leaves a little. */
    private static final double GAP = 0.005;

    private Nearness() {}

    /** Whether a whole row or column lies between them. */
    static boolean areApart(Rle one, Rle other) {
        return between(one.box(), other.box()) > 0;
    }

    static boolean touch(Rle one, Rle other) {
        int width = one.width();
        int gap = (int) Math.max(1, Math.round(GAP * Math.max(width, one.height())));
        if (between(one.box(), other.box()) >= gap) {
            return false;
        }
        byte[] inside = other.decode().pixels();
        int rows = gap * width;
        boolean[] touch = {false};
        one.forEachPixel(i -> touch[0] |= (i % width >= gap && inside[i - gap] != 0)
                || (i % width + gap < width && inside[i + gap] != 0)
                || (i >= rows && inside[i - rows] != 0)
                || (i + rows < inside.length && inside[i + rows] != 0));
        return touch[0];
    }

    private static int between(Box one, Box other) {
        Box both = one.with(other);
        return Math.max(both.width() - one.width() - other.width(), both.height() - one.height() - other.height());
    }
}
