package io.flowcut.activities.segment;

import io.flowcut.activities.base.storage.StepKey;
import io.flowcut.activities.image.RgbImage;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.segment.crf.MaskRefiner;
import io.flowcut.workflows.config.CrfConfig;
import io.flowcut.workflows.video.VideoInfo;
import java.util.List;

/**
 * Aligns the outlines of a model's masks with the edges of the frame, and keeps their boxes. A dense CRF knows better than the model where an edge
 * is. But it goes by colour alone, so it would cut off heads and feet, and erase small objects. Thread-safe.
 */
public record OutlineRefiner(CrfConfig crf) {
    /** To be raised whenever the same masks and frames give other outlines. */
    private static final int VERSION = 2;

    /** The IoU above which a result of the CRF is that of a mask. The results are disjoint, so there is at most one. */
    private static final double SAME = 0.5;

    /** The key of refined masks, from that of the same masks as they are. */
    StepKey key(StepKey unrefined) {
        return unrefined.input("outlines " + VERSION).config(crf);
    }

    long bytes(VideoInfo worked) {
        return MaskRefiner.bytes(crf, worked.width(), worked.height());
    }

    /**
     * @param objects with disjoint masks of the image's size
     * @return all of them. One that the CRF drops stays as it is
     */
    List<FrameObject> process(RgbImage image, List<FrameObject> objects) {
        List<FrameObject> refined = CrfSegmenter.refine(crf, image, objects);
        return objects.stream()
                .map(object -> refined.stream()
                        .map(FrameObject::mask)
                        .filter(mask -> mask.iou(object.mask()) > SAME)
                        .findFirst()
                        .map(mask -> object.with(inBoxOf(object.mask(), mask)))
                        .orElse(object))
                .toList();
    }

    /** The refined mask within the box of the given one, with those ends of the given one that it no longer reaches. */
    private static Rle inBoxOf(Rle given, Rle refined) {
        Rle inside = refined.and(filledBox(given));
        return inside.or(given.without(filledBox(inside)));
    }

    private static Rle filledBox(Rle mask) {
        return Rle.ofBox(mask.box(), mask.width(), mask.height());
    }
}
