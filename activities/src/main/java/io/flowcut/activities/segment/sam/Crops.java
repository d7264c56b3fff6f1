package io.flowcut.activities.segment.sam;

import com.google.common.collect.Streams;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Chooses the crops of a shot. To see one takes SAM longest, so objects near each other share theirs. Thread-safe. */
final class Crops {
    /** What is seen at each side of an object, in units of its longer side; and at least, in a crop that was chosen for another. */
    private static final double MARGIN = 0.3;

    private static final double LEAST_MARGIN = 0.15;

    /** Share of the frame's longer side that this unit has at least: a few pixels alone show nothing. */
    private static final double LEAST_UNIT = 1 / 12.0;

    /** How many times the area of an object's own crop another one may have. */
    private static final double WIDEST = 8;

    /** The limit of a crop's area at full quality, where SAM sees five times the pixels. */
    private static final double WIDEST_IN_FULL = 5 * WIDEST;

    private final SamQuality quality;
    private final Box whole;
    private final List<Crop> chosen = new ArrayList<>();

    Crops(int width, int height, SamQuality quality) {
        this.quality = quality;
        whole = new Box(0, 0, width, height);
    }

    /** A crop of an object. */
    synchronized Crop of(int frame, Box object) {
        if (quality == SamQuality.FULL && isClose(whole, object)) {
            return new Crop(frame, whole);
        }
        Box least = around(object, LEAST_MARGIN);
        for (Crop crop : chosen) {
            if (crop.frame() == frame && crop.box().with(least).equals(crop.box()) && isClose(crop.box(), object)) {
                return crop;
            }
        }
        Crop crop = new Crop(frame, around(object, MARGIN));
        chosen.add(crop);
        return crop;
    }

    /** A proposal in a crop as a mask of the frame. */
    SamMask mask(Crop crop, Proposal proposal) {
        return SamMask.of(crop, proposal, whole.width(), whole.height());
    }

    /** What SAM answers to some queries, as masks of their frames. */
    List<SamMask> masks(Segmenter segmenter, List<FollowQuery> queries) {
        return Streams.zip(queries.stream().map(FollowQuery::crop), segmenter.follow(queries).stream(), this::mask)
                .toList();
    }

    /** Prepares one crop for several objects of a frame, as far as each of them is still seen closely enough in it. */
    synchronized void share(int frame, List<Box> objects) {
        List<Box> group = new ArrayList<>();
        Box common = null;
        for (Box object : objects) {
            Box wider = common == null ? around(object, MARGIN) : common.with(around(object, MARGIN));
            if (isClose(wider, object) && group.stream().allMatch(member -> isClose(wider, member))) {
                group.add(object);
                common = wider;
            }
        }
        if (common != null && group.size() > 1) {
            chosen.add(new Crop(frame, common));
        }
    }

    /** The crop of each of many objects in a frame. Where these would be too many, more objects share one, and are enlarged less. */
    List<Crop> ofAll(int frame, List<Box> objects, int most) {
        List<Box> own = objects.stream().map(object -> around(object, MARGIN)).toList();
        for (double widest = quality == SamQuality.FULL ? WIDEST_IN_FULL : WIDEST; ; widest *= 2) {
            List<Box> shared = grouped(own, widest);
            if (shared.stream().distinct().count() <= most) {
                return shared.stream().map(box -> new Crop(frame, box)).toList();
            }
        }
    }

    /** For each box that of its group. The smallest box that is left begins a group, and takes in the nearest others. */
    private static List<Box> grouped(List<Box> boxes, double widest) {
        Map<Box, Box> groups = new HashMap<>();
        List<Box> left = new ArrayList<>(boxes);
        while (!left.isEmpty()) {
            Box smallest = Collections.min(left, Comparator.comparingLong(Box::area));
            left.sort(Comparator.comparingLong(box -> box.with(smallest).area()));
            Box common = smallest;
            List<Box> members = new ArrayList<>();
            for (Box box : left) {
                if (common.with(box).area() <= widest * smallest.area()) {
                    common = common.with(box);
                    members.add(box);
                }
            }
            for (Box member : members) {
                groups.put(member, common);
            }
            left.removeAll(members);
        }
        return boxes.stream().map(groups::get).toList();
    }

    Crop whole(int frame) {
        return of(frame, whole);
    }

    /** Whether a crop is close enough to what was found in it, and cuts nothing off. */
    boolean showsWell(Crop crop, Box found) {
        Box box = crop.box();
        return isClose(box, found)
                && (box.left() == 0 || found.left() > box.left())
                && (box.top() == 0 || found.top() > box.top())
                && (box.right() == whole.right() || found.right() < box.right())
                && (box.bottom() == whole.bottom() || found.bottom() < box.bottom());
    }

    private boolean isClose(Box crop, Box object) {
        return crop.area()
                <= (quality == SamQuality.FULL ? WIDEST_IN_FULL : WIDEST)
                        * around(object, MARGIN).area();
    }

    /** At the border of the frame it is moved, not cut. */
    private Box around(Box object, double share) {
        double unit = Math.max(
                Math.max(object.width(), object.height()), LEAST_UNIT * Math.max(whole.width(), whole.height()));
        int margin = (int) (share * unit);
        int width = Math.min(whole.width(), object.width() + 2 * margin);
        int height = Math.min(whole.height(), object.height() + 2 * margin);
        int left = Math.max(0, Math.min(whole.width() - width, object.left() - margin));
        int top = Math.max(0, Math.min(whole.height() - height, object.top() - margin));
        return new Box(left, top, width, height);
    }
}
