package io.flowcut.activities.segment.sam;

import com.google.common.collect.Streams;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the objects that rough masks show, by their boxes. */
final class BoxPrompts {
    /** The IoU with the given mask below which SAM has found something else. */
    static final double SAME = 0.3;
    /** Share of a box that is added on each side, since the masks of the proposers often lack heads and feet. */
    private static final double MARGIN = 0.1;

    private BoxPrompts() {}

    /** For each mask of a crop its object, if SAM is sure of it. */
    static List<Optional<SamMask>> segment(Segmenter segmenter, Crops crops, Crop crop, List<Rle> rough) {
        List<Rle> inCrop =
                rough.stream().map(mask -> crop.cut(mask, segmenter.logits())).toList();
        List<List<Proposal>> answers = segmenter.proposeAll(
                crop,
                Streams.zip(rough.stream(), inCrop.stream(), (mask, cut) -> prompt(crop, mask.box(), cut))
                        .toList());
        return IntStream.range(0, rough.size())
                .mapToObj(i -> answers.get(i).stream()
                        .max(Comparator.comparingDouble(
                                one -> one.score() * Math.sqrt(one.above(0).iou(inCrop.get(i)))))
                        .map(best -> crops.mask(crop, best))
                        .filter(best -> best.isReliable() && best.mask().iou(rough.get(i)) >= SAME))
                .toList();
    }

    private static Prompt prompt(Crop crop, Box box, Rle inCrop) {
        float[] corners = Prompt.box(box.grown(MARGIN).within(crop.box()), crop.box(), 4 * inCrop.width())
                .points();
        // The point says which of two people in a box is meant.
        Prompt deepest =
                Prompt.of(MaskPrompts.points(inCrop.decode()).stream().limit(1).toList());
        return deepest.within(corners[0], corners[1], corners[2], corners[3]);
    }
}
