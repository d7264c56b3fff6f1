package io.flowcut.activities.objects;

import io.flowcut.workflows.video.Box;
import java.util.Arrays;

/**
 * A mask as the runs in each column of its box. Unlike a {@link BoxedMask}, it takes time and memory in proportion to the length of its outline, and not to
 * its area.
 *
 * @param box may reach beyond the frame
 * @param columns for each column, the index at which its edges begin, and then the number of all edges
 * @param edges the first row of each run and the row after its last one, counted from the top of the box
 */
public record ColumnMask(Box box, int[] columns, int[] edges) {
    public static ColumnMask of(Rle mask) {
        Box box = mask.box();
        int[] columns = new int[box.width() + 1];
        // A count takes at least one character, and each column may split one run.
        int[] edges = new int[mask.compressed().length() + 2 * box.width()];
        int[] count = {0};
        mask.forEachColumnRun((x, top, length) -> {
            edges[count[0]++] = top - box.top();
            edges[count[0]++] = top - box.top() + length;
            columns[x - box.left() + 1] = count[0];
        });
        for (int x = 1; x < columns.length; x++) {
            columns[x] = Math.max(columns[x], columns[x - 1]);
        }
        return new ColumnMask(box, columns, Arrays.copyOf(edges, count[0]));
    }

    /** Whether it has a pixel of the frame. */
    public boolean has(int x, int y) {
        if (x < box.left() || x >= box.right()) {
            return false;
        }
        int edge = columns[x - box.left()];
        int end = columns[x - box.left() + 1];
        while (edge < end && edges[edge] <= y - box.top()) {
            edge++;
        }
        return edge % 2 == 1;
    }

    /** This mask, moved by the whole pixels that are nearest to these distances. */
    public ColumnMask moved(double x, double y) {
        return new ColumnMask(box.moved((int) Math.round(x), (int) Math.round(y)), columns, edges);
    }

    /** The IoU of two masks that are not empty, with the centres of their boxes on each other. */
    public static double shapeIou(Rle first, Rle second) {
        Box from = first.box();
        Box to = second.box();
        double across = (to.left() + to.right() - from.left() - from.right()) / 2.0;
        double down = (to.top() + to.bottom() - from.top() - from.bottom()) / 2.0;
        int shared = of(first).moved(across, down).intersection(of(second));
        return shared == 0 ? 0 : (double) shared / (first.area() + second.area() - shared);
    }

    /** The number of pixels that both have. */
    public int intersection(ColumnMask other) {
        Box both = box.within(other.box);
        int below = other.box.top() - box.top();
        int shared = 0;
        for (int x = both.left(); x < both.right(); x++) {
            int own = columns[x - box.left()];
            int theirs = other.columns[x - other.box.left()];
            while (own < columns[x - box.left() + 1] && theirs < other.columns[x - other.box.left() + 1]) {
                int ownEnd = edges[own + 1];
                int theirEnd = other.edges[theirs + 1] + below;
                shared += Math.max(0, Math.min(ownEnd, theirEnd) - Math.max(edges[own], other.edges[theirs] + below));
                own += ownEnd <= theirEnd ? 2 : 0;
                theirs += theirEnd <= ownEnd ? 2 : 0;
            }
        }
        return shared;
    }
}
