package io.flowcut.activities.select;

import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.image.RgbImage;
import java.util.stream.IntStream;

/** What a camera records when it sees nothing, or when its signal is lost. A decoder that lacks data spoils a frame from some row to its bottom. */
enum FrameFault {
    NONE,

    /** It is plain or only noise, or its lower part is filled with one colour. A bird before the sky looks the same, so moving objects still count. */
    BLANK,

    /** One row is repeated to its bottom. Whatever crosses that row moves as a stripe, so nothing counts as an object. */
    SMEARED;

    /** Neighbouring cells that differ by less than so many levels are equal. */
    private static final double EQUAL = 2.5;

    /** A blank frame has less than this share of cells with an edge, which leaves room for a clock or a message. */
    private static final double WITH_EDGES = 0.05;

    /** In noise, cells differ by a quarter of what pixels do. In a scene, they differ by more than this share. */
    private static final double NOISE = 0.35;

    /** The least share of the rows that are spoilt. */
    private static final double SPOILT = 0.2;

    /** A smeared row differs from the one above it by less than a level, and its cells differ from each other so many times more. */
    private static final double STRIPED = 4;

    /** Black bars and overexposed ground are as plain as a decoder's fill, so levels this near to black or white are none. */
    private static final double EXTREME = 24;

    /** Frames with fewer rows of cells are too small to judge. */
    private static final int FEWEST_ROWS = 10;

    /** @param colours of its cells, as {@link FramePair#colours} has them */
    static FrameFault of(RgbImage frame, float[] colours) {
        FrameSize grid = FramePair.grid(frame);
        int width = grid.width();
        if (Math.min(width, grid.height()) < FEWEST_ROWS) {
            return NONE;
        }
        int[] inner = IntStream.range(width, width * grid.height())
                .filter(cell -> cell % width > 0)
                .toArray();
        int firstSpoilt = width * (int) ((1 - SPOILT) * grid.height());
        int[] lower = IntStream.of(inner).filter(cell -> cell >= firstSpoilt).toArray();
        double down = meanStep(colours, lower, width);
        double across = meanStep(colours, lower, 1);
        if (down < 1 && across > Math.max(EQUAL / 2, STRIPED * down)) {
            return SMEARED;
        }
        long edges = IntStream.of(inner)
                .filter(cell ->
                        Math.max(distance(colours, cell, cell - 1), distance(colours, cell, cell - width)) > EQUAL)
                .count();
        float[] contrast = FramePair.contrast(frame);
        double ofPixels =
                IntStream.of(inner).mapToDouble(cell -> contrast[cell]).sum() / inner.length;
        boolean noise = meanStep(colours, inner, width + 1) < NOISE * ofPixels;
        return edges < WITH_EDGES * inner.length || noise || isFilled(colours, lower) ? BLANK : NONE;
    }

    private static boolean isFilled(float[] colours, int[] cells) {
        int middle = cells[cells.length / 2];
        double level = (colours[3 * middle] + colours[3 * middle + 1] + colours[3 * middle + 2]) / 3;
        return Math.min(level, 255 - level) > EXTREME
                && IntStream.of(cells).allMatch(cell -> distance(colours, cell, middle) < EQUAL);
    }

    /** @param step from a cell back to the one that it is compared with */
    private static double meanStep(float[] colours, int[] cells, int step) {
        return IntStream.of(cells)
                        .mapToDouble(cell -> distance(colours, cell, cell - step))
                        .sum()
                / cells.length;
    }

    private static double distance(float[] colours, int one, int other) {
        double sum = 0;
        for (int k = 0; k < 3; k++) {
            sum += Math.abs(colours[3 * one + k] - colours[3 * other + k]);
        }
        return sum / 3;
    }
}
