package io.flowcut.activities.video.probe;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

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

    /** The frame that the current pause began with, and its number. */
    private @Nullable Blocks reference;

    private int first;
    private int frames;

    /** The row of blocks in which a plain change was last seen. What moves is most likely still there, which spares the other rows. */
    private int busyRow;

    /** The sums of the levels of the blocks of a frame. A row of them is added up when it is first needed. */
    private static final class Blocks {
        private final SmallImage image;
        private final int[][] rows;

        Blocks(SmallImage image) {
            this.image = image;
            rows = new int[SmallImage.blocks(image.height(), BLOCK)][];
        }

        int[] row(int row) {
            int[] sums = rows[row];
            if (sums == null) {
                int width = image.width();
                sums = new int[SmallImage.blocks(width, BLOCK)];
                for (int column = 0; column < sums.length; column++) {
                    int corner = SmallImage.start(row, image.height(), BLOCK) * width
                            + SmallImage.start(column, width, BLOCK);
                    long upper = PackedLevels.fourByTwo(image.levels(), corner, width);
                    long lower = PackedLevels.fourByTwo(image.levels(), corner + 2 * width, width);
                    sums[column] = PackedLevels.sum(upper) + PackedLevels.sum(lower);
                }
                rows[row] = sums;
            }
            return sums;
        }
    }

    /** Takes the next frame. */
    void add(SmallImage image) {
        Blocks blocks = new Blocks(image);
        if (reference == null || differ(reference, blocks)) {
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

    /** Whether a block has changed by more than noise. The median block tells the noise, since objects hardly move it. */
    private boolean differ(Blocks before, Blocks after) {
        int[] histogram = new int[PIXELS * MOST_LIMIT + 1];
        int most = 0;
        int blocks = 0;
        for (int i = 0; i < after.rows.length; i++) {
            int row = (busyRow + i) % after.rows.length;
            int[] earlier = before.row(row);
            int[] later = after.row(row);
            for (int column = 0; column < later.length; column++, blocks++) {
                int change = Math.abs(later[column] - earlier[column]);
                if (change >= histogram.length) {
                    busyRow = row;
                    return true;
                }
                histogram[change]++;
                most = Math.max(most, change);
            }
        }
        int median = 0;
        for (int below = histogram[0]; 2 * below < blocks; below += histogram[median]) {
            median++;
        }
        return most > PIXELS * LEAST_LIMIT + MEDIANS * median;
    }
}
