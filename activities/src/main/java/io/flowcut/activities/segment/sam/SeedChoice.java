package io.flowcut.activities.segment.sam;

import io.flowcut.activities.flow.Median;
import io.flowcut.activities.models.sam2.Proposal;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.TrackMask;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Lets the shot vote on what the object in a prompt is. SAM makes proposals in some frames all over the shot, and the winner of each frame is
 * tracked into the others. The one with most support in all of them is the seed, from which the object is tracked.
 */
record SeedChoice(Segmenter segmenter, Crops crops) {
    /** Frames that vote for the first object of a shot, and for others. */
    private static final int PROBES = 5;

    private static final int FEWER_PROBES = 3;

    /** Support in its own frame below which a winner is not worth tracking into the others. */
    private static final double LEAST_OWN_SUPPORT = 0.08;

    /** Support below which the shot does not agree on an object. */
    private static final double LEAST_SUPPORT = 0.05;

    /** Share of a seed that other objects may have. */
    private static final double MOST_TAKEN = 0.3;

    /** @param support the mean over the frames that voted; 0.2 to 1 for most objects, and next to 0 for shadows and spray */
    private record Seed(SamMask predicted, double support) {}

    private record Probe(Crop crop, ProposalVote vote) {}

    /**
     * Chooses; nothing where SAM sees no new object.
     *
     * @param foreground by frame, what no object has yet
     * @param others objects that are tracked already
     */
    Optional<SamMask> process(PromptTrack prompt, IntFunction<Rle> foreground, List<TrackedObject> others) {
        List<TrackMask> sample = frames(prompt.masks().values(), others.isEmpty() ? PROBES : FEWER_PROBES);
        segmenter.prepare(sample.stream().map(this::crop).toList());
        if (prompt.whole().values().stream().noneMatch(mask -> Shot.isLarge(mask.mask()))) {
            return inBoxes(sample, others);
        }
        List<Probe> probes = Concurrently.map(sample, mask -> probe(mask, foreground.apply(mask.frame())));
        List<Seed> winners = new ArrayList<>();
        for (Probe probe : probes) {
            ProposalVote vote = probe.vote();
            vote.winner().ifPresent(won -> winners.add(new Seed(crops.mask(probe.crop(), won), vote.support(won))));
        }
        // Tracking takes most of the time, so only the better half of the winners is compared.
        List<SamMask> candidates = winners.stream()
                .filter(winner -> winner.support() >= LEAST_OWN_SUPPORT
                        && winner.predicted().isSeen()
                        && TrackedObject.taken(winner.predicted(), others) <= MOST_TAKEN)
                .sorted(Comparator.comparingDouble(Seed::support).reversed())
                .limit((probes.size() + 1) / 2)
                .map(Seed::predicted)
                .toList();
        return withSupport(candidates, probes).stream()
                .max(Comparator.comparingDouble(Seed::support))
                .filter(seed -> seed.support() >= LEAST_SUPPORT)
                .map(Seed::predicted);
    }

    /** A small track is a single object, which points would divide into its parts. So its boxes prompt SAM, and the mask that fits best is the seed. */
    private Optional<SamMask> inBoxes(List<TrackMask> sample, List<TrackedObject> others) {
        return Concurrently.map(
                        sample,
                        rough -> BoxPrompts.segment(segmenter, crops, crop(rough), List.of(rough.mask()))
                                .get(0)
                                .map(found -> new Seed(
                                        found,
                                        found.proposal().score() * found.mask().iou(rough.mask()))))
                .stream()
                .flatMap(Optional::stream)
                .filter(seed -> TrackedObject.taken(seed.predicted(), others) <= MOST_TAKEN)
                .max(Comparator.comparingDouble(Seed::support))
                .map(Seed::predicted);
    }

    /** Evenly spread over the masks that are not much smaller than usual, as those of an occluded object are. */
    static List<TrackMask> frames(Collection<TrackMask> all, int most) {
        double usual = Median.of(
                all.stream().mapToDouble(one -> (double) one.mask().area()).toArray());
        List<TrackMask> whole =
                all.stream().filter(one -> one.mask().area() > usual / 2).toList();
        int count = Math.min(most, whole.size());
        return IntStream.range(0, count)
                .mapToObj(i -> whole.get((2 * i + 1) * whole.size() / (2 * count)))
                .toList();
    }

    private Crop crop(TrackMask prompt) {
        return crops.of(prompt.frame(), prompt.mask().box());
    }

    private Probe probe(TrackMask prompt, Rle foreground) {
        Crop crop = crop(prompt);
        Rle mask = crop.cut(prompt.mask(), segmenter.logits());
        ProposalVote vote = ProposalVote.of(
                mask, crop.cut(foreground, segmenter.logits()), prompts -> segmenter.proposeAll(crop, prompts));
        return new Probe(crop, vote);
    }

    /** Tracks each candidate into the frames of the other probes. */
    private List<Seed> withSupport(List<SamMask> candidates, List<Probe> probes) {
        List<FollowQuery> queries = candidates.stream()
                .flatMap(seed -> probes.stream()
                        .map(Probe::crop)
                        .filter(crop -> !crop.equals(seed.crop()))
                        .map(crop -> new FollowQuery(crop, seed, List.of())))
                .toList();
        Iterator<Proposal> answers = segmenter.follow(queries).iterator();
        List<Seed> seeds = new ArrayList<>();
        for (SamMask seed : candidates) {
            double sum = 0;
            for (Probe probe : probes) {
                Proposal found = probe.crop().equals(seed.crop()) ? seed.proposal() : answers.next();
                sum += found.presence() > 0 ? found.score() * probe.vote().support(found) : 0;
            }
            seeds.add(new Seed(seed, sum / probes.size()));
        }
        return seeds;
    }
}
