package io.flowcut.activities.objects;

import io.flowcut.workflows.video.Bisection;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Fills polygons the way COCO's mask API defines it (T.-Y. Lin et al., "Microsoft COCO: Common Objects in Context",
 * 2014): corners are rounded to a grid of 5 by 5 points a pixel, edges are lines of that grid along their longer side,
 * and where a line goes over the middle of a column of pixels, everything below changes sides.
 */
public final class Polygons {
    /** Grid points along the side of a pixel. */
    private static final int SCALE = 5;
    /** Grid column left of the middle of the first column of pixels; the middle lies between it and the next. */
    private static final int MIDDLE = 2;
    /** Corners further out are held here, so that grid coordinates fit an int. */
    private static final double FARTHEST = 1 << 24;

    private final int width;
    private final int height;
    private final IntStream.Builder crossings = IntStream.builder();

    private Polygons(int width, int height) {
        this.width = width;
        this.height = height;
    }

    /**
     * The union of polygons.
     *
     * @param polygons at least one; x and y in pixels of each corner in turn, the last joined to the first
     */
    public static Rle rasterize(List<double[]> polygons, int width, int height) {
        return Rle.union(polygons.stream()
                .map(polygon -> new Polygons(width, height).fill(polygon))
                .toList());
    }

    private Rle fill(double[] polygon) {
        int corners = polygon.length / 2;
        for (int i = 0; i < corners; i++) {
            int next = (i + 1) % corners;
            cross(grid(polygon[2 * i]), grid(polygon[2 * i + 1]), grid(polygon[2 * next]), grid(polygon[2 * next + 1]));
        }
        crossings.add(width * height);
        int[] runs = crossings.build().sorted().toArray();
        for (int i = runs.length - 1; i > 0; i--) {
            runs[i] -= runs[i - 1];
        }
        return Rle.ofCounts(width, height, runs);
    }

    private static int grid(double coordinate) {
        return (int) (SCALE * Math.max(-FARTHEST, Math.min(FARTHEST, coordinate)) + 0.5);
    }

    /** Notes where the line between two grid points crosses the middles of columns. */
    private void cross(int x1, int y1, int x2, int y2) {
        boolean flat = Math.abs(x2 - x1) >= Math.abs(y2 - y1);
        boolean turned = flat ? x1 > x2 : y1 > y2;
        int fromX = turned ? x2 : x1;
        int fromY = turned ? y2 : y1;
        int toX = turned ? x1 : x2;
        int toY = turned ? y1 : y2;
        int left = Math.min(x1, x2);
        int right = Math.max(x1, x2);
        int first = Math.max(0, Math.floorDiv(left - MIDDLE + SCALE - 1, SCALE));
        for (int column = first; column < width && SCALE * column + MIDDLE < right; column++) {
            int x = SCALE * column + MIDDLE;
            int y;
            if (flat) {
                double slope = (double) (toY - fromY) / (toX - fromX);
                y = Math.min(at(fromY, slope, x - fromX), at(fromY, slope, x + 1 - fromX));
            } else {
                y = fromY + stepOver(x, fromX, (double) (toX - fromX) / (toY - fromY), toY - fromY) - 1;
            }
            int row = (int) Math.ceil(Math.max(0, Math.min(height, (y + 0.5) / SCALE - 0.5)));
            crossings.add(column * height + row);
        }
    }

    private static int at(int from, double slope, int step) {
        return (int) (from + slope * step + 0.5);
    }

    /** The first step down a steep line after which it is on the other side of x + 1/2 than it began. */
    private static int stepOver(int x, int fromX, double slope, int steps) {
        boolean beganLeft = fromX <= x;
        return 1 + Bisection.count(steps - 1, i -> at(fromX, slope, i + 1) <= x == beganLeft);
    }
}
