package io.flowcut.activities.video.survey;

import java.util.BitSet;

/** Finds the frames that a flash lights: the image suddenly gets much brighter, and is soon as bright as before. Not thread-safe. */
public final class FlashFinder {
    /** The grey levels by which the mean of a frame rises at least. */
    private static final double RISE = 25;

    /** The share of that rise which may be left when the flash is over. */
    private static final double LEFT = 0.25;

    /** A longer change of the light is not skipped. */
    private static final int LONGEST = 4;

    private final BitSet lit = new BitSet();
    private int frames;
    private double last;

    /** The first frame of what may be a flash, or -1; the brightness before it, and its largest rise. */
    private int start = -1;

    private double before;
    private double rise;

    /** Takes the next frame. */
    public void add(Grey frame) {
        double level = frame.mean();
        if (start >= 0 && Math.abs(level - before) <= LEFT * rise) {
            lit.set(start, frames);
            start = -1;
        } else if (start >= 0 && frames - start < LONGEST) {
            rise = Math.max(rise, level - before);
        } else {
            before = last;
            rise = level - last;
            start = frames > 0 && rise >= RISE ? frames : -1;
        }
        last = level;
        frames++;
    }

    /** Neither the first frame nor the last one is among them. */
    public BitSet finish() {
        return lit;
    }
}
