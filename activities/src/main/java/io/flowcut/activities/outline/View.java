package io.flowcut.activities.outline;

import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * A part of a frame that SAM looks at, with the masks that it is asked about there. Every view is stretched to the same size, so small
 * things get a closer look.
 */
record View(Box box, List<Rle> masks) {
    /** What is seen at each side of a mask, in units of its longer side. */
    private static final double MARGIN = 0.25;
    /** Share of the frame's longer side that this unit has at least: a few pixels alone show nothing. */
    private static final double LEAST_UNIT = 1 / 12.0;
    /** How many times the area of its own view the first mask of a view may get for the sake of others, and any other mask. */
    private static final int FIRST_WIDENED = 3;

    private static final int OTHERS_WIDENED = 16;

    /**
     * Views that show all masks; those near each other share one.
     *
     * @param masks of one frame, none empty, the most important first
     * @return the most important first
     */
    static List<View> of(List<Rle> masks) {
        List<Rle> left = new ArrayList<>(masks);
        List<View> views = new ArrayList<>();
        while (!left.isEmpty()) {
            List<Rle> shown = new ArrayList<>(List.of(left.remove(0)));
            Box box = around(shown.get(0));
            long most = FIRST_WIDENED * box.area();
            for (Iterator<Rle> others = left.iterator(); others.hasNext(); ) {
                Rle other = others.next();
                Box own = around(other);
                long allowed = Math.min(most, OTHERS_WIDENED * own.area());
                if (box.with(own).area() <= allowed) {
                    box = box.with(own);
                    most = allowed;
                    shown.add(other);
                    others.remove();
                }
            }
            views.add(new View(box, shown));
        }
        return views;
    }

    /** The view of a mask alone. At the border of the frame it is moved, not cut. */
    static Box around(Rle mask) {
        int[] box = mask.boundingBox();
        double unit = Math.max(Math.max(box[2], box[3]), LEAST_UNIT * Math.max(mask.width(), mask.height()));
        int margin = (int) (MARGIN * unit);
        int width = Math.min(mask.width(), box[2] + 2 * margin);
        int height = Math.min(mask.height(), box[3] + 2 * margin);
        return new Box(
                Math.max(0, Math.min(mask.width() - width, box[0] - margin)),
                Math.max(0, Math.min(mask.height() - height, box[1] - margin)),
                width,
                height);
    }
}
