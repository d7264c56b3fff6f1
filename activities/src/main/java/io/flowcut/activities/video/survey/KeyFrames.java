package io.flowcut.activities.video.survey;

import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the frames of a video with a high frame rate in which objects are looked for. Masks are interpolated between them, so such a video costs
 * little more than an ordinary one. Not thread-safe.
 */
public final class KeyFrames {
    /** Key frames a second. At half of this rate, points on limbs cannot be tracked, and objects that touch are merged. */
    private static final double RATE = 24;
    /** A high-speed camera is used for what moves fast, so it gets more key frames. */
    private static final int LONGEST_STEP = 5;
    /** Frames for each key frame below which interpolation saves too little. */
    private static final double LEAST_SAVING = 1.75;
    /** A shorter video is cheap anyway, and needs the evidence of all its frames. */
    private static final int FEWEST = 24;

    /** A jump changes the image by so many grey levels on average, and by so many times as much as the frames before it do. */
    private static final double JUMP = 6;

    private static final double SUDDEN = 2;
    /** The share of a change that is remembered after a frame. */
    private static final double MEMORY = 0.75;

    /**
     * Something is too fast to skip a frame if it covers or uncovers a whole square of 3 x 3 pixels in an image of this length, by so many grey levels.
     * The flow would not find it in the next key frame.
     */
    private static final int SMALL_SIDE = 96;

    private static final int COVERED = 25;

    private @Nullable Grey last;
    private @Nullable Grey lastSmall;
    private double recentChange;

    /** Takes the next frame, and says whether a cut or a very fast motion may lie before it. */
    public boolean isJump(Grey frame) {
        double change = last == null ? 0 : frame.difference(last);
        boolean jump = last == null || change > Math.max(JUMP, SUDDEN * recentChange);
        Grey small = frame.within(SMALL_SIDE);
        jump |= lastSmall != null && (hasBrighterSquare(small, lastSmall) || hasBrighterSquare(lastSmall, small));
        lastSmall = small;
        last = frame;
        recentChange = Math.max(change, MEMORY * recentChange);
        return jump;
    }

    private static boolean hasBrighterSquare(Grey one, Grey other) {
        for (int top = 0; top + 3 <= one.height(); top++) {
            int columns = 0;
            for (int x = 0; x < one.width(); x++) {
                boolean brighter = true;
                for (int y = top; brighter && y < top + 3; y++) {
                    brighter = one.at(x, y) - other.at(x, y) >= COVERED;
                }
                columns = brighter ? columns + 1 : 0;
                if (columns == 3) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * The key frames, ascending; all frames where skipping some would not pay. No mask is interpolated across a jump or a pause.
     *
     * @param seconds the time of each frame
     */
    public static int[] choose(double[] seconds, BitSet jumps) {
        BitSet keys = new BitSet();
        double due = 0;
        for (int i = 0; i < seconds.length; i++) {
            double step = i + 1 < seconds.length ? Math.max(0, seconds[i + 1] - seconds[i]) : Double.POSITIVE_INFINITY;
            if (i == 0
                    || jumps.get(i)
                    || jumps.get(i + 1)
                    || step > 1 / RATE
                    || i - keys.previousSetBit(i) >= LONGEST_STEP
                    || seconds[i] - due > 0.5 / RATE) {
                due = seconds[i];
            }
            if (seconds[i] + step / 2 >= due) {
                keys.set(i);
                due += 1 / RATE;
            }
        }
        boolean isWorthIt = keys.cardinality() >= FEWEST && LEAST_SAVING * keys.cardinality() <= seconds.length;
        return (isWorthIt ? keys.stream() : IntStream.range(0, seconds.length)).toArray();
    }
}
