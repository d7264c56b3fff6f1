package io.flowcut.activities.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flowcut.activities.objects.Rle;
import io.flowcut.activities.objects.Track;
import io.flowcut.activities.objects.TrackMask;
import io.flowcut.workflows.api.Comparison.Counts;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LabelChangesTest {
    private static final int FRAMES = 10;

    /** A box of the frame's height that stands still. */
    private static Track track(int id, int left, int width, int first, int end) {
        Rle mask = Rle.full(width, 4).placed(left, 0, 100, 4);
        return new Track(
                id,
                1,
                IntStream.range(first, end)
                        .mapToObj(frame -> new TrackMask(frame, mask, 1))
                        .toList());
    }

    private static LabelChanges compare(List<Track> before, List<Track> after) {
        return LabelChanges.of(before, after, IntStream.range(0, FRAMES), frame -> {});
    }

    @Test
    void aTrackIsAddedOrDroppedWhereTheOtherLabelsHaveNothing() {
        LabelChanges changes = compare(
                List.of(track(1, 0, 10, 0, 10), track(2, 20, 10, 0, 4)),
                List.of(track(1, 50, 10, 3, 10), track(2, 2, 10, 0, 10)));

        assertThat(changes.added()).containsExactly(1);
        assertThat(changes.dropped()).containsExactly(2);
        assertThat(changes.counts()).isEqualTo(new Counts(1, 1, 1, 7, 4, 10));
    }

    @Test
    void dividingOrJoiningTracksInTimeOrInTheImageChangesNothing() {
        List<Track> whole = List.of(track(1, 0, 30, 0, 10));
        List<Track> parts = List.of(
                track(1, 0, 30, 0, 3), track(2, 0, 10, 3, 10), track(3, 10, 10, 3, 10), track(4, 20, 10, 3, 10));

        assertThat(compare(whole, parts).counts()).isEqualTo(new Counts(0, 0, 1, 0, 0, 10));
        assertThat(compare(parts, whole).counts()).isEqualTo(new Counts(0, 0, 4, 0, 0, 24));
    }

    @Test
    void aLongerTrackAddsMasksAndIsNewOnlyWhenMostOfThemAre() {
        List<Track> after = List.of(track(1, 0, 10, 0, 10));

        LabelChanges half = compare(List.of(track(1, 0, 10, 0, 5)), after);
        assertThat(half.counts()).isEqualTo(new Counts(0, 0, 1, 5, 0, 5));
        assertThat(half.after().get(0).share()).isEqualTo(0.5);
        assertThat(compare(List.of(track(1, 0, 10, 0, 4)), after).counts()).isEqualTo(new Counts(1, 0, 1, 6, 0, 4));
    }

    @Test
    void framesThatAreNotComparedDoNotCount() {
        List<Track> drawn = List.of(track(1, 0, 10, 8, 30), track(2, 20, 10, 20, 30));

        assertThat(compare(drawn, List.of()).counts()).isEqualTo(new Counts(0, 1, 0, 0, 2, 0));
    }
}
