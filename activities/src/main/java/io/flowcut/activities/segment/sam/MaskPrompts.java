package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The point and box prompts for a mask, in pixels of the image that SAM sees. */
final class MaskPrompts {
    /** Points that are spread over a mask, and how many of them also go with its box. */
    private static final int POINTS = 9;

    private static final int WITH_BOX = 3;
    /** The votes of a box, in units of the votes of all single points together. */
    private static final double BOX_VOTES = 0.15;

    private MaskPrompts() {}

    /** @param votes what its answers count in a {@link ProposalVote} */
    record Weighted(Prompt prompt, double votes) {}

    /**
     * Single points let SAM say where the object ends, and leave out what the mask has too much. The box keeps an object whole that SAM would
     * break into its parts. There are none for a mask that is too small for SAM to see.
     *
     * @param mask at the size of SAM's logits
     */
    static List<Weighted> of(BinaryMask mask) {
        Optional<Box> box = mask.box();
        if (box.isEmpty()) {
            return List.of();
        }
        List<float[]> points = points(mask);
        List<Weighted> prompts = new ArrayList<>();
        points.forEach(point -> prompts.add(new Weighted(Prompt.point(point[0], point[1]), 1.0 / points.size())));
        prompts.add(new Weighted(in(box.get(), List.of()), BOX_VOTES));
        prompts.add(new Weighted(in(box.get(), points.subList(0, Math.min(WITH_BOX, points.size()))), BOX_VOTES));
        return prompts;
    }

    private static Prompt in(Box box, List<float[]> points) {
        Prompt prompt = Prompt.NONE;
        for (float[] point : points) {
            prompt = prompt.with(point[0], point[1], Prompt.ON);
        }
        return prompt.within(4 * box.left(), 4 * box.top(), 4 * box.right(), 4 * box.bottom());
    }

    /** The deepest point first. Each one clears about its share of the mask, so that they cover it evenly. */
    static List<float[]> points(BinaryMask mask) {
        int side = mask.width();
        float[] depth = PlaneFilter.depth(mask.pixels(), side, side);
        double reach = Math.max(3, 0.9 * Math.sqrt(mask.area() / (double) POINTS));
        List<float[]> points = new ArrayList<>();
        while (points.size() < POINTS) {
            int deepest = Tensor.argmax(depth, 0, depth.length);
            if (depth[deepest] <= 0) {
                break;
            }
            int x = deepest % side;
            int y = deepest / side;
            points.add(new float[] {4 * (x + 0.5f), 4 * (y + 0.5f)});
            for (int i = 0; i < depth.length; i++) {
                if (FlowField.length(i % side - x, Math.floorDiv(i, side) - y) < reach) {
                    depth[i] = 0;
                }
            }
        }
        return points;
    }
}
