package io.flowcut.activities.video.probe;

import java.util.BitSet;

/**
 * Finds the long pauses of a fixed camera, in which nothing changes but its noise. {@link RepeatFinder} keeps such frames: it has to
 * decide on single ones, and cannot tell their noise from slow motion. Over seconds the two differ, for motion adds up. So each frame is
 * compared with the first of its pause, in blocks in which noise averages out.
 */
final class IdleFinder {
    private static final int BLOCK = 4;
    private static final int PIXELS = BLOCK * BLOCK;

    /** Levels by which the mean of a block may always differ, as compression makes it, and by which it never may. */
    private static final int LEAST_LIMIT = 4;

    private static final int MOST_LIMIT = 16;

    /** Six standard deviations of noise, in medians of its magnitude. Each frame has tens of thousands of blocks. */
    private static final int MEDIANS = 9;

    /**
     * Frames that are kept at each end of a pause. They show the scene without what comes or has gone, and together they are the
     * default of {@code matching.relinkGap}, so that what leaves before a pause is not taken for what comes after it.
     */
    private static final int MARGIN = 20;

    private static final int SHORTEST = 50;

    private final BitSet idle = new BitSet();

    /** The blocks of the frame that the current pause began with, and its number. */
    private int[] reference = new int[0];

    private int first;
    private int frames;

    /** Takes the next frame. */
    void add(SmallImage image) {
        int[] blocks = blocks(image);
        if (frames == 0 || differs(blocks)) {
            endPause(MARGIN);
            reference = blocks;
            first = frames;
        }
        frames++;
    }

    /** The frames that the one before them can stand for, when all were taken. */
    BitSet finish() {
        endPause(0);
        return idle;
    }

    private void endPause(int margin) {
        if (frames - first >= SHORTEST) {
            idle.set(first == 0 ? 1 : first + MARGIN + 1, frames - margin);
        }
    }

    /** The sum of the levels of each block. */
    private static int[] blocks(SmallImage image) {
        int width = image.width();
        int columns = width / BLOCK;
        int[] sums = new int[columns * (image.height() / BLOCK)];
        byte[] levels = image.levels();
        for (int row = 0; row < image.height() / BLOCK; row++) {
            for (int column = 0; column < columns; column++) {
                int corner = BLOCK * (row * width + column);
                long upper = PackedLevels.fourByTwo(levels, corner, width);
                long lower = PackedLevels.fourByTwo(levels, corner + 2 * width, width);
                sums[row * columns + column] = PackedLevels.sum(upper) + PackedLevels.sum(lower);
            }
        }
        return sums;
    }

    /** Whether a block has changed by more than noise. The median block tells the noise, since objects hardly move it. */
    private boolean differs(int[] blocks) {
        int[] histogram = new int[PIXELS * MOST_LIMIT + 1];
        int most = 0;
        for (int i = 0; i < blocks.length; i++) {
            int change = Math.abs(blocks[i] - reference[i]);
            if (change >= histogram.length) {
                return true;
            }
            histogram[change]++;
            most = Math.max(most, change);
        }
        int median = 0;
        for (int below = histogram[0]; 2 * below < blocks.length; below += histogram[median]) {
            median++;
        }
        return most > PIXELS * LEAST_LIMIT + MEDIANS * median;
    }
}
