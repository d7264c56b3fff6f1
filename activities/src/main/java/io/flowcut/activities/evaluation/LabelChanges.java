package io.flowcut.activities.evaluation;

import io.flowcut.activities.base.step.StepProgress;
import io.flowcut.activities.objects.MasksByFrame;
import io.flowcut.activities.objects.MasksByFrame.Seen;
import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.workflows.api.Comparison;
import java.util.List;
import java.util.Optional;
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
        Tally first = new Tally(before);
        Tally second = new Tally(after);
        frames.forEach(frame -> {
            List<Seen<Track>> ones = first.byFrame.at(frame);
            List<Seen<Track>> others = second.byFrame.at(frame);
            first.add(ones, others);
            second.add(others, ones);
            progress.finished(frame);
        });
        return new LabelChanges(first.result(), second.result());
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

    private static final class Tally {
        private final List<Track> tracks;
        private final MasksByFrame<Track> byFrame;
        private final int[] masks;
        private final int[] unmatched;

        Tally(List<Track> tracks) {
            this.tracks = tracks;
            byFrame = new MasksByFrame<>(tracks, Track::masks);
            masks = new int[tracks.size()];
            unmatched = new int[tracks.size()];
        }

        void add(List<Seen<Track>> own, List<Seen<Track>> others) {
            Optional<Rle> covered = others.stream().map(Seen::pixels).reduce(Rle::or);
            for (Seen<Track> seen : own) {
                Rle mask = seen.pixels();
                if (mask.area() > 0) {
                    masks[seen.index()]++;
                    unmatched[seen.index()] +=
                            covered.filter(mask::liesMostlyIn).isPresent() ? 0 : 1;
                }
            }
        }

        List<Matched> result() {
            return IntStream.range(0, tracks.size())
                    .filter(i -> masks[i] > 0)
                    .mapToObj(i ->
                            new Matched(tracks.get(i).id(), tracks.get(i).span().first(), masks[i], unmatched[i]))
                    .toList();
        }
    }
}
