package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.models.sam2.Prompt;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.Rle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The vote among SAM's proposals in one crop. Each proposal supports the masks that it overlaps with. A whole object wins over its parts,
 * because points on all parts propose it, and over a group, because few points propose one and SAM is less sure of it. For a box, SAM is sure of
 * whatever fills it, even of a group. So where the points agree on an object, a proposal for a box counts only as far as they confirm it. All masks have the size of SAM's logits.
 */
final class ProposalVote {
    /** What the two smaller proposals for a prompt count, which are mostly parts. Their order differs between the sizes of SAM. */
    private static final double PART_VOTES = 0.45;

    /** The votes of a box, in units of the votes of all single points together. */
    private static final double BOX_VOTES = 0.15;

    /** The IoU from which the proposal for a point begins to confirm that for a box, and the share of the points that confirm it in full. */
    private static final double CONFIRMING_IOU = 0.7;

    private static final double CONFIRMING_SHARE = 1 / 3.0;

    /** The support among the points alone from which they begin to agree on an object, and do so fully. With less, they cannot dispute a box. */
    private static final double LEAST_AGREEMENT = 0.04;

    private static final double AGREEMENT = 0.08;

    /** IoUs from which a proposal begins to support a mask, and supports it in full. */
    private static final double LEAST_IOU = 0.5;

    private static final double SAME_IOU = 0.9;

    /** Shares of a proposal inside the foreground from which it begins to count, and counts in full. The ground behind a mask has less. */
    private static final double LEAST_INSIDE = 0.2;

    private static final double INSIDE = 0.5;

    /** What the winner's logits are multiplied by, because SAM learned to track masks that leave no doubt. */
    private static final float SHARPER = 4;

    private record Ballot(Proposal proposal, Rle mask, double quality, double weight) {}

    private final List<Ballot> ballots = new ArrayList<>();
    private final long promptArea;
    private final Rle foreground;

    /**
     * @param foreground all of it that no object has yet
     * @param forPoints the proposals for each single point
     * @param forBoxes the proposals for each prompt with a box
     */
    ProposalVote(Rle prompt, Rle foreground, List<List<Proposal>> forPoints, List<List<Proposal>> forBoxes) {
        promptArea = prompt.area();
        this.foreground = foreground;
        List<List<Rle>> masks = new ArrayList<>();
        forPoints.forEach(proposals -> masks.add(add(proposals, _ -> 1.0 / forPoints.size())));
        double agreement = ballots.stream()
                .mapToDouble(ballot -> support(ballot.mask()))
                .max()
                .orElse(0);
        double undisputed = 1 - Ramp.of(agreement, LEAST_AGREEMENT, AGREEMENT);
        forBoxes.forEach(proposals ->
                add(proposals, mask -> BOX_VOTES * Math.max(undisputed, confirmation(mask, masks))));
    }

    /** The vote among what SAM proposes for the {@link MaskPrompts} of a mask. */
    static ProposalVote of(Rle prompt, Rle foreground, Function<List<Prompt>, List<List<Proposal>>> sam) {
        List<Prompt> prompts = MaskPrompts.of(prompt.decode());
        List<List<Proposal>> answers = sam.apply(prompts);
        List<List<Proposal>> forPoints = new ArrayList<>();
        List<List<Proposal>> forBoxes = new ArrayList<>();
        for (int i = 0; i < prompts.size(); i++) {
            (prompts.get(i).labels().length == 1 ? forPoints : forBoxes).add(answers.get(i));
        }
        return new ProposalVote(prompt, foreground, forPoints, forBoxes);
    }

    /** How far the points propose a mask too, from 0 to 1. It does not matter whether SAM is sure of their proposals, as it seldom is for a point on a vehicle. */
    private static double confirmation(Rle mask, List<List<Rle>> forPoints) {
        double share = forPoints.stream()
                .mapToDouble(
                        masks -> masks.stream().mapToDouble(mask::iou).max().orElse(0))
                .map(iou -> Ramp.of(iou, CONFIRMING_IOU, SAME_IOU))
                .average()
                .orElse(0);
        return Math.min(1, share / CONFIRMING_SHARE);
    }

    /** Counts the proposals for one prompt, by SAM's predicted IoU, their stability, their size and their share of foreground. Returns their masks. */
    private List<Rle> add(List<Proposal> proposals, ToDoubleFunction<Rle> votes) {
        List<Rle> masks = new ArrayList<>();
        long largest =
                proposals.stream().mapToLong(one -> one.countAbove(0)).max().orElse(0);
        for (Proposal proposal : proposals) {
            Rle mask = proposal.above(0);
            masks.add(mask);
            double area = (double) Math.max(1, mask.area());
            double quality = quality(proposal);
            double weight = votes.applyAsDouble(mask)
                    * (area >= largest ? 1 : PART_VOTES)
                    * proposal.score()
                    * quality
                    * Math.sqrt(Math.min(1, area / promptArea))
                    * Ramp.of(Rle.intersection(mask, foreground) / area, LEAST_INSIDE, INSIDE);
            if (weight > 0) {
                ballots.add(new Ballot(proposal, mask, quality, weight));
            }
        }
        return masks;
    }

    /** The votes for a mask; about 1 when all prompts agree on it and SAM is sure. */
    double support(Proposal proposal) {
        return support(proposal.above(0));
    }

    private double support(Rle mask) {
        return ballots.stream().mapToDouble(ballot -> support(ballot, mask)).sum();
    }

    /** The proposal with most support, as the mean of the logits of its supporters; empty when none counts. */
    Optional<Proposal> winner() {
        return ballots.stream()
                .max(Comparator.comparingDouble(one -> support(one.mask()) * Math.sqrt(one.quality())))
                .map(this::mean);
    }

    private Proposal mean(Ballot winner) {
        double all = support(winner.mask());
        float[] mean = new float[winner.proposal().logits().length];
        for (Ballot ballot : ballots) {
            float share = (float) (SHARPER * support(ballot, winner.mask()) / all);
            for (int i = 0; i < mean.length; i++) {
                mean[i] += share * ballot.proposal().logits()[i];
            }
        }
        Proposal won = winner.proposal();
        return new Proposal(mean, won.score(), won.presence(), won.pointer());
    }

    private static double support(Ballot ballot, Rle mask) {
        return ballot.weight() * Ramp.of(ballot.mask().iou(mask), LEAST_IOU, SAME_IOU);
    }

    /** The predicted IoU times the stability: how little the mask changes with the threshold (Kirillov et al., 2023). */
    private static double quality(Proposal proposal) {
        long sure = proposal.countAbove(1);
        return proposal.score() * sure / Math.max(1, proposal.countAbove(-1));
    }
}
