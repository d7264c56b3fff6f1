package io.flowcut.activities.objects;

import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Divides masks whose parts lie far apart: between them is a band of rows or columns that is wider than the root of the mask's area. Where
 * another object lies in that band, it may hide what joins them, and the band does not count.
 */
public final class DistantParts {
    /** The share of a mask below which a distant part is a speck, and is left out. Of many parts, those of half the mean area stay. */
    private static final double SPECK = 0.1;

    private DistantParts() {}

    /** The frame with an object for each part. The parts of a mask lose its identity, so that tracking follows each by itself. */
    public static FrameObjects divide(FrameObjects frame) {
        List<FrameObject> divided = new ArrayList<>();
        for (FrameObject object : frame.objects()) {
            Rle mask = object.mask();
            List<Rle> all = parts(mask, frame, Math.sqrt((double) mask.area()));
            double least = Math.min(SPECK * mask.area(), mask.area() / 2.0 / all.size());
            List<Rle> parts = all.stream().filter(part -> part.area() >= least).toList();
            FrameObject whole = parts.size() == 1 ? object : object.with(null, object.category(), object.embedding());
            parts.forEach(part -> divided.add(whole.with(part)));
        }
        return new FrameObjects(frame.frame(), frame.width(), frame.height(), divided, frame.partial());
    }

    private static List<Rle> parts(Rle mask, FrameObjects frame, double far) {
        Box box = mask.box();
        BitSet columns = new BitSet();
        BitSet rows = new BitSet();
        for (FrameObject object : frame.objects()) {
            if (object.mask().box().meets(box)) {
                object.mask().forEachColumnRun((x, top, length) -> {
                    if (x >= box.left() && x < box.right() && top < box.bottom() && top + length > box.top()) {
                        columns.set(x);
                        rows.set(top, top + length);
                    }
                });
            }
        }
        int right = gap(columns, box.left(), box.right(), far);
        int bottom = right < box.right() ? box.bottom() : gap(rows, box.top(), box.bottom(), far);
        Box side = Box.between(box.left(), box.top(), right, bottom);
        if (side.equals(box)) {
            return List.of(mask);
        }
        Rle part = mask.and(Rle.ofBox(side, mask.width(), mask.height()));
        return Stream.of(part, mask.without(part))
                .flatMap(half -> parts(half, frame, far).stream())
                .toList();
    }

    /** Where the first wide band without pixels begins, or the end. */
    private static int gap(BitSet taken, int from, int end, double wide) {
        int begin = taken.nextClearBit(from);
        while (begin < end && taken.nextSetBit(begin) - begin <= wide) {
            begin = taken.nextClearBit(taken.nextSetBit(begin));
        }
        return Math.min(begin, end);
    }
}
