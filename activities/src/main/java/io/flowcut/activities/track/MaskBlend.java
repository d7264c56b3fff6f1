package io.flowcut.activities.track;

import io.flowcut.activities.flow.BilinearSampler;
import io.flowcut.activities.flow.CoarseFlow.Motion;
import io.flowcut.activities.flow.FlowField;
import io.flowcut.activities.flow.FlowPair;
import io.flowcut.activities.image.PlaneFilter;
import io.flowcut.activities.objects.BinaryMask;
import io.flowcut.activities.objects.BoxedMask;
import io.flowcut.activities.objects.Rle;
import io.flowcut.workflows.video.Box;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The shapes between two masks, by interpolating their boxes and their signed distances (Raya and Udupa 1990, shape-based interpolation). That
 * suits what moves as a whole. Arms and legs do not, so the distances are also read where the flow of each pixel leads.
 */
final class MaskBlend {
    /** The share of the flow. More suits large limbs, and less suits objects that are smaller than its cells. */
    private static final double WARPED = 0.7;

    /** Share of the box by which the flow may carry a part beyond it. */
    private static final double MARGIN = 0.15;

    /** The distance is taken to change by at most this much from pixel to pixel, so that far from the border most pixels need not be read. */
    private static final double STEEPEST = 3;

    /** The IoU of boxes from which the flow has led to the second mask. */
    private static final double ARRIVED = 0.3;

    private final Shape from;
    private final Shape to;
    private final int width;
    private final int height;

    MaskBlend(Rle from, Rle to) {
        this(new Shape(from), new Shape(to));
    }

    private MaskBlend(Shape from, Shape to) {
        this.from = from;
        this.to = to;
        width = from.whole.width();
        height = from.whole.height();
    }

    /** The next blend of a track, which takes over the distances that both need. */
    MaskBlend then(Rle nextFrom, Rle nextTo) {
        return new MaskBlend(shapeOf(nextFrom), shapeOf(nextTo));
    }

    private Shape shapeOf(Rle mask) {
        return Stream.of(to, from)
                .filter(known -> known.whole.equals(mask))
                .findFirst()
                .orElseGet(() -> new Shape(mask));
    }

    /** Where the flow leads the first mask, or back from the second one, as {@link FlowPath#of} has it. */
    double[][] path(List<Motion> motion, boolean forward) {
        return FlowPath.of(forward ? from.mask : to.mask, motion, width, forward);
    }

    /** Whether the flow has followed the background of a small object, so that it does not lead from the first mask to the second. */
    boolean isLostBy(double[] shift) {
        return RigidMask.isSmall(from.mask.box(), width, height)
                && from.mask.moved(shift[0], shift[1]).box().iou(to.mask.box()) < ARRIVED;
    }

    /**
     * @param share of the way from the first mask to the second
     * @param offset how far the object is from the straight line between them: x and y
     * @param flow from this frame back to the first mask and forward to the second, as far as it is known
     */
    Rle at(double share, double[] offset, FlowPair flow) {
        Box straight = from.mask.box().towards(to.mask.box(), share);
        Box box = straight.moved((int) Math.round(offset[0]), (int) Math.round(offset[1]));
        Optional<Warp> back = flow.backward().map(Warp::new);
        Optional<Warp> forward = flow.forward().map(Warp::new);
        boolean warps = back.isPresent()
                && forward.isPresent()
                && !(RigidMask.isTiny(from.mask.box(), width, height)
                        && RigidMask.isTiny(to.mask.box(), width, height));
        Box reach = warps ? box.grown(MARGIN) : box;
        BinaryMask inside = BinaryMask.empty(reach.width(), reach.height());
        for (int y = reach.top(), i = 0; y < reach.bottom(); y++) {
            for (int x = reach.left(); x < reach.right(); ) {
                float across = (x - box.left() + 0.5f) / box.width();
                float down = (y - box.top() + 0.5f) / box.height();
                double distance = (1 - share) * from.inBox(across, down) + share * to.inBox(across, down);
                if (warps) {
                    double warped = (1 - share) * back.get().read(from, x, y)
                            + share * forward.get().read(to, x, y);
                    distance += WARPED * (warped - distance);
                }
                int run = Math.min(reach.right() - x, 1 + (int) (Math.abs(distance) / STEEPEST));
                Arrays.fill(inside.pixels(), i, i + run, (byte) (distance > 0 ? 1 : 0));
                x += run;
                i += run;
            }
        }
        return new BoxedMask(reach, inside).inFrame(width, height);
    }

    /** A flow field that is read at the pixels of the frame. */
    private final class Warp {
        private final FlowField flow;
        private final BilinearSampler sampler;
        private final float across;
        private final float down;

        Warp(FlowField flow) {
            this.flow = flow;
            sampler = new BilinearSampler(flow.width(), flow.height());
            across = (float) flow.width() / width;
            down = (float) flow.height() / height;
        }

        float read(Shape shape, int x, int y) {
            sampler.moveTo((x + 0.5f) * across - 0.5f, (y + 0.5f) * down - 0.5f);
            return shape.at(
                    x + sampler.value(flow.vectors(), 2, 0) / across, y + sampler.value(flow.vectors(), 2, 1) / down);
        }
    }

    /** The distance of each pixel around a mask from its border: positive inside, and negative outside. */
    private static final class Shape {
        private final Rle whole;
        private final BoxedMask mask;
        private final Box padded;
        private final float[] distances;
        private final BilinearSampler sampler;

        Shape(Rle whole) {
            this.whole = whole;
            mask = BoxedMask.of(whole);
            // The edge of the plane counts as a border, so it is kept away.
            padded = mask.box().grown(0.25);
            int width = padded.width();
            byte[] pixels = new byte[width * padded.height()];
            mask.box().moved(-padded.left(), -padded.top()).paste(mask.inside().pixels(), pixels, width);
            distances = PlaneFilter.depth(pixels, width, padded.height());
            for (int i = 0; i < pixels.length; i++) {
                pixels[i] ^= 1;
            }
            float[] outside = PlaneFilter.depth(pixels, width, padded.height());
            for (int i = 0; i < pixels.length; i++) {
                distances[i] -= outside[i];
            }
            sampler = new BilinearSampler(width, padded.height());
        }

        /** At a place that is given in shares of the box. */
        float inBox(float across, float down) {
            Box box = mask.box();
            return at(box.left() + across * box.width() - 0.5f, box.top() + down * box.height() - 0.5f);
        }

        float at(float x, float y) {
            sampler.moveTo(x - padded.left(), y - padded.top());
            return sampler.value(distances, 1, 0);
        }
    }
}
