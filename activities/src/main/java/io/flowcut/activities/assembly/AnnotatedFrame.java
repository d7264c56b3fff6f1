package io.flowcut.activities.assembly;

import io.flowcut.activities.assembly.SegmentSelector.SelectedSegment;
import io.flowcut.activities.base.storage.Location;
import io.flowcut.activities.formats.labels.Label;
import io.flowcut.activities.image.FrameSize;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Segment;
import io.flowcut.activities.objects.Segment.SegmentObject;
import io.flowcut.workflows.error.FlowCutException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An image or a frame of an annotated dataset, with its labels as pixels.
 *
 * @param index its place in its video
 * @param objects each with one mask and the score 1, by their identities
 * @param ignored crowds and objects without a mask, which are no background; null where there are none
 * @param labels those that became objects
 */
record AnnotatedFrame(
        int index,
        String file,
        SortedMap<Long, SegmentObject> objects,
        @Nullable Rle ignored,
        List<Label> labels) {
    /** By how much rounding may change the aspect ratio of a resized copy. */
    private static final double ASPECT_ERROR = 0.02;

    /**
     * @param tracked whether identities count; without, each label is an object
     * @throws FlowCutException of type BadInput when the labels are those of an image of another shape
     */
    static AnnotatedFrame of(int index, Location file, FrameSize size, List<Label> labels, boolean tracked) {
        SortedMap<Long, SegmentObject> objects = new TreeMap<>();
        Set<Rle> seen = new HashSet<>();
        List<Rle> ignored = new ArrayList<>();
        List<Label> used = new ArrayList<>();
        for (Label label : labels) {
            Label.Image image = label.image();
            // LabelMe and Pascal VOC may leave the size out.
            boolean sized = image.width() > 0 && image.height() > 0;
            double across = sized ? (double) size.width() / image.width() : 1;
            double down = sized ? (double) size.height() / image.height() : 1;
            if (!image.normalised() && Math.abs(across / down - 1) > ASPECT_ERROR) {
                throw FlowCutException.badInput(
                        file, size + " pixels, but its labels are for " + image.width() + "x" + image.height());
            }
            Rle mask = label.shapeAt(size.width(), size.height()).pixels(size.width(), size.height());
            if (!label.shape().givesMask()) {
                ignored.add(mask);
            } else if (mask.area() > 0 && seen.add(mask)) {
                Long identity = label.identity();
                // Two labels with one identity are parts of one object.
                objects.merge(
                        tracked && identity != null ? identity : -1L - objects.size(),
                        new SegmentObject(1, List.of(mask), label.category()),
                        (one, other) ->
                                new SegmentObject(1, List.of(one.masks().get(0).or(mask)), one.category()));
                used.add(label);
            }
        }
        return new AnnotatedFrame(index, file.name(), objects, ignored.isEmpty() ? null : Rle.union(ignored), used);
    }

    /** Whether both frames show the same objects, so that their segment lacks none. */
    boolean pairsWith(AnnotatedFrame other) {
        return ignored == null && other.ignored == null && objects.keySet().equals(other.objects.keySet());
    }

    /** The segment with a later frame, or with itself. */
    SelectedSegment with(AnnotatedFrame later) {
        List<SegmentObject> both = new ArrayList<>();
        objects.forEach((identity, object) -> {
            Rle next =
                    Objects.requireNonNull(later.objects.get(identity)).masks().get(0);
            both.add(new SegmentObject(1, List.of(object.masks().get(0), next), object.category()));
        });
        return new SelectedSegment(List.of(file, later.file), new Segment(List.of(index, later.index), both));
    }
}
