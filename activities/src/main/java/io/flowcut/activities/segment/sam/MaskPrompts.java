package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.models.layers.Tensor;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Prompt.Point;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.workflows.video.Box;
import java.util.ArrayList;
import java.util.List;

/** The point and box prompts for a mask, in pixels of the image that SAM sees. */
final class MaskPrompts {
    /** Points that are spread over a mask, and how many of them also go with its box. */
    private static final int POINTS = 9;

    private static final int WITH_BOX = 3;

    private MaskPrompts() {}

    /**
     * Single points let SAM say where the object ends, and leave out what the mask has too much. The box keeps an object whole that SAM would
     * break into its parts. There are none for a mask that is too small for SAM to see.
     *
     * @param mask at the size of SAM's logits
     */
    static List<Prompt> of(BinaryMask mask) {
        Box box = mask.box().orElse(null);
        if (box == null) {
            return List.of();
        }
        List<Point> points = points(mask);
        List<Prompt> prompts = new ArrayList<>();
        points.forEach(point -> prompts.add(Prompt.of(List.of(point))));
        for (int count : new int[] {0, Math.min(WITH_BOX, points.size())}) {
            Prompt inside = Prompt.of(points.subList(0, count));
            prompts.add(inside.within(4 * box.left(), 4 * box.top(), 4 * box.right(), 4 * box.bottom()));
        }
        return prompts;
    }

    /** The deepest point first. Each one clears about its share of the mask, so that they cover it evenly. */
    static List<Point> points(BinaryMask mask) {
        int side = mask.width();
        float[] depth = PlaneFilter.depth(mask.pixels(), side, side);
        double reach = Math.max(3, 0.9 * Math.sqrt(mask.area() / (double) POINTS));
        List<Point> points = new ArrayList<>();
        while (points.size() < POINTS) {
            int deepest = Tensor.argmax(depth, 0, depth.length);
            if (depth[deepest] <= 0) {
                break;
            }
            int x = deepest % side;
            int y = deepest / side;
            points.add(new Point(4 * (x + 0.5f), 4 * (y + 0.5f), /* on= */ true));
            for (int i = 0; i < depth.length; i++) {
                if (FlowField.length(i % side - x, Math.floorDiv(i, side) - y) < reach) {
                    depth[i] = 0;
                }
            }
        }
        return points;
    }
}
