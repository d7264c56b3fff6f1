package io.flowcut.activities.segment.sam;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * A point that a person says is on an object, or not on it.
 *
 * @param x share of the frame's width, from 0 to 1
 * @param y share of its height
 */
public record Click(float x, float y, boolean on) {
    public Click {
        checkArgument(x >= 0 && x <= 1 && y >= 0 && y <= 1, "a click is outside the frame");
    }
}
