package io.flowcut.activities.track;

import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.FrameObject;
import io.flowcut.activities.objects.HungarianAssignment;
import io.flowcut.activities.objects.Identity;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * One-to-one match of the masks of two frames: of all matches whose pairs exceed the IoU gate, the one with the
 * largest sum of IoU (FlowCut, arXiv 2505.13174, section 3.2, by {@link HungarianAssignment}).
 */
public final class MaskMatcher {
    /** Marks a mask without a partner. */
    public static final int NONE = -1;

    private final double minIou;

    /**
     * @param minIou IoU in [0, 1] that a pair must exceed
     */
    public MaskMatcher(double minIou) {
        this.minIou = minIou;
    }

    /** Per earlier mask the index of its later one, or {@link #NONE}. All masks have the size of the frame. */
    public int[] match(List<Rle> earlier, List<Rle> later) {
        return match(earlier, later, (i, j) -> false);
    }

    /** The same for objects. Those of one identity are compared by {@link #alignedIou}, so that small, fast ones have partners too. */
    int[] matchObjects(List<FrameObject> earlier, List<FrameObject> later) {
        return match(masks(earlier), masks(later), (i, j) -> {
            Identity identity = earlier.get(i).identity();
            return identity != null && identity.equals(later.get(j).identity());
        });
    }

    static List<Rle> masks(List<FrameObject> objects) {
        return objects.stream().map(FrameObject::mask).toList();
    }

    /** The IoU of two masks of one object. Where that is below the gate, the centres of their boxes are aligned first. */
    public double alignedIou(Rle first, Rle second) {
        double iou = first.iou(second);
        if (iou > minIou || first.area() == 0 || second.area() == 0) {
            return iou;
        }
        BoxedMask one = BoxedMask.of(first);
        BoxedMask other = BoxedMask.of(second);
        Box from = one.box();
        Box to = other.box();
        return one.moved(
                        (to.left() + to.right() - from.left() - from.right()) / 2.0,
                        (to.top() + to.bottom() - from.top() - from.bottom()) / 2.0)
                .iou(other);
    }

    private int[] match(List<Rle> earlier, List<Rle> later, BiPredicate<Integer, Integer> sameObject) {
        if (earlier.isEmpty() || later.isEmpty()) {
            int[] none = new int[earlier.size()];
            Arrays.fill(none, NONE);
            return none;
        }
        double[][] cost = new double[earlier.size()][later.size()];
        Box[] boxes = later.stream().map(Rle::box).toArray(Box[]::new);
        for (int i = 0; i < cost.length; i++) {
            Rle mask = earlier.get(i);
            Box box = mask.box();
            for (int j = 0; j < cost[i].length; j++) {
                if (sameObject.test(i, j)) {
                    cost[i][j] = cost(alignedIou(mask, later.get(j)));
                } else {
                    // In a crowd most pairs are far apart, which shows without a pass over their runs.
                    boolean near = box.meets(boxes[j]) && mask.mostIou(later.get(j)) > minIou;
                    cost[i][j] = cost(near ? mask.iou(later.get(j)) : 0);
                }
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

    /** A pair under the gate costs as much as no pair. */
    private double cost(double iou) {
        return iou > minIou ? 1 - iou : 1;
    }
}
