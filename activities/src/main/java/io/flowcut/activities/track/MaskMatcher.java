package io.flowcut.activities.track;

import io.flowcut.activities.objects.ColumnMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.activities.objects.Rle;
import java.util.List;
import java.util.Objects;

/**
 * One-to-one match of the masks of two frames: of all matches whose pairs exceed the IoU gate, the one with the
 * largest sum of IoU (FlowCut, arXiv 2505.13174, section 3.2, by {@link HungarianAssignment}).
 *
 * @param minIou IoU in [0, 1] that a pair must exceed
 */
public record MaskMatcher(double minIou) {
    /** Marks a mask without a partner. */
    public static final int NONE = -1;

    /**
     * Per earlier object the index of its later one, or {@link #NONE}. Those of one identity are compared by {@link #alignedIou}, so that small, fast
     * ones have partners too.
     */
    int[] match(List<FrameObject> earlier, List<FrameObject> later) {
        double[][] cost = new double[earlier.size()][later.size()];
        for (int i = 0; i < cost.length; i++) {
            for (int j = 0; j < cost[i].length; j++) {
                double iou = iou(earlier.get(i), later.get(j));
                // A pair under the gate costs as much as no pair.
                cost[i][j] = iou > minIou ? 1 - iou : 1;
            }
        }
        int[] partners = HungarianAssignment.solve(cost);
        for (int i = 0; i < partners.length; i++) {
            if (partners[i] != NONE && cost[i][partners[i]] >= 1) {
                partners[i] = NONE;
            }
        }
        return partners;
    }

    private double iou(FrameObject one, FrameObject other) {
        if (one.identity() != null && one.identity().equals(other.identity())) {
            return alignedIou(one.mask(), other.mask());
        }
        // An object of a segment has one class, which would be wrong for the mask of the other track.
        if (one.identity() != null && !Objects.equals(one.category(), other.category())) {
            return 0;
        }
        // In a crowd most pairs are far apart, which shows without a pass over their runs.
        return one.mask().mostIou(other.mask()) > minIou ? one.mask().iou(other.mask()) : 0;
    }

    /** The IoU of two masks of one object. Where that is below the gate, the centres of their boxes are aligned first. */
    public double alignedIou(Rle first, Rle second) {
        double iou = first.iou(second);
        if (iou > minIou || first.area() == 0 || second.area() == 0) {
            return iou;
        }
        return ColumnMask.shapeIou(first, second);
    }
}
