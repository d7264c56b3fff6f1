package io.flowcut.activities.segment.sam;

/**
 * A point that a person says is on an object, or not on it.
 *
 * @param x share of the frame's width, from 0 to 1
 * @param y share of its height
 */
public record Click(float x, float y, boolean on) {
    public Click {
        if (!(x >= 0 && x <= 1 && y >= 0 && y <= 1)) {
            throw new IllegalArgumentException("a click lies outside the frame");
        }
    }
}
