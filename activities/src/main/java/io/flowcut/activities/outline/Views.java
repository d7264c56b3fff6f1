package io.flowcut.activities.outline;

import io.flowcut.activities.mask.Box;
import java.util.ArrayList;
import java.util.List;

/** Chooses the views of a shot. To see one takes SAM longest, so objects near each other share theirs. Not thread-safe. */
final class Views {
    /** What is seen at each side of an object, in units of its longer side; and at least, in a view that was chosen for another. */
    private static final double MARGIN = 0.3;

    private static final double LEAST_MARGIN = 0.15;

    /** Share of the frame's longer side that this unit has at least: a few pixels alone show nothing. */
    private static final double LEAST_UNIT = 1 / 12.0;

    /** How many times the area of an object's own view another one may have. */
    private static final double WIDEST = 5;

    private final Box whole;
    private final List<View> chosen = new ArrayList<>();

    Views(int width, int height) {
        whole = new Box(0, 0, width, height);
    }

    /** A view of an object. */
    View of(int frame, Box object) {
        Box least = around(object, LEAST_MARGIN);
        for (View view : chosen) {
            if (view.frame() == frame && view.box().with(least).equals(view.box()) && isClose(view, object)) {
                return view;
            }
        }
        View view = new View(frame, around(object, MARGIN));
        chosen.add(view);
        return view;
    }

    View whole(int frame) {
        return of(frame, whole);
    }

    /** Whether a view is close enough to what was found in it, and cuts nothing off. */
    boolean showsWell(View view, Box found) {
        Box box = view.box();
        return isClose(view, found)
                && (box.left() == 0 || found.left() > box.left())
                && (box.top() == 0 || found.top() > box.top())
                && (box.right() == whole.right() || found.right() < box.right())
                && (box.bottom() == whole.bottom() || found.bottom() < box.bottom());
    }

    private boolean isClose(View view, Box object) {
        return view.box().area() <= WIDEST * around(object, MARGIN).area();
    }

    /** At the border of the frame it is moved, not cut. */
    private Box around(Box object, double share) {
        double unit = Math.max(
                Math.max(object.width(), object.height()), LEAST_UNIT * Math.max(whole.width(), whole.height()));
        int margin = (int) (share * unit);
        int width = Math.min(whole.width(), object.width() + 2 * margin);
        int height = Math.min(whole.height(), object.height() + 2 * margin);
        return new Box(
                Math.max(0, Math.min(whole.width() - width, object.left() - margin)),
                Math.max(0, Math.min(whole.height() - height, object.top() - margin)),
                width,
                height);
    }
}
