package io.flowcut.activities.instances.sam;

import io.flowcut.activities.mask.BinaryMask;
import io.flowcut.activities.mask.Box;
import io.flowcut.activities.mask.Rle;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.video.PlaneFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The point and box prompts for a mask, and the choice among what SAM proposes for them. */
final class MaskPrompts {
    /** Height and width of a plane of SAM's. */
    static final int SIDE = SamSegmenter.SIDE / 4;

    private static final int POINTS = 3;
    /** Powers of SAM's own score of an answer, and of its IoU with the mask, whose product is the weight of the answer. */
    private static final int SURE = 12;

    private static final int AGREEING = 4;
    /** IoU with the mask below which an answer is of another thing, such as the ground behind it. */
    private static final double LEAST_AGREEMENT = 0.1;

    /** What the mask adds to the logits inside it: SAM leaves out more than it adds wrongly. */
    private static final float INSIDE = 0.75f;

    /** What the logits of an answer are multiplied by, for SAM learned to follow masks that leave no doubt. */
    private static final float SHARPER = 4;

    private final BinaryMask mask;

    /** @param mask of the size of SAM's planes, whatever the shape of the image */
    MaskPrompts(Rle mask) {
        this.mask = mask.decode();
    }

    /**
     * Ways to ask for the object. Its box holds a rider and a bicycle together; points deep inside leave out what the mask has too
     * much. None for a mask that is too small for SAM to see.
     */
    List<Prompt> prompts(PlaneFilter filter) {
        float[] points = points(filter);
        return mask.box()
                .map(box -> List.of(on(Arrays.copyOf(points, 2)), on(points), in(box, points)))
                .orElse(List.of());
    }

    private static Prompt in(Box box, float[] points) {
        float[] corners = {4 * box.left(), 4 * box.top(), 4 * box.right(), 4 * box.bottom()};
        float[] all = Arrays.copyOf(points, points.length + corners.length);
        System.arraycopy(corners, 0, all, points.length, corners.length);
        int[] labels = on(all).labels();
        labels[labels.length - 2] = Prompt.TOP_LEFT;
        labels[labels.length - 1] = Prompt.BOTTOM_RIGHT;
        return new Prompt(all, labels);
    }

    private static Prompt on(float[] points) {
        int[] labels = new int[points.length / 2];
        Arrays.fill(labels, Prompt.ON);
        return new Prompt(points, labels);
    }

    private float[] points(PlaneFilter filter) {
        float[] depth = filter.depth(mask.pixels(), SIDE, SIDE);
        List<Float> points = new ArrayList<>();
        double reach = 0;
        while (points.size() < 2 * POINTS) {
            int deepest = 0;
            for (int i = 0; i < depth.length; i++) {
                deepest = depth[i] > depth[deepest] ? i : deepest;
            }
            if (depth[deepest] <= 0) {
                break;
            }
            reach = Math.max(reach, Math.max(3, 1.5 * depth[deepest]));
            int x = deepest % SIDE;
            int y = deepest / SIDE;
            points.add(4 * (x + 0.5f));
            points.add(4 * (y + 0.5f));
            for (int i = 0; i < depth.length; i++) {
                if (Math.hypot(i % SIDE - x, i / SIDE - y) < reach) {
                    depth[i] = 0;
                }
            }
        }
        float[] places = new float[points.size()];
        for (int i = 0; i < places.length; i++) {
            places[i] = points.get(i);
        }
        return places;
    }

    /** The mean of SAM's answers, of which those weigh most that it is sure of and that agree with the mask; empty when none does. */
    Optional<Proposal> answer(List<Proposal> proposals) {
        List<Proposal> fitting =
                proposals.stream().filter(one -> weight(one) > 0).toList();
        double weights = fitting.stream().mapToDouble(this::weight).sum();
        float[] mean = new float[SIDE * SIDE];
        for (Proposal proposal : fitting) {
            float share = (float) (weight(proposal) / weights);
            for (int i = 0; i < mean.length; i++) {
                mean[i] += SHARPER * share * (proposal.logits()[i] + INSIDE * mask.pixels()[i]);
            }
        }
        return fitting.stream().max(Comparator.comparingDouble(this::weight)).map(best -> best.with(mean));
    }

    private double weight(Proposal proposal) {
        double agreement = agreement(proposal.logits());
        return agreement < LEAST_AGREEMENT ? 0 : Math.pow(proposal.score(), SURE) * Math.pow(agreement, AGREEING);
    }

    private double agreement(float[] logits) {
        int both = 0;
        int either = 0;
        for (int i = 0; i < logits.length; i++) {
            int inside = logits[i] > 0 ? 1 : 0;
            both += inside & mask.pixels()[i];
            either += inside | mask.pixels()[i];
        }
        return both / (double) Math.max(1, either);
    }
}
