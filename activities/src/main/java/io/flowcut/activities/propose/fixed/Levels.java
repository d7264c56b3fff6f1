package io.flowcut.activities.propose.fixed;

/**
 * The differences from the background that count, in grey levels.
 *
 * @param contrast that of the objects, where it is highest
 * @param noise the usual difference of the background from itself
 */
record Levels(double contrast, double noise) {
    /** What noise does not reach. Compression leaves some even in a still image. */
    double floor() {
        return 4 * Math.max(1, noise);
    }

    /** From here on a pixel may belong to an object. It is low enough for wings and fins. */
    double faint() {
        return Math.max(0.15 * contrast, Math.max(floor(), 6));
    }

    /** An object exceeds this somewhere. Most shadows and reflections do not. */
    double strong() {
        return Math.max(0.35 * contrast, 1.5 * faint());
    }
}
