package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.Ramp;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.Rle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The vote among SAM's proposals in one crop. Each proposal supports the masks that it overlaps with. A whole object wins over its parts,
 * because points on all parts propose it, and over a group, because few points propose one and SAM is less sure of it. All masks have the size of
 * SAM's logits. Not thread-safe.
 */
final class ProposalVote {
    /** What the two smaller proposals for a prompt count, which are mostly parts. Their order differs between the sizes of SAM. */
    private static final double PART_VOTES = 0.45;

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

    /** @param foreground all of it that no object has yet */
    ProposalVote(Rle prompt, Rle foreground) {
        promptArea = prompt.area();
        this.foreground = foreground;
    }

    /** Counts the proposals for one prompt, by SAM's predicted IoU, their stability, their size and their share of foreground. */
    void add(List<Proposal> proposals, double votes) {
        long largest =
                proposals.stream().mapToLong(one -> one.countAbove(0)).max().orElse(0);
        for (Proposal proposal : proposals) {
            Rle mask = proposal.above(0);
            double area = (double) Math.max(1, mask.area());
            double quality = quality(proposal);
            double weight = votes
                    * (area >= largest ? 1 : PART_VOTES)
                    * proposal.score()
                    * quality
                    * Math.sqrt(Math.min(1, area / promptArea))
                    * Ramp.of(Rle.intersection(mask, foreground) / area, LEAST_INSIDE, INSIDE);
            if (weight > 0) {
                ballots.add(new Ballot(proposal, mask, quality, weight));
            }
        }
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
