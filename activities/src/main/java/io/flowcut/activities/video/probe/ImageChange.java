package io.flowcut.activities.video.probe;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What changed between two images.
 *
 * <p>Where something moves by {@code u}, an image changes by {@code -g u}, with {@code g} its gradient (Lucas and Kanade, 1981).
 * Errors of compression follow no gradient. So in each window of 16 x 16 pixels the movement is found that explains most of the
 * change, and of the rest, which may be something that appears or lights up, a sixteenth counts.
 *
 * @param moved what a movement explains in the window where this is most, as the root of the mean square, in levels
 * @param mean mean of all differences, in levels
 */
record ImageChange(double moved, double mean) {
    private static final int CELL = 8;
    private static final double UNEXPLAINED = 1 / 16.0;

    /** Pixels of a window, which has two by two cells. */
    private static final double WINDOW = 4 * CELL * CELL;

    static ImageChange between(SmallImage before, SmallImage after) {
        Cells cells = new Cells(before, after);
        return new ImageChange(cells.moved(), cells.mean());
    }

    /** The mean alone, which needs no gradients. */
    static double meanBetween(SmallImage before, SmallImage after) {
        return new Cells(before, after).mean();
    }

    /** Sums of the products of the difference {@code d} and the gradient {@code x, y}, which is four times that of the mean of both images. */
    private record Products(int xx, int xy, int yy, int xd, int yd, int dd) {
        Products plus(Products other) {
            return new Products(
                    xx + other.xx, xy + other.xy, yy + other.yy, xd + other.xd, yd + other.yd, dd + other.dd);
        }
    }

    /**
     * The cells of two images. A movement explains no more than has changed, so gradients are computed only in the windows that have changed
     * enough to beat the best one so far. Before a fixed camera, these are the few around its objects.
     */
    private static final class Cells {
        private final byte[] before;
        private final byte[] after;
        private final int width;
        private final int height;
        private final int columns;
        private final int rows;

        /** For each cell, an upper bound of the sum of its squared differences. */
        private final int[] bounds;

        /** Null for the cells that were not needed yet. */
        private final @Nullable Products[] products;

        private long difference;

        Cells(SmallImage before, SmallImage after) {
            this.before = before.levels();
            this.after = after.levels();
            width = before.width();
            height = before.height();
            columns = SmallImage.blocks(width, CELL);
            rows = SmallImage.blocks(height, CELL);
            bounds = new int[columns * rows];
            products = new Products[bounds.length];
            for (int row = 0; row < rows; row++) {
                sumRow(row);
            }
        }

        private void sumRow(int row) {
            int top = SmallImage.start(row, height, CELL);
            int bottom = top + CELL;
            for (int column = firstChange(top, bottom) / CELL; column < columns; column++) {
                int sum = 0;
                long bits = 0;
                for (int i = top * width + SmallImage.start(column, width, CELL); i < bottom * width; i += width) {
                    long first = PackedLevels.eight(before, i);
                    long second = PackedLevels.eight(after, i);
                    // Compression repeats most pixels of a fixed camera exactly.
                    if (first != second) {
                        long line = PackedLevels.differences(first, second);
                        sum += PackedLevels.sum(line);
                        bits |= line;
                    }
                }
                bounds[row * columns + column] = sum * PackedLevels.ceiling(bits);
                difference += sum;
            }
        }

        /** The first column in which any of some lines differ, or the width. The JDK compares many pixels at a time. */
        private int firstChange(int top, int bottom) {
            int first = width;
            for (int line = top * width; line < bottom * width; line += width) {
                int found = Arrays.mismatch(before, line, line + first, after, line, line + first);
                first = found < 0 ? first : found;
            }
            return first;
        }

        /** Without the outermost pixels, as the limits for noise were chosen. */
        double mean() {
            int border = 0;
            for (int x = 0; x < width; x++) {
                border += Math.abs(change(x)) + Math.abs(change((height - 1) * width + x));
            }
            for (int line = width; line < (height - 1) * width; line += width) {
                border += Math.abs(change(line)) + Math.abs(change(line + width - 1));
            }
            return (double) (difference - border) / (rows * CELL * columns * CELL);
        }

        /** A window is known by its upper left cell. */
        double moved() {
            if (rows < 2 || columns < 2) {
                return 0;
            }
            double[] limits = new double[bounds.length];
            int likeliest = 0;
            for (int row = 0; row < rows - 1; row++) {
                for (int window = row * columns; window < (row + 1) * columns - 1; window++) {
                    int below = window + columns;
                    int squares = bounds[window] + bounds[window + 1] + bounds[below] + bounds[below + 1];
                    limits[window] = (1 + UNEXPLAINED) * squares / WINDOW;
                    likeliest = limits[window] > limits[likeliest] ? window : likeliest;
                }
            }
            double most = explained(likeliest);
            for (int window = 0; window < limits.length; window++) {
                if (limits[window] > most) {
                    most = Math.max(most, explained(window));
                }
            }
            return Math.sqrt(most);
        }

        /** Mean square of the change that counts in a window. */
        private double explained(int window) {
            int below = window + columns;
            Products sums = products(window)
                    .plus(products(window + 1))
                    .plus(products(below))
                    .plus(products(below + 1));
            // One is added for pixels without a gradient.
            double xx = sums.xx() / WINDOW / 16 + 1;
            double xy = sums.xy() / WINDOW / 16;
            double yy = sums.yy() / WINDOW / 16 + 1;
            double xd = sums.xd() / WINDOW / 4;
            double yd = sums.yd() / WINDOW / 4;
            double moved = (yy * xd * xd - 2 * xy * xd * yd + xx * yd * yd) / (xx * yy - xy * xy);
            return moved + UNEXPLAINED * sums.dd() / WINDOW;
        }

        private Products products(int cell) {
            Products known = products[cell];
            if (known == null) {
                known = sumProducts(
                        SmallImage.start(cell % columns, width, CELL), SmallImage.start(cell / columns, height, CELL));
                products[cell] = known;
            }
            return known;
        }

        private Products sumProducts(int left, int top) {
            int xx = 0;
            int xy = 0;
            int yy = 0;
            int xd = 0;
            int yd = 0;
            int dd = 0;
            for (int y = top; y < top + CELL; y++) {
                for (int x = left; x < left + CELL; x++) {
                    int i = y * width + x;
                    int across = x == 0 || x == width - 1 ? 0 : both(i + 1) - both(i - 1);
                    int down = y == 0 || y == height - 1 ? 0 : both(i + width) - both(i - width);
                    int change = change(i);
                    xx += across * across;
                    xy += across * down;
                    yy += down * down;
                    xd += across * change;
                    yd += down * change;
                    dd += change * change;
                }
            }
            return new Products(xx, xy, yy, xd, yd, dd);
        }

        private int change(int pixel) {
            return (after[pixel] & 0xff) - (before[pixel] & 0xff);
        }

        private int both(int pixel) {
            return (before[pixel] & 0xff) + (after[pixel] & 0xff);
        }
    }
}
