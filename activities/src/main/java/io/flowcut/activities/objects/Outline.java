package io.flowcut.activities.objects;

import com.google.common.primitives.Doubles;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The outline of a mask as one polygon, which is all that annotation tools have for an object in a frame. Lines run through the
 * middles of the pixel sides between inside and outside (marching squares), are simplified by D. Douglas and T. Peucker, "Algorithms
 * for the reduction of the number of points required to represent a digitized line", 1973, and further parts and holes are joined
 * by seams of no width. Parts that are thinner than {@link #TOLERANCE} are left out.
 *
 * <p>{@code flowcut import} knows an untouched mask by its polygon, so a change here makes older exports look corrected.
 */
public final class Outline {
    /** How far the polygon may run from the outline of the mask, in pixels. */
    public static final double TOLERANCE = 1;

    /** Right, down, left, up: the inside lies to the right of every step. */
    private static final int[] STEP_X = {1, 0, -1, 0};

    private static final int[] STEP_Y = {0, 1, 0, -1};

    private static final byte INSIDE = 1;

    /** A pixel inside whose upper side is a part of a ring already. */
    private static final byte TRACED = 2;

    /** Only the mask's box is decoded. The pixels, their width and their height are those of the box. */
    private final Box box;

    private final int width;
    private final int height;

    /** Column by column, as the runs of a mask are. */
    private final byte[] pixels;

    /** The first pixel of each run, as {@code y * width + x}, in ascending order. */
    private final int[] tops;

    private Outline(Rle mask) {
        box = mask.box();
        width = box.width();
        height = box.height();
        pixels = new byte[width * height];
        IntStream.Builder found = IntStream.builder();
        mask.forEachColumnRun((column, top, length) -> {
            int x = column - box.left();
            int y = top - box.top();
            Arrays.fill(pixels, x * height + y, x * height + y + length, INSIDE);
            found.add(y * width + x);
        });
        tops = found.build().sorted().toArray();
    }

    /** The polygon of a mask that is not empty: x and y of each corner in turn, multiples of 0.5. The last is joined to the first. */
    public static double[] of(Rle mask) {
        List<double[]> exact = new Outline(mask).rings();
        List<double[]> simple = exact.stream()
                .map(Outline::simplify)
                .filter(ring -> ring.length >= 6)
                .toList();
        Comparator<double[]> bySize = Comparator.comparingInt(ring -> ring.length);
        return simple.stream().reduce(Outline::join).orElseGet(() -> Collections.max(exact, bySize));
    }

    /** Every part and every hole; each has a pixel below its upper side, where it is found. */
    private List<double[]> rings() {
        List<double[]> rings = new ArrayList<>();
        for (int top : tops) {
            int x = top % width;
            int y = top / width;
            if (pixels[x * height + y] != TRACED) {
                rings.add(follow(x, y));
            }
        }
        return rings;
    }

    private double[] follow(int startX, int startY) {
        DoubleStream.Builder ring = DoubleStream.builder();
        int x = startX;
        int y = startY;
        int direction = 0;
        do {
            if (direction == 0) {
                pixels[x * height + y] = TRACED;
            }
            ring.add(box.left() + x + STEP_X[direction] / 2.0).add(box.top() + y + STEP_Y[direction] / 2.0);
            x += STEP_X[direction];
            y += STEP_Y[direction];
            // Left first, so that pixels that touch at a corner are one part.
            direction = (direction + 3) % 4;
            while (!isStep(x, y, direction)) {
                direction = (direction + 1) % 4;
            }
        } while (x != startX || y != startY || direction != 0);
        return ring.build().toArray();
    }

    /** Whether a step from a corner has the mask to its right and none to its left. */
    private boolean isStep(int x, int y, int direction) {
        return switch (direction) {
            case 0 -> isInside(x, y) && !isInside(x, y - 1);
            case 1 -> isInside(x - 1, y) && !isInside(x, y);
            case 2 -> isInside(x - 1, y - 1) && !isInside(x - 1, y);
            default -> isInside(x, y - 1) && !isInside(x - 1, y - 1);
        };
    }

    private boolean isInside(int x, int y) {
        return x >= 0 && y >= 0 && x < width && y < height && pixels[x * height + y] != 0;
    }

    /** Keeps the first corner, the one farthest from it, and between the two what lies off the line. */
    private static double[] simplify(double[] ring) {
        int corners = ring.length / 2;
        int farthest = 0;
        for (int i = 1; i < corners; i++) {
            farthest = distance(ring, 0, i) > distance(ring, 0, farthest) ? i : farthest;
        }
        boolean[] kept = new boolean[corners + 1];
        kept[0] = true;
        kept[farthest] = true;
        keep(ring, 0, farthest, kept);
        keep(ring, farthest, corners, kept);
        return IntStream.range(0, ring.length)
                .filter(i -> kept[i / 2])
                .mapToDouble(i -> ring[i])
                .toArray();
    }

    private static void keep(double[] ring, int from, int to, boolean[] kept) {
        double fromX = ring[2 * from];
        double fromY = ring[2 * from + 1];
        double alongX = ring[2 * to % ring.length] - fromX;
        double alongY = ring[(2 * to + 1) % ring.length] - fromY;
        double long2 = alongX * alongX + alongY * alongY;
        int worst = -1;
        double worstDistance = TOLERANCE * TOLERANCE;
        for (int i = from + 1; i < to; i++) {
            double x = ring[2 * i] - fromX;
            double y = ring[2 * i + 1] - fromY;
            double at = long2 == 0 ? 0 : Math.clamp((x * alongX + y * alongY) / long2, 0, 1);
            double offX = x - at * alongX;
            double offY = y - at * alongY;
            if (offX * offX + offY * offY > worstDistance) {
                worst = i;
                worstDistance = offX * offX + offY * offY;
            }
        }
        if (worst >= 0) {
            kept[worst] = true;
            keep(ring, from, worst, kept);
            keep(ring, worst, to, kept);
        }
    }

    private static double distance(double[] ring, int a, int b) {
        double x = ring[2 * a] - ring[2 * b];
        double y = ring[2 * a + 1] - ring[2 * b + 1];
        return x * x + y * y;
    }

    /** Goes from the nearest corner over to the ring, around it, and back the same way. */
    private static double[] join(double[] all, double[] ring) {
        int from = 0;
        int to = 0;
        double nearest = Double.POSITIVE_INFINITY;
        for (int i = 0; i < all.length; i += 2) {
            for (int j = 0; j < ring.length; j += 2) {
                double distance = Math.hypot(all[i] - ring[j], all[i + 1] - ring[j + 1]);
                if (distance < nearest) {
                    nearest = distance;
                    from = i;
                    to = j;
                }
            }
        }
        return Doubles.concat(
                Arrays.copyOf(all, from + 2),
                Arrays.copyOfRange(ring, to, ring.length),
                Arrays.copyOf(ring, to + 2),
                Arrays.copyOfRange(all, from, all.length));
    }
}
