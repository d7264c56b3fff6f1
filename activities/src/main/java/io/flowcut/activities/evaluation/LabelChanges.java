package io.flowcut.activities.evaluation;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.api.Comparison;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * How two labellings of a video differ. One may have divided or joined the tracks of the other, in time or in the image, so identities do not
 * count: a mask has a counterpart if the other labelling covers at least half of it.
 */
public record LabelChanges(List<Matched> before, List<Matched> after) {
    /**
     * How much of a track the other labelling has.
     *
     * @param masks in the frames that were compared
     * @param unmatched those of them without a counterpart
     */
    public record Matched(int track, int first, int masks, int unmatched) {
        /** The share of its masks without a counterpart. */
        public double share() {
            return (double) unmatched / masks;
        }

        /** Whether the other labelling lacks the track. */
        public boolean alone() {
            return 2L * unmatched > masks;
        }
    }

    /** Compares the masks of some frames, one frame at a time. */
    public static LabelChanges of(List<Track> before, List<Track> after, IntStream frames, StepProgress progress) {
        MasksByFrame<Track> earlier = new MasksByFrame<>(before, Track::masks);
        MasksByFrame<Track> later = new MasksByFrame<>(after, Track::masks);
        Map<Integer, Matched> first = new TreeMap<>();
        Map<Integer, Matched> second = new TreeMap<>();
        frames.forEach(frame -> {
            List<Seen<Track>> ones = earlier.at(frame);
            List<Seen<Track>> others = later.at(frame);
            count(ones, others, first);
            count(others, ones, second);
            progress.finished(frame);
        });
        return new LabelChanges(List.copyOf(first.values()), List.copyOf(second.values()));
    }

    /** @param counts by the indices of the tracks */
    private static void count(List<Seen<Track>> own, List<Seen<Track>> others, Map<Integer, Matched> counts) {
        Optional<Rle> covered = others.stream().map(Seen::pixels).reduce(Rle::or);
        for (Seen<Track> seen : own) {
            if (seen.pixels().area() > 0) {
                Track track = seen.track();
                Matched old = counts.computeIfAbsent(
                        seen.index(), i -> new Matched(track.id(), track.span().first(), 0, 0));
                int unmatched = covered.filter(seen.pixels()::liesMostlyIn).isPresent() ? 0 : 1;
                counts.put(seen.index(), new Matched(old.track, old.first, old.masks + 1, old.unmatched + unmatched));
            }
        }
    }

    /** The numbers of the tracks that only the second labelling has. */
    public List<Integer> added() {
        return after.stream().filter(Matched::alone).map(Matched::track).toList();
    }

    /** The numbers of the tracks that only the first one has. */
    public List<Integer> dropped() {
        return before.stream().filter(Matched::alone).map(Matched::track).toList();
    }

    public Comparison.Counts counts() {
        long droppedMasks = before.stream().mapToLong(Matched::unmatched).sum();
        return new Comparison.Counts(
                added().size(),
                dropped().size(),
                before.size() - dropped().size(),
                after.stream().mapToLong(Matched::unmatched).sum(),
                droppedMasks,
                before.stream().mapToLong(Matched::masks).sum() - droppedMasks);
    }
}
