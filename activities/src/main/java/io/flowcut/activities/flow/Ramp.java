package io.flowcut.activities.flow;

/** A soft threshold, which turns a measurement into a weight. */
public final class Ramp {
    private Ramp() {}

    /** Goes linearly from 0 at one value to 1 at another, which may be the lower one, and is constant beyond them. */
    public static double of(double value, double none, double full) {
        return Math.clamp((value - none) / (full - none), 0, 1);
    }
}
