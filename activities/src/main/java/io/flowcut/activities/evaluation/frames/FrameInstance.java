package io.flowcut.activities.evaluation.frames;

import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.config.ClassNames;
import java.awt.geom.Rectangle2D;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A labelled or a predicted object in one frame.
 *
 * @param track is equal in all frames of its video
 * @param mask null where only its box is known
 */
public record FrameInstance(
        long track,
        String className,
        double score,
        Rectangle2D.Double box,
        @Nullable Rle mask) {
    /** @param className null for an object without a class */
    public static FrameInstance of(long track, @Nullable String className, double score, Rle mask) {
        int[] box = mask.boundingBox();
        return new FrameInstance(
                track,
                Objects.requireNonNullElse(className, ClassNames.NONE),
                score,
                new Rectangle2D.Double(box[0], box[1], box[2], box[3]),
                mask);
    }

    /** The IoU with a labelled object or, as in pycocotools, the share of this object that a crowd covers. */
    double overlap(FrameInstance labelled, boolean crowd, boolean byMasks) {
        if (byMasks && mask != null && labelled.mask != null) {
            if (!mask.box().meets(labelled.mask.box())) {
                return 0;
            }
            return share(
                    (double) Rle.intersection(mask, labelled.mask),
                    (double) mask.area(),
                    (double) labelled.mask.area(),
                    crowd);
        }
        if (!box.intersects(labelled.box)) {
            return 0;
        }
        return share(area(box.createIntersection(labelled.box)), area(box), area(labelled.box), crowd);
    }

    private static double share(double both, double own, double other, boolean crowd) {
        return both == 0 ? 0 : both / (crowd ? own : own + other - both);
    }

    private static double area(Rectangle2D box) {
        return box.getWidth() * box.getHeight();
    }

    /** The share of this object that lies in a region. By boxes, the whole box counts. */
    double shareIn(Rle region, boolean byMasks) {
        Rle pixels = Objects.requireNonNull(mask);
        Rle own = byMasks ? pixels : Rle.ofBox(pixels.box(), pixels.width(), pixels.height());
        return (double) Rle.intersection(own, region) / own.area();
    }
}
