package io.flowcut.activities.video.probe;

import java.util.Arrays;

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

    /** Kinds of sums: squares and products of the gradient and the difference, and the difference itself. */
    private static final int KINDS = 7;

    static ImageChange between(SmallImage before, SmallImage after) {
        return new Sums(before, after).process();
    }

    /**
     * Sums over the cells of two images, gathered column by column. This looks at every pixel of a video; so its loops over a row of
     * pixels are as plain as the JIT needs them to vectorise.
     */
    private static final class Sums {
        private final SmallImage before;
        private final SmallImage after;
        private final int width;
        /** Levels of each image in a row of pixels, and by how much they differ. */
        private final int[] first;

        private final int[] second;
        private final int[] differences;
        /** Levels of both images together in the last three rows of pixels, by the row's number modulo three. */
        private final int[][] both;
        /** What is to the left and to the right of each pixel of this row; 0 at the border of the image. */
        private final int[] left;

        private final int[] right;
        /** Gradients, four times that of the mean of both images. */
        private final int[] across;

        private final int[] down;
        /** By kind of sum and column of pixels. */
        private final int[][] sums;

        private long difference;

        Sums(SmallImage before, SmallImage after) {
            this.before = before;
            this.after = after;
            width = before.width();
            first = new int[width];
            second = new int[width];
            differences = new int[width];
            both = new int[3][width];
            left = new int[width];
            right = new int[width];
            across = new int[width];
            down = new int[width];
            sums = new int[KINDS][width];
        }

        ImageChange process() {
            int columns = width / CELL;
            int rows = before.height() / CELL;
            int[] last = new int[0];
            double most = 0;
            read(0);
            read(1);
            for (int row = 0; row < rows; row++) {
                // Pixels at the border of the image have no gradient.
                for (int y = Math.max(1, row * CELL); y < Math.min(before.height() - 1, (row + 1) * CELL); y++) {
                    subtract(second, first, differences);
                    differences[0] = 0;
                    differences[width - 1] = 0;
                    read(y + 1);
                    sum(both[(y - 1) % 3], both[y % 3], both[(y + 1) % 3]);
                }
                int[] cells = collect(columns);
                for (int i = 0; row > 0 && i < KINDS * (columns - 1); i += KINDS) {
                    most = Math.max(most, explained(last, cells, i));
                }
                last = cells;
            }
            return new ImageChange(Math.sqrt(most), (double) difference / (rows * CELL * columns * CELL));
        }

        private void read(int y) {
            levels(before.levels(), y * width, first);
            levels(after.levels(), y * width, second);
            int[] row = both[y % 3];
            for (int x = 0; x < row.length; x++) {
                row[x] = first[x] + second[x];
            }
        }

        private static void levels(byte[] image, int from, int[] into) {
            for (int x = 0; x < into.length; x++) {
                into[x] = image[from + x] & 0xff;
            }
        }

        /** Adds this row of pixels to the sums. */
        private void sum(int[] above, int[] here, int[] below) {
            // A loop that reads one array at two places is not vectorised.
            System.arraycopy(here, 2, right, 1, width - 2);
            System.arraycopy(here, 0, left, 1, width - 2);
            subtract(right, left, across);
            subtract(below, above, down);
            down[0] = 0;
            down[width - 1] = 0;
            add(across, across, sums[0]);
            add(across, down, sums[1]);
            add(down, down, sums[2]);
            add(across, differences, sums[3]);
            add(down, differences, sums[4]);
            add(differences, differences, sums[5]);
            int[] all = sums[6];
            for (int x = 0; x < all.length; x++) {
                all[x] += Math.abs(differences[x]);
            }
        }

        private static void subtract(int[] a, int[] b, int[] into) {
            for (int x = 0; x < into.length; x++) {
                into[x] = a[x] - b[x];
            }
        }

        private static void add(int[] a, int[] b, int[] products) {
            for (int x = 0; x < products.length; x++) {
                products[x] += a[x] * b[x];
            }
        }

        /** Takes the sums of each cell from those of its columns, which begin anew. */
        private int[] collect(int columns) {
            int[] cells = new int[KINDS * columns];
            for (int kind = 0; kind < KINDS; kind++) {
                int[] ofKind = sums[kind];
                for (int column = 0; column < columns; column++) {
                    int sum = 0;
                    for (int x = column * CELL; x < (column + 1) * CELL; x++) {
                        sum += ofKind[x];
                    }
                    cells[column * KINDS + kind] = sum;
                    difference += kind == KINDS - 1 ? sum : 0;
                }
                Arrays.fill(ofKind, 0);
            }
            return cells;
        }
    }

    /** Mean square of the change that counts in the window of four cells. */
    private static double explained(int[] above, int[] cells, int i) {
        double change = mean(above, cells, i + 5);
        if (change == 0) {
            return 0;
        }
        // One is added for pixels without a gradient.
        double xx = mean(above, cells, i) / 16 + 1;
        double xy = mean(above, cells, i + 1) / 16;
        double yy = mean(above, cells, i + 2) / 16 + 1;
        double xd = mean(above, cells, i + 3) / 4;
        double yd = mean(above, cells, i + 4) / 4;
        double moved = (yy * xd * xd - 2 * xy * xd * yd + xx * yd * yd) / (xx * yy - xy * xy);
        return moved + UNEXPLAINED * change;
    }

    private static double mean(int[] above, int[] cells, int i) {
        return ((double) above[i] + above[i + KINDS] + cells[i] + cells[i + KINDS]) / (4 * CELL * CELL);
    }
}
