package io.flowcut.activities.video.survey;

import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures how fast things move, and groups the frames of slow motion into spans that one frame can stand for. Optical flow
 * between such frames drowns in noise; from span to span it is that of ordinary video.
 *
 * <p>A shift by {@code u} changes an image by {@code u} times its gradient. So the ratio of the two, in the cell where it is
 * largest, tells the fastest motion. What cannot be followed at all, such as a cut, counts as fast.
 */
public final class Pace {
    private static final int SIDE = 216;
    private static final int CELL = 8;

    /** The shift that ends a step, in pixels at that size: 0.7 percent of the frame. */
    private static final double STEP = 1.5;

    /** A squared gradient that keeps the noise of plain cells from counting as motion. */
    private static final double NOISE = 12;

    /** At ordinary rates, motion is slow where so many steps in a row take so many frames each. */
    private static final int SLOW_STEPS = 8;

    private static final int SLOW_FRAMES = 3;

    /** A longer step is stillness: at a larger stride there would be nothing but more noise. */
    private static final int LONGEST_STEP = 32;

    /** Frames a second from which any step is a span. */
    private static final double HIGH_RATE = 100;

    /** Motion that is too small to be measured here is still seen so many times a second. */
    private static final double LEAST_RATE = 6;

    private static final int LONGEST_SPAN = 16;

    /** Spans that are left of a short clip, for tracks need some frames. */
    private static final int FEWEST_SPANS = 6;

    private @Nullable Grey last;

    /** Takes the next frame, and says whether a step begins with it. */
    public boolean add(Grey frame) {
        Grey reduced = frame.within(SIDE);
        boolean begins = last == null || hasStepped(last, reduced);
        if (begins) {
            last = reduced;
        }
        return begins;
    }

    private static boolean hasStepped(Grey before, Grey after) {
        for (int top = 0; top < before.height(); top += CELL) {
            for (int left = 0; left < before.width(); left += CELL) {
                int change = change(before, after, left, top);
                // Most cells have changed too little for a step, whatever their gradient is.
                if (shift(change, 0) > STEP && shift(change, gradient(before, after, left, top)) > STEP) {
                    return true;
                }
            }
        }
        return false;
    }

    private static double shift(int change, int gradient) {
        return Math.sqrt(change / (gradient / 16.0 + NOISE * CELL * CELL));
    }

    /** The sum of the squared differences in a cell. */
    private static int change(Grey before, Grey after, int left, int top) {
        int change = 0;
        for (int y = top; y < top + CELL; y++) {
            int row = Math.min(y, before.height() - 1) * before.width();
            for (int x = left; x < left + CELL; x++) {
                int pixel = row + (x < before.width() ? x : before.width() - 1);
                int difference = (after.levels()[pixel] & 0xff) - (before.levels()[pixel] & 0xff);
                change += difference * difference;
            }
        }
        return change;
    }

    /** The sum of the squared gradients in a cell, each four times that of the mean of both frames. */
    private static int gradient(Grey before, Grey after, int left, int top) {
        int gradient = 0;
        for (int y = top; y < top + CELL; y++) {
            for (int x = left; x < left + CELL; x++) {
                int across = before.across(x, y) + after.across(x, y);
                int down = before.down(x, y) + after.down(x, y);
                gradient += across * across + down * down;
            }
        }
        return gradient;
    }

    /**
     * Groups frames into spans; outside slow motion each frame is one.
     *
     * @param steps the frames with which a step begins
     * @param distinct the frames that do not repeat the one before, ascending from 0
     * @param rate frames a second
     * @return where the spans begin, as indices into {@code distinct}, and last its length
     */
    public static int[] spans(BitSet steps, int[] distinct, double rate) {
        int[] starts = IntStream.rangeClosed(0, distinct.length)
                .filter(i -> i == 0
                        || i == distinct.length
                        || !steps.get(distinct[i - 1] + 1, distinct[i] + 1).isEmpty())
                .toArray();
        int count = starts.length - 1;
        int longest =
                (int) Math.max(1, Math.min(Math.min(LONGEST_SPAN, rate / LEAST_RATE), distinct.length / FEWEST_SPANS));
        IntStream.Builder spans = IntStream.builder();
        for (int first = 0; first < count; ) {
            int end = first;
            while (end < count && isSlow(starts[end + 1] - starts[end], end == count - 1, end == first)) {
                end++;
            }
            boolean slow = rate >= HIGH_RATE || end - first >= Math.min(SLOW_STEPS, count);
            for (end = Math.max(end, first + 1); first < end; first++) {
                int length = starts[first + 1] - starts[first];
                int parts = slow ? (length + longest - 1) / longest : length;
                for (long part = 0; part < parts; part++) {
                    spans.add(starts[first] + (int) (part * length / parts));
                }
            }
        }
        spans.add(distinct.length);
        return spans.build().toArray();
    }

    /** The last step is ended by the video and not by motion, so it only goes on with what came before it. */
    private static boolean isSlow(int frames, boolean last, boolean firstOfRun) {
        return frames <= LONGEST_STEP && (last ? !firstOfRun : frames >= SLOW_FRAMES);
    }
}
