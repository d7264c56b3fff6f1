package io.flowcut.activities.segment.sam;

import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Chooses the crops of a shot. To see one takes SAM longest, so objects near each other share theirs. Thread-safe. */
final class Crops {
    /** What is seen at each side of an object, in units of its longer side; and at least, in a crop that was chosen for another. */
    private static final double MARGIN = 0.3;

    private static final double LEAST_MARGIN = 0.15;

    /** Share of the frame's longer side that this unit has at least: a few pixels alone show nothing. */
    private static final double LEAST_UNIT = 1 / 12.0;

    /** How many times the area of an object's own crop another one may have. */
    private static final double WIDEST = 8;

    private final Box whole;
    private final List<Crop> chosen = new ArrayList<>();

    Crops(int width, int height) {
        whole = new Box(0, 0, width, height);
    }

    /** A crop of an object. */
    synchronized Crop of(int frame, Box object) {
        Box least = around(object, LEAST_MARGIN);
        for (Crop crop : chosen) {
            if (crop.frame() == frame && crop.box().with(least).equals(crop.box()) && isClose(crop, object)) {
                return crop;
            }
        }
        Crop crop = new Crop(frame, around(object, MARGIN));
        chosen.add(crop);
        return crop;
    }

    /** A proposal in a crop as a mask of the frame. */
    SamMask mask(Crop crop, Proposal proposal) {
        return new SamMask(crop, proposal, whole.width(), whole.height());
    }

    /** Prepares one crop for several objects of a frame, as far as each of them is still seen closely enough in it. */
    synchronized void share(int frame, List<Box> objects) {
        List<Box> group = new ArrayList<>();
        for (Box object : objects) {
            group.add(object);
            Crop crop = common(frame, group);
            if (!group.stream().allMatch(member -> isClose(crop, member))) {
                group.remove(group.size() - 1);
            }
        }
        if (group.size() > 1) {
            chosen.add(common(frame, group));
        }
    }

    private Crop common(int frame, List<Box> objects) {
        Stream<Box> own = objects.stream().map(object -> around(object, MARGIN));
        return new Crop(frame, own.reduce(Box::with).orElseThrow());
    }

    Crop whole(int frame) {
        return of(frame, whole);
    }

    /** Whether a crop is close enough to what was found in it, and cuts nothing off. */
    boolean showsWell(Crop crop, Box found) {
        Box box = crop.box();
        return isClose(crop, found)
                && (box.left() == 0 || found.left() > box.left())
                && (box.top() == 0 || found.top() > box.top())
                && (box.right() == whole.right() || found.right() < box.right())
                && (box.bottom() == whole.bottom() || found.bottom() < box.bottom());
    }

    private boolean isClose(Crop crop, Box object) {
        return crop.box().area() <= WIDEST * around(object, MARGIN).area();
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
